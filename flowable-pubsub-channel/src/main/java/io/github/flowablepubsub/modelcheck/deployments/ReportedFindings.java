package io.github.flowablepubsub.modelcheck.deployments;

import io.github.flowablepubsub.modelcheck.FileKind;
import io.github.flowablepubsub.modelcheck.ModelFinding;
import io.github.flowablepubsub.modelcheck.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides which problems of the model check are reported. A problem caused by a missing file is withheld for a grace
 * period if no file of that kind was just deployed. For example, the event files may still follow a deployment of
 * processes. Only {@link #all()} is thread safe.
 */
final class ReportedFindings {

    /** How long a deployment may stay incomplete before its missing files are reported. */
    static final Duration GRACE = Duration.ofMinutes(1);

    private Map<ModelFinding, Instant> heldSince = Map.of();
    private volatile List<ModelFinding> reported = List.of();

    /**
     * Replaces the findings with the result of a check.
     *
     * @param deployedKinds the kinds of files that were deployed since the previous check
     * @return the findings that were not reported before
     */
    List<ModelFinding> update(List<Problem> problems, Set<FileKind> deployedKinds, Instant now) {
        Set<ModelFinding> before = new HashSet<>(reported);
        Map<ModelFinding, Instant> held = new HashMap<>();
        List<ModelFinding> current = new ArrayList<>();
        for (Problem problem : problems) {
            ModelFinding finding = problem.finding();
            Instant since = heldSince.getOrDefault(finding, now);
            boolean halfDone = problem.missing() != null
                    && !deployedKinds.contains(problem.missing())
                    && now.isBefore(since.plus(GRACE));
            if (halfDone && !before.contains(finding)) {
                held.put(finding, since);
            } else {
                current.add(finding);
            }
        }
        heldSince = held;
        reported = List.copyOf(current);
        return current.stream().filter(finding -> !before.contains(finding)).toList();
    }

    boolean holdsAnyBack() {
        return !heldSince.isEmpty();
    }

    List<ModelFinding> all() {
        return reported;
    }
}

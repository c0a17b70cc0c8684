package io.github.flowablepubsub.server.interleavings;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds a leftover message that did not come too late, but was ignored by a wait with a wrong key. A wait of another
 * order or parcel rightly ignores it. One run may not show whose wait it is, so the verdict follows the last run.
 */
final class IgnoredMessages {

    /** A message and a wait for its event, by their keys. */
    record Pair(String messageKey, RunObserver.Element element, String waitKey) {}

    /**
     * A leftover message, and a wait that has ignored it.
     *
     * @param inOwnInstance whether the wait's instance has also waited with the message's key
     */
    record Suspect(Pair pair, boolean inOwnInstance, Problem problem) {}

    /** What one or more runs show about the keys. */
    static final class Evidence {
        final Set<String> messageKeys = new HashSet<>();
        final Set<String> waitKeys = new HashSet<>();

        /** The elements that have waited with the key of some message. */
        final Set<RunObserver.Element> fittingElements = new HashSet<>();

        /** The pairs whose element has also waited with the message's key, as for two parcels. */
        final Set<Pair> siblings = new HashSet<>();

        /** The pairs whose wait was in another instance than the message's own waits. */
        final Set<Pair> strangers = new HashSet<>();

        final List<Suspect> suspects = new ArrayList<>();
    }

    /** A run that has ignored a message, and its position in the search. */
    record Failure(RunResult run, int number) {}

    private final List<RunResult> runs = new ArrayList<>();
    private final Evidence all = new Evidence();
    private final Multiset<String> runsWithKey = HashMultiset.create();

    /** Adds the next run, which has passed all other checks. */
    void add(RunResult run) {
        Evidence evidence = run.keys();
        runs.add(run);
        all.messageKeys.addAll(evidence.messageKeys);
        all.fittingElements.addAll(evidence.fittingElements);
        all.siblings.addAll(evidence.siblings);
        all.strangers.addAll(evidence.strangers);
        runsWithKey.addAll(Sets.union(evidence.messageKeys, evidence.waitKeys));
    }

    /** Returns the shortest run in which a wrong key has left a message over. */
    Optional<Failure> failure() {
        List<Failure> failures = new ArrayList<>();
        for (int i = 0; i < runs.size(); i++) {
            RunResult run = runs.get(i);
            for (Suspect suspect : run.keys().suspects) {
                if (!isForAnotherMessage(suspect)) {
                    failures.add(new Failure(run.failingWith(suspect.problem()), i + 1));
                }
            }
        }
        return failures.stream()
                .min(Comparator.comparingInt(failure -> failure.run().steps().size()));
    }

    private boolean isForAnotherMessage(Suspect suspect) {
        Pair pair = suspect.pair();
        boolean isGenerated = isGenerated(pair.messageKey()) || isGenerated(pair.waitKey());
        return all.messageKeys.contains(pair.waitKey())
                || all.siblings.contains(pair)
                || (!suspect.inOwnInstance() && all.strangers.contains(pair))
                || (isGenerated && all.fittingElements.contains(pair.element()));
    }

    /** No other run can tell anything about a key such as an instance's id, so only the element is judged. */
    private boolean isGenerated(String key) {
        return runs.size() > 1 && runsWithKey.count(key) == 1;
    }
}

package io.github.flowablepubsub.modelcheck;

import io.github.flowablepubsub.model.Receiver;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The event subscriptions and variable changes that may follow once a token has reached a given element of a process.
 * Immutable, and of bounded size, so that combining them takes constant time for each part.
 *
 * @param waits the event subscriptions that the token may create, one for each {@link WaitKey}
 * @param changesAtOnce the {@linkplain Assignments variables} that the token may change before it first waits
 * @param changesEver the variables that the token may change at all
 * @param stops whether the token certainly comes to a wait state
 */
record UpcomingWaits(List<Wait> waits, long changesAtOnce, long changesEver, boolean stops) {

    /** The end of a path: no event subscriptions and no variable changes follow. */
    static final UpcomingWaits NOTHING = new UpcomingWaits(List.of(), 0, 0, false);

    /** The result for a process path that is not analyzed, on which anything may happen. */
    static final UpcomingWaits UNKNOWN = new UpcomingWaits(List.of(), Assignments.ANY, Assignments.ANY, false);

    /**
     * The maximum number of upcoming waits that are tracked. More distant ones are dropped, which can hide a finding
     * but never cause a false one.
     */
    private static final int MAX_WAITS = 64;

    /**
     * An event subscription that a token may create further along its path.
     *
     * @param affectedBy the variable changes that may alter its correlation key; see {@link Assignments}
     * @param always whether the subscription is created whatever the model's conditions evaluate to
     * @param atOnce whether the subscription is created without the token first waiting for outside input, and then
     *     stays active
     * @param keyKept whether no step before the subscription can change its correlation key
     */
    record Wait(Receiver receiver, WaitKey key, long affectedBy, boolean always, boolean atOnce, boolean keyKept) {

        boolean isCertain() {
            return always && atOnce && keyKept;
        }

        private Wait limitedTo(boolean always, boolean atOnce, boolean keyKept) {
            return new Wait(
                    receiver, key, affectedBy, this.always && always, this.atOnce && atOnce, this.keyKept && keyKept);
        }

        private int doubt() {
            return (always ? 0 : 4) + (keyKept ? 0 : 2) + (atOnce ? 0 : 1);
        }
    }

    /** Combines the upcoming waits and variable changes of parallel branches, which are all taken at the same time. */
    static UpcomingWaits together(List<UpcomingWaits> parts) {
        if (parts.size() == 1) {
            return parts.get(0);
        }
        Map<WaitKey, Wait> waits = new LinkedHashMap<>();
        long atOnce = 0;
        long ever = 0;
        for (UpcomingWaits part : parts) {
            part.waits.forEach(wait -> waits.merge(wait.key, wait, (a, b) -> b.doubt() < a.doubt() ? b : a));
            atOnce |= part.changesAtOnce;
            ever |= part.changesEver;
        }
        return new UpcomingWaits(nearest(waits), atOnce, ever, parts.stream().anyMatch(UpcomingWaits::stops));
    }

    /** Combines the upcoming waits and variable changes of alternative branches, of which a token takes exactly one. */
    static UpcomingWaits either(List<UpcomingWaits> parts) {
        if (parts.size() < 2) {
            return parts.isEmpty() ? NOTHING : parts.get(0);
        }
        Map<WaitKey, Wait> waits = new LinkedHashMap<>();
        Map<WaitKey, Integer> paths = new HashMap<>();
        for (UpcomingWaits part : parts) {
            for (Wait wait : part.waits) {
                waits.merge(wait.key, wait, (a, b) -> a.limitedTo(b.always, b.atOnce, b.keyKept));
                paths.merge(wait.key, 1, Integer::sum);
            }
        }
        waits.replaceAll((key, wait) -> wait.limitedTo(paths.getOrDefault(key, 0) == parts.size(), true, true));
        UpcomingWaits all = together(parts);
        return new UpcomingWaits(
                nearest(waits),
                all.changesAtOnce,
                all.changesEver,
                parts.stream().allMatch(UpcomingWaits::stops));
    }

    private static List<Wait> nearest(Map<WaitKey, Wait> waits) {
        return waits.values().stream()
                .sorted(Comparator.comparingInt(Wait::doubt))
                .limit(MAX_WAITS)
                .toList();
    }

    /**
     * Returns these upcoming waits as seen by a token that must first pass a step that changes the given variables.
     * Drops a wait if the step explicitly assigns one of its correlation variables, because the wait then has a
     * different correlation key.
     */
    UpcomingWaits after(long changes) {
        if (changes == 0) {
            return this;
        }
        List<Wait> kept = waits.stream()
                .filter(wait -> (wait.affectedBy & changes & Assignments.NAMED) == 0)
                .map(wait -> wait.limitedTo(true, true, (wait.affectedBy & changes) == 0))
                .toList();
        return new UpcomingWaits(kept, changesAtOnce | changes, changesEver | changes, stops);
    }

    /** Returns these upcoming waits as seen by a token that must first pass a wait state. */
    UpcomingWaits afterWaiting() {
        return new UpcomingWaits(later().waits, 0, changesEver, true);
    }

    /** Returns these upcoming waits as seen by a token that must first pass a step that may or may not wait. */
    UpcomingWaits later() {
        return new UpcomingWaits(map(wait -> wait.limitedTo(true, false, true)), changesAtOnce, changesEver, stops);
    }

    /** Returns these upcoming waits as seen from before a condition, so that none of them is certain. */
    UpcomingWaits optional() {
        return new UpcomingWaits(map(wait -> wait.limitedTo(false, true, true)), changesAtOnce, changesEver, false);
    }

    UpcomingWaits only(Predicate<Wait> wanted) {
        return new UpcomingWaits(waits.stream().filter(wanted).toList(), changesAtOnce, changesEver, stops);
    }

    Map<WaitKey, Wait> byKey() {
        return waits.stream().collect(Collectors.toMap(Wait::key, wait -> wait, (one, other) -> one));
    }

    private List<Wait> map(UnaryOperator<Wait> change) {
        return waits.stream().map(change).toList();
    }
}

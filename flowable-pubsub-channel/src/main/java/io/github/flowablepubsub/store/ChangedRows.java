package io.github.flowablepubsub.store;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.github.flowablepubsub.inbox.InboxMessage.Seen;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.MessageState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Updates what depends on changed rows: their {@link MatchKeys}, the next held-back messages, and the dead-letter jobs
 * that represent parked rows. Many rows share one statement for each of these.
 */
final class ChangedRows {

    private final List<Long> finished = new ArrayList<>();
    private final List<Long> unfinished = new ArrayList<>();
    private final Map<Long, MatchKeys> awaiting = new LinkedHashMap<>();
    private final SetMultimap<Lane, String> freedEvents = LinkedHashMultimap.create();
    private final List<Long> parked = new ArrayList<>();
    private final List<Long> unparked = new ArrayList<>();

    /**
     * Notes the change of a row.
     *
     * @param holdsBack the event key of the messages that the row may hold back; null if it holds back none
     */
    void add(Seen seen, Lane lane, @Nullable String holdsBack, boolean mayHaveWaited, RowChange change) {
        if (mayHaveWaited) {
            (isFinished(change) ? finished : unfinished).add(seen.id());
        }
        MatchKeys awaited = change.awaited();
        if (awaited != null) {
            awaiting.put(seen.id(), awaited);
        }
        boolean wasParked = seen.state() == MessageState.PARKED;
        if (mayHaveWaited && !wasParked && change.state().isOutOfQueue() && holdsBack != null) {
            freedEvents.put(lane, holdsBack);
        }
        if (change.state() == MessageState.PARKED) {
            parked.add(seen.id());
        } else if (wasParked) {
            unparked.add(seen.id());
        }
    }

    static boolean isFinished(RowChange change) {
        return change.state() == MessageState.DONE || change.state() == MessageState.DISCARDED;
    }

    void updateDependents(InboxSession session) {
        InboxMapper inbox = session.inbox();
        if (!finished.isEmpty()) {
            inbox.removeMatchKeys(finished);
        }
        if (!unfinished.isEmpty()) {
            inbox.removeWakeUpKeys(unfinished);
        }
        awaiting.forEach((row, keys) -> inbox.addMatchKeys(row, Keys.column(keys.key()), keys.configurations()));
        Set<Lane> lanes = freedEvents.keySet();
        for (Lane lane : lanes.size() > 1 ? Lanes.filter(lanes, inbox::waitingLanes) : lanes) {
            freedEvents.get(lane).forEach(event -> session.openHeldBack(lane, event));
        }
        session.notifyParkedListener(unparked, /* parked= */ false);
        session.notifyParkedListener(parked, /* parked= */ true);
    }
}

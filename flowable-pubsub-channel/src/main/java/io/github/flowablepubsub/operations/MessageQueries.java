package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.inbox.InboxCount;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxGroups;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.OperatorMapper.Match;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Lists, counts and selects the messages that match a filter. */
record MessageQueries(InboxTransactions transactions) {

    private static final Comparator<InboxCount> LARGEST_FIRST =
            Comparator.comparing(InboxCount::messages).reversed();

    /** Returns one of many pages that are read in a row. */
    InboxPage page(InboxFilter filter, long after, boolean newest, int limit) {
        return page(filter, after, newest, false, limit);
    }

    /** Returns only the first page, oldest first. */
    InboxPage oldest(InboxFilter filter, int limit) {
        return page(filter, 0, false, true, limit);
    }

    /** Returns a page for a person, newest first. */
    InboxPage newest(InboxFilter filter, long before, int limit) {
        return page(filter, before, true, true, limit);
    }

    private InboxPage page(InboxFilter filter, long after, boolean newest, boolean fewPages, int limit) {
        // One extra row reveals whether there is another page.
        List<InboxMessage> found =
                transactions.call(session -> session.operators().page(filter, after, newest, fewPages, limit + 1));
        return found.size() <= limit
                ? new InboxPage(found, null)
                : new InboxPage(found.subList(0, limit), found.get(limit - 1).id());
    }

    List<InboxCount> count(InboxFilter filter) {
        InboxFilter unfinished = unfinished(filter);
        return transactions.call(session -> session.operators().count(unfinished, InboxGroups.LIMIT)).stream()
                .sorted(LARGEST_FIRST)
                .toList();
    }

    InboxSelection select(InboxFilter filter, boolean newest) {
        InboxFilter unfinished = unfinished(filter);
        List<Match> found =
                transactions.call(session -> session.operators().matches(unfinished, newest, InboxGroups.LIMIT + 1));
        List<Match> selected = found.subList(0, Math.min(found.size(), InboxGroups.LIMIT));
        Map<InboxCount, Long> counts = new LinkedHashMap<>();
        selected.forEach(
                match -> counts.merge(new InboxCount(match.event(), match.state(), match.reason(), 0L), 1L, Long::sum));
        return new InboxSelection(
                selected.stream().map(Match::id).toList(),
                counts.entrySet().stream()
                        .map(count -> new InboxCount(
                                count.getKey().event(),
                                count.getKey().state(),
                                count.getKey().reason(),
                                count.getValue()))
                        .sorted(LARGEST_FIRST)
                        .toList(),
                selected.size() == found.size());
    }

    /** Returns the filter without its final states. */
    static InboxFilter unfinished(InboxFilter filter) {
        List<MessageState> states = filter.states().stream()
                .filter(state -> !state.successors().isEmpty())
                .toList();
        if (states.isEmpty()) {
            throw new IllegalArgumentException("The filter names only states that are final (" + filter.states()
                    + "), allowed: one or more of " + InboxFilter.UNFINISHED.states());
        }
        return filter.withStates(states);
    }
}

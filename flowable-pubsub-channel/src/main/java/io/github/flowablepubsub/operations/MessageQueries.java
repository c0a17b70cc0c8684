package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.inbox.InboxCount;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxGroups;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.OperatorMapper.KeyedMatch;
import io.github.flowablepubsub.store.OperatorMapper.Match;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Lists, counts and selects the messages that match a filter. */
record MessageQueries(InboxTransactions transactions) {

    private static final Comparator<InboxCount> LARGEST_FIRST =
            Comparator.comparing(InboxCount::messages).reversed();

    /** Returns a page for a caller that reads many pages in sequence. */
    InboxPage page(InboxFilter filter, long after, boolean newest, int limit) {
        return page(filter, after, newest, false, false, limit);
    }

    /** Returns a page for a bulk operation, without the filtered messages that can't be retried. */
    InboxPage pageToRepair(InboxFilter filter, long after, boolean newest, int limit) {
        return page(filter, after, newest, false, true, limit);
    }

    /** Returns only the first page, oldest first. */
    InboxPage oldest(InboxFilter filter, int limit) {
        return page(filter, 0, false, true, false, limit);
    }

    /** Returns a page for display, newest first. */
    InboxPage newest(InboxFilter filter, long before, int limit) {
        return page(filter, before, true, true, false, limit);
    }

    private InboxPage page(
            InboxFilter filter, long after, boolean newest, boolean fewPages, boolean onlyRepairable, int limit) {
        // One extra row reveals whether there is another page.
        List<InboxMessage> found = transactions.call(
                session -> session.operators().page(filter, after, newest, fewPages, onlyRepairable, limit + 1));
        return found.size() <= limit
                ? new InboxPage(found, null)
                : new InboxPage(found.subList(0, limit), found.get(limit - 1).id());
    }

    List<InboxCount> count(InboxFilter filter) {
        InboxFilter retryable = retryable(filter);
        return transactions.call(session -> session.operators().count(retryable, InboxGroups.LIMIT)).stream()
                .sorted(LARGEST_FIRST)
                .toList();
    }

    InboxSelection select(InboxFilter filter, boolean newest) {
        InboxFilter retryable = retryable(filter);
        List<Match> found =
                transactions.call(session -> session.operators().matches(retryable, newest, InboxGroups.LIMIT + 1));
        return selection(found, null);
    }

    InboxSelection selectWithCopies(InboxFilter filter, long after, long before, ChannelRegistry channels) {
        InboxFilter retryable = retryable(filter);
        return transactions.call(session -> {
            List<KeyedMatch> found = session.operators().keyedMatches(retryable, after, before, InboxGroups.LIMIT + 1);
            return selection(
                    found.stream().map(KeyedMatch::match).toList(),
                    CopySearch.among(session, channels, upToLimit(found)));
        });
    }

    private static <T> List<T> upToLimit(List<T> found) {
        return found.subList(0, Math.min(found.size(), InboxGroups.LIMIT));
    }

    private static InboxSelection selection(List<Match> found, InboxSelection.@Nullable Copies copies) {
        List<Match> selected = upToLimit(found);
        Map<InboxCount, Long> counts = new LinkedHashMap<>();
        selected.forEach(
                match -> counts.merge(new InboxCount(match.event(), match.state(), match.reason(), 0L), 1L, Long::sum));
        return new InboxSelection(
                selected.stream().map(Match::id).toList(),
                selected.stream().map(Match::version).toList(),
                counts.entrySet().stream()
                        .map(count -> new InboxCount(
                                count.getKey().event(),
                                count.getKey().state(),
                                count.getKey().reason(),
                                count.getValue()))
                        .sorted(LARGEST_FIRST)
                        .toList(),
                selected.size() == found.size(),
                copies);
    }

    /**
     * Returns a copy of the filter without the states {@code DONE} and {@code DISCARDED}. Keeps {@code DISCARDED} if
     * the filter selects the reason {@code FILTERED}, because filtered messages can be retried.
     */
    static InboxFilter retryable(InboxFilter filter) {
        return withoutFinalStates(filter, filter.reason() == Reason.FILTERED);
    }

    /** Returns a copy of the filter without the states {@code DONE} and {@code DISCARDED}. */
    static InboxFilter unfinished(InboxFilter filter) {
        return withoutFinalStates(filter, false);
    }

    private static InboxFilter withoutFinalStates(InboxFilter filter, boolean keepDiscarded) {
        List<MessageState> states = filter.states().stream()
                .filter(state -> !state.successors().isEmpty() || (keepDiscarded && state == MessageState.DISCARDED))
                .toList();
        if (states.isEmpty()) {
            throw new IllegalArgumentException(
                    "The filter names only states that are final (" + filter.states() + "), allowed: one or more of "
                            + InboxFilter.UNFINISHED.states() + ", and for a retry DISCARDED with the reason FILTERED");
        }
        return filter.withStates(states);
    }
}

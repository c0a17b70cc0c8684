package io.github.flowablepubsub.instances;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.operations.Diagram;
import io.github.flowablepubsub.operations.FailedJob;
import io.github.flowablepubsub.operations.InstanceQueries;
import io.github.flowablepubsub.operations.Progress;
import io.github.flowablepubsub.operations.Sends;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.operations.Waits;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.support.Texts;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Answers queries about process instances from the engine's tables. Thread safe. */
@Internal
public final class EngineInstanceQueries implements InstanceQueries {

    private final InboxTransactions transactions;
    private final ChannelRegistry channels;

    public EngineInstanceQueries(InboxTransactions transactions, ChannelRegistry channels) {
        this.transactions = transactions;
        this.channels = channels;
    }

    @Override
    public Waits waiting(Waits.Filter filter, @Nullable String after, int limit) {
        if (filter.overdue() && !WaitQuery.anyLimit(channels)) {
            return WaitQuery.NONE;
        }
        return transactions.call(session -> new WaitQuery(session, channels, null).page(filter, after, limit));
    }

    @Override
    public List<Waits.Group> waitGroups(Waits.Filter filter) {
        return transactions.call(session -> new WaitQuery(session, channels, null).groups(filter));
    }

    @Override
    public List<WaitingInstance> similar(long row) {
        return transactions.call(session -> new SimilarKeys(session, channels).find(row));
    }

    @Override
    public Sends sends(int limit) {
        return transactions.call(session -> new SendQuery(session).find(null, null, limit));
    }

    @Override
    public Sends.@Nullable Send unsent(InboxSession session, String job) {
        return new SendQuery(session)
                .find(null, Texts.inBasicPlane(job), 1).unsent().stream()
                        .findFirst()
                        .orElse(null);
    }

    @Override
    public @Nullable FailedJob failedJob(InboxSession session, String instance, String job) {
        List<FailedJob> found =
                new FailedJobQuery(session).find(List.of(Texts.inBasicPlane(instance)), Texts.inBasicPlane(job), 1);
        return found.isEmpty() ? null : found.get(0);
    }

    @Override
    public Timeline search(String text) {
        return transactions.call(session -> new TimelineSearch(session, channels).byText(text));
    }

    @Override
    public Timeline timeline(long row) {
        return transactions.call(session -> new TimelineSearch(session, channels).byRow(row));
    }

    @Override
    public Optional<Diagram> diagram(String instance) {
        return transactions.call(session -> DiagramReader.read(Texts.inBasicPlane(instance)));
    }

    @Override
    public Optional<Progress> progress(String instance) {
        return transactions.call(session -> ProgressReader.read(session, channels, Texts.inBasicPlane(instance)));
    }
}

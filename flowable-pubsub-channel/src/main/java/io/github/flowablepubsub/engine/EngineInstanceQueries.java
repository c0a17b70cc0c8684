package io.github.flowablepubsub.engine;

import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.engine.timers.TimerHolds;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.operations.Diagram;
import io.github.flowablepubsub.operations.FailedJob;
import io.github.flowablepubsub.operations.FailedJobs;
import io.github.flowablepubsub.operations.InstanceQueries;
import io.github.flowablepubsub.operations.InstanceVariables;
import io.github.flowablepubsub.operations.LateJobs;
import io.github.flowablepubsub.operations.Progress;
import io.github.flowablepubsub.operations.Sends;
import io.github.flowablepubsub.operations.SuspendedInstances;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.operations.Waits;
import io.github.flowablepubsub.operations.diagram.DiagramReader;
import io.github.flowablepubsub.operations.diagram.ProgressReader;
import io.github.flowablepubsub.operations.instances.FailedJobGroups;
import io.github.flowablepubsub.operations.instances.FailedJobQuery;
import io.github.flowablepubsub.operations.instances.InstanceKeys;
import io.github.flowablepubsub.operations.instances.LateJobGroups;
import io.github.flowablepubsub.operations.instances.PendingJobQuery;
import io.github.flowablepubsub.operations.instances.RootCauseCache;
import io.github.flowablepubsub.operations.instances.SendQuery;
import io.github.flowablepubsub.operations.instances.StrandedQuery;
import io.github.flowablepubsub.operations.instances.SuspendedQuery;
import io.github.flowablepubsub.operations.instances.WaitQuery;
import io.github.flowablepubsub.operations.monitoring.InstanceMonitor;
import io.github.flowablepubsub.operations.timeline.KeyChange;
import io.github.flowablepubsub.operations.timeline.SimilarKeys;
import io.github.flowablepubsub.operations.timeline.SimilarMessages;
import io.github.flowablepubsub.operations.timeline.TimelineSearch;
import io.github.flowablepubsub.operations.timeline.VariableQuery;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.InstanceMapper.InstanceRow;
import io.github.flowablepubsub.store.InstanceMapper.InstanceTable;
import io.github.flowablepubsub.store.InstanceMapper.WaitCursor;
import io.github.flowablepubsub.store.ProgressMapper.StrandedScope;
import io.github.flowablepubsub.support.Texts;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Answers queries about process instances from the engine's tables. Thread safe. */
final class EngineInstanceQueries implements InstanceQueries {

    private final InboxTransactions transactions;
    private final ChannelRegistry channels;
    private final InstanceMonitor monitor;
    private final TimerHolds timerHolds;
    private final RootCauseCache causes = new RootCauseCache();

    EngineInstanceQueries(
            InboxTransactions transactions, ChannelRegistry channels, InstanceMonitor monitor, TimerHolds timerHolds) {
        this.timerHolds = timerHolds;
        this.transactions = transactions;
        this.channels = channels;
        this.monitor = monitor;
    }

    @Override
    public Waits waiting(Waits.Filter filter, @Nullable String after, int limit) {
        WaitCursor cursor = after == null ? null : WaitQuery.cursor(after);
        return transactions.call(session -> new WaitQuery(session, channels, null, filter).page(cursor, limit));
    }

    @Override
    public List<WaitingInstance> similar(long row) {
        return transactions.call(session -> new SimilarKeys(session, channels).find(row));
    }

    @Override
    public List<InboxMessage> similarMessages(String key) {
        return transactions.call(session -> SimilarMessages.find(session, channels, key));
    }

    @Override
    public @Nullable Awaited awaited(InboxSession session, String instance, String subscription) {
        return new WaitQuery(session, channels, List.of(Texts.inBasicPlane(instance))).awaited(subscription);
    }

    @Override
    public Sends sends(int limit) {
        return transactions.call(session -> {
            Sends sends = new SendQuery(session).find(null, null, limit);
            List<String> senders = sends.unsent().stream()
                    .map(Sends.Send::instance)
                    .filter(id -> !id.isEmpty())
                    .distinct()
                    .toList();
            return new Sends(sends.channels(), sends.unsent(), keys(session, senders));
        });
    }

    @Override
    public @Nullable String keyOf(InboxSession session, String instance) {
        return session.instances().instances(InstanceTable.ACT_RU_EXECUTION, false, List.of(instance), 1).stream()
                .map(InstanceRow::businessKey)
                .filter(Objects::nonNull)
                .findFirst()
                .orElseGet(() -> keys(session, List.of(instance)).get(instance));
    }

    private Map<String, String> keys(InboxSession session, List<String> instances) {
        return instances.isEmpty()
                ? Map.of()
                : new InstanceKeys(session.instances(), channels).keysByInstance(instances);
    }

    @Override
    public Sends.@Nullable Send unsent(InboxSession session, String job) {
        return new SendQuery(session)
                .find(null, Texts.inBasicPlane(job), 1).unsent().stream()
                        .findFirst()
                        .orElse(null);
    }

    @Override
    public @Nullable FailedJob failedJob(InboxSession session, @Nullable String instance, String job) {
        List<String> instances = instance == null ? null : List.of(Texts.inBasicPlane(instance));
        List<FailedJob> found = new FailedJobQuery(session).find(instances, Texts.inBasicPlane(job), 1);
        return found.isEmpty() ? null : found.get(0);
    }

    @Override
    public FailedJobs failedJobs(int limit) {
        return transactions.call(session -> new FailedJobGroups(session, channels).largest(causes, limit));
    }

    @Override
    public FailedJobs.Members failedJobsOf(String group, int limit) {
        return transactions.call(session -> new FailedJobGroups(session, channels).members(causes, group, limit));
    }

    @Override
    public LateJobs lateJobs(int limit) {
        return transactions.call(session -> {
            List<PendingJobQuery.Found> pending = monitor.pendingJobs(session).find(null, LateJobs.MAX_COUNTED);
            return new LateJobGroups(session, channels, pending).largest(limit);
        });
    }

    @Override
    public SuspendedInstances suspended(int limit) {
        return transactions.call(session -> SuspendedQuery.find(session, channels, limit));
    }

    @Override
    public @Nullable String keyChangeWarning(String from, @Nullable String to) {
        return transactions
                .call(session -> Optional.ofNullable(KeyChange.warning(session, channels, from, to)))
                .orElse(null);
    }

    @Override
    public Timeline search(String text) {
        return transactions.call(session -> withStalls(session, new TimelineSearch(session, channels).byText(text)));
    }

    @Override
    public Timeline timeline(long row) {
        return transactions.call(session -> withStalls(session, new TimelineSearch(session, channels).byRow(row)));
    }

    /** Adds the pending jobs, the held timers, and the stranded instances. */
    private Timeline withStalls(InboxSession session, Timeline timeline) {
        List<String> instances =
                timeline.instances().stream().map(Timeline.Instance::id).toList();
        List<StrandedScope> stranded = StrandedQuery.among(session, instances);
        return new Timeline(
                timeline.entries(),
                timeline.instances(),
                timeline.waiting(),
                timeline.unsent(),
                timeline.suggestions(),
                timeline.complete(),
                timeline.failedJobs(),
                timeline.moreSuggestions(),
                monitor.pendingJobs(session).find(instances, TimelineSearch.MAX_ENTRIES).stream()
                        .map(PendingJobQuery.Found::job)
                        .toList(),
                stranded.stream().map(StrandedScope::instance).toList(),
                StrandedQuery.joinsOf(stranded),
                timeline.droppedSteps(),
                timerHolds.of(session, instances, TimelineSearch.MAX_ENTRIES));
    }

    @Override
    public Optional<Diagram> diagram(String instance) {
        return transactions.call(session -> DiagramReader.read(session, Texts.inBasicPlane(instance)));
    }

    @Override
    public Optional<Progress> progress(String instance) {
        return transactions.call(session -> ProgressReader.read(session, channels, Texts.inBasicPlane(instance)));
    }

    @Override
    public InstanceVariables variables(String instance) {
        return transactions.call(session -> VariableQuery.find(session, channels, Texts.inBasicPlane(instance)));
    }
}

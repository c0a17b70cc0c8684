package io.github.flowablepubsub.operations.instances;

import com.google.common.collect.Comparators;
import com.google.common.collect.Maps;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.DeployedChannels;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.operations.Sends;
import io.github.flowablepubsub.publisher.SendTasks;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceMapper;
import io.github.flowablepubsub.store.OutboxIds;
import io.github.flowablepubsub.store.OutboxMapper;
import io.github.flowablepubsub.store.ProgressMapper;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.flowable.bpmn.model.SendEventServiceTask;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.jspecify.annotations.Nullable;

/** Finds the jobs of send tasks that publish to Pub/Sub, and the rows of the outbox, within a transaction. */
@Internal
public final class SendQuery {
    private final InstanceMapper mapper;
    private final OutboxMapper outbox;
    private final Definitions definitions = new Definitions();
    private final Set<String> outbound = new TreeSet<>();
    private final Map<String, Instant> pendingSince = new HashMap<>();

    /** What a send task publishes, and to which Pub/Sub channels. */
    public record Task(String event, List<String> channels, boolean awaitsReply) {
        public String channel() {
            return String.join(",", channels);
        }
    }

    public SendQuery(InboxSession session) {
        this.mapper = session.instances();
        this.outbox = session.outbox();
        DeployedChannels.outbound(CommandContextUtil.getProcessEngineConfiguration())
                .forEach(channel -> outbound.add(channel.key()));
    }

    /**
     * Finds unsent events by instance or job; a null argument does not restrict the result. A limit of 0 only counts
     * them.
     */
    public Sends find(@Nullable Collection<String> instances, @Nullable String job, int limit) {
        if (outbound.isEmpty() && instances != null) { // an outbox row may outlive its channel, and needs its alert
            return new Sends(List.of(), List.of(), Map.of());
        }
        Long outboxRow = OutboxIds.rowOf(job);
        Map<String, InstanceMapper.JobGroup> groups = new HashMap<>();
        Map<String, Map<Sends.State, Long>> counts = new TreeMap<>();
        outbound.forEach(channel -> counts.put(channel, new EnumMap<>(Sends.State.class)));
        for (InstanceMapper.JobGroup group :
                outbound.isEmpty() ? List.<InstanceMapper.JobGroup>of() : mapper.jobGroups(instances, job)) {
            for (String channel : task(group.definition(), group.activity())
                    .map(Task::channels)
                    .orElse(List.of())) {
                groups.put(group.id(), group);
                counts.computeIfAbsent(channel, key -> new EnumMap<>(Sends.State.class))
                        .merge(Sends.State.valueOf(group.state()), group.jobs(), Long::sum);
                if (Sends.State.valueOf(group.state()) == Sends.State.PENDING && group.oldest() != null) {
                    pendingSince.merge(channel, group.oldest(), Comparators::min);
                }
            }
        }
        List<OutboxMapper.Count> rows =
                job != null && outboxRow == null ? List.of() : outbox.counts(instances, outboxRow);
        for (OutboxMapper.Count count : rows) {
            Sends.State state = Sends.State.valueOf(count.state());
            counts.computeIfAbsent(count.channel(), key -> new EnumMap<>(Sends.State.class))
                    .merge(state, count.rows(), Long::sum);
            if (state == Sends.State.PENDING) {
                pendingSince.merge(
                        count.channel(), WaitQuery.now().minus(count.age(), ChronoUnit.MICROS), Comparators::min);
            }
        }
        List<Sends.Channel> channels = new ArrayList<>();
        counts.forEach((channel, count) -> channels.add(new Sends.Channel(
                channel,
                count.getOrDefault(Sends.State.PENDING, 0L),
                count.getOrDefault(Sends.State.FAILING, 0L),
                count.getOrDefault(Sends.State.DEAD_LETTERED, 0L))));
        List<Sends.Send> unsent = new ArrayList<>();
        if (!groups.isEmpty() && limit > 0) {
            mapper.jobs(groups.keySet(), instances, job, limit)
                    .forEach(row -> unsent.add(send(row, Objects.requireNonNull(groups.get(row.group())))));
        }
        if (!rows.isEmpty() && limit > 0) {
            outbox.list(instances, outboxRow, limit).forEach(row -> unsent.add(send(row)));
        }
        unsent.sort(Comparator.comparing(Sends.Send::state, Comparator.reverseOrder())
                .thenComparing(Sends.Send::since, Comparator.nullsLast(Comparator.naturalOrder())));
        return new Sends(channels, unsent.stream().limit(limit).toList(), Map.of());
    }

    /**
     * Returns how long each channel's oldest pending send job has waited, as of the last {@link #find}. Channels
     * without a pending job are left out.
     */
    public Map<String, Duration> pendingAges() {
        Instant now = WaitQuery.now();
        return Map.copyOf(Maps.transformValues(
                pendingSince, since -> Comparators.max(Duration.between(since, now), Duration.ZERO)));
    }

    private static Sends.Send send(OutboxMapper.Listed row) {
        return new Sends.Send(
                OutboxIds.of(row.id()),
                Sends.State.valueOf(row.state()),
                row.channel(),
                row.tenant(),
                row.event(),
                row.instance(),
                row.execution(),
                row.businessKey(),
                row.activity(),
                Instant.EPOCH.plus(row.createdAt(), ChronoUnit.MICROS),
                row.nextAttempt() == null ? null : Instant.EPOCH.plus(row.nextAttempt(), ChronoUnit.MICROS),
                row.error(),
                row.activityName());
    }

    private Sends.Send send(InstanceMapper.JobRow row, InstanceMapper.JobGroup group) {
        Task task = task(group.definition(), group.activity()).orElseThrow();
        Sends.State state = Sends.State.valueOf(group.state());
        return new Sends.Send(
                row.id(),
                state,
                task.channel(),
                row.tenantId(),
                task.event(),
                row.instance(),
                row.execution(),
                row.businessKey(),
                group.activity(),
                row.since(),
                state == Sends.State.FAILING ? row.due() : null,
                row.error(),
                definitions.activityName(group.definition(), group.activity()));
    }

    /**
     * Returns the send task at an activity; empty unless it may publish to Pub/Sub. Expressions are not evaluated,
     * because they can call beans.
     */
    public Optional<Task> task(String definition, String activity) {
        if (!(definitions.element(definition, activity).orElse(null) instanceof SendEventServiceTask task)) {
            return Optional.empty();
        }
        List<String> channels = channels(SendTasks.channelKeys(task));
        return channels.isEmpty()
                ? Optional.empty()
                : Optional.of(new Task(task.getEventType(), channels, task.isTriggerable()));
    }

    /** Returns those of a send task's channel keys that may name a deployed Pub/Sub channel. */
    List<String> channels(String keys) {
        return SendTasks.channels(keys, outbound::contains);
    }

    /** Returns whether the jobs at the given activity are Pub/Sub send jobs, which {@link #find} already reports. */
    boolean lists(ProgressMapper.JobPlace place) {
        return SendTasks.precedesSend(place.handler())
                && place.activity() != null
                && task(place.definition(), place.activity()).isPresent();
    }
}

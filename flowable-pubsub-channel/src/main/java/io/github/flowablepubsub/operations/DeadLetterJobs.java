package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.events.InboxEvent;
import io.github.flowablepubsub.inbox.ActionMapper;
import io.github.flowablepubsub.inbox.AfterCommit;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.DatabaseFailures;
import io.github.flowablepubsub.inbox.InboxContent;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.InboxSession;
import io.github.flowablepubsub.inbox.InboxTransactions;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.OperatorMapper.ParkedRow;
import io.github.flowablepubsub.inbox.RowChange;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import org.flowable.common.engine.api.delegate.event.FlowableEngineEntityEvent;
import org.flowable.common.engine.api.delegate.event.FlowableEngineEventType;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.identity.Authentication;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.common.engine.impl.persistence.entity.ByteArrayEntity;
import org.flowable.common.engine.impl.persistence.entity.ByteArrayRef;
import org.flowable.engine.delegate.event.AbstractFlowableEngineEventListener;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.job.api.Job;
import org.flowable.job.service.JobHandler;
import org.flowable.job.service.impl.persistence.entity.DeadLetterJobEntity;
import org.flowable.job.service.impl.persistence.entity.DeadLetterJobEntityManager;
import org.flowable.job.service.impl.persistence.entity.JobEntity;
import org.flowable.variable.api.delegate.VariableScope;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows each parked message as a dead-letter job of the engine, where its policy wants one. Whoever moves the job has the message
 * tried again, whoever deletes it discards the message, in the job's own transaction.
 *
 * <p>A message that is parked gets its job in the same transaction. What plain SQL does to a row, its job follows: every few
 * seconds the ids of both are compared, a page at a time, by any number of nodes. Thread safe.
 */
@Internal
public final class DeadLetterJobs {

    /** Type of the handler that runs a moved job. */
    public static final String HANDLER = "pubsub-parked-message";

    private static final Logger log = LoggerFactory.getLogger(DeadLetterJobs.class);

    /** Begins the correlation id of our jobs; the row's id follows, in digits of one length that all databases order alike. */
    private static final String PREFIX = "flwpubsub";

    private static final int PAGE = 1000;
    private static final int MAX_PAGES = 20;
    private static final int MAX_USER = 255;

    private final ProcessEngineConfigurationImpl engine;
    private final ChannelRegistry channels;
    private final boolean showPayload;
    private final @Nullable String consoleUrl;
    private final Consumer<Lane> relay;
    private final Consumer<InboxEvent> events;
    private final Set<Long> refused = new HashSet<>();
    private long compared;

    /**
     * Makes the engine run our jobs, and report that one was deleted.
     *
     * @param showPayload whether jobs show bodies, and errors that may quote them, to whoever may see jobs
     * @param relay hears of lanes with work, after the commit and in the committing thread; must neither block nor throw
     * @param events hears of repaired and discarded messages, in the same way
     */
    public DeadLetterJobs(
            ProcessEngineConfigurationImpl engine,
            ChannelRegistry channels,
            boolean showPayload,
            @Nullable String consoleUrl,
            Consumer<Lane> relay,
            Consumer<InboxEvent> events) {
        this.engine = engine;
        this.channels = channels;
        this.showPayload = showPayload;
        this.consoleUrl = consoleUrl;
        this.relay = relay;
        this.events = events;
        engine.addJobHandler(new Moved());
        engine.getEventDispatcher().addEventListener(new Deleted());
    }

    /** Gives a row that was just parked its job, and removes that of a row that is parked no longer, in the same transaction. */
    public void follow(InboxSession session, long row, boolean parked) {
        DeadLetterJobEntity job = jobs().findJobByCorrelationId(correlationId(row));
        if (job != null) {
            jobs().delete(job); // also one that is left from an earlier time, if SQL has repaired the row
        }
        InboxMessage message = parked ? session.operators().message(row) : null;
        if (message != null && wantsJob(message.channel(), message.eventKey())) {
            insert(session, message);
        }
    }

    private boolean wantsJob(ChannelId channel, @Nullable String eventKey) {
        return channels.find(channel)
                .filter(found -> found.config().policy(eventKey).parking().deadLetterJob())
                .isPresent();
    }

    /** Neither with scope, category, definition nor execution: it belongs to none. */
    private void insert(InboxSession session, InboxMessage message) {
        InboxContent content = Objects.requireNonNull(session.operators().content(message.id()));
        JobText text = new JobText(message, content, showPayload, consoleUrl);
        ByteArrayEntity bytes = engine.getByteArrayEntityManager().create();
        bytes.setId(newId());
        bytes.setName("stacktrace");
        bytes.setBytes(text.record().getBytes(StandardCharsets.UTF_8));
        engine.getByteArrayEntityManager().insert(bytes);
        DeadLetterJobEntity job = jobs().create();
        job.setId(newId());
        job.setCorrelationId(correlationId(message.id()));
        job.setJobType(Job.JOB_TYPE_MESSAGE);
        job.setJobHandlerType(HANDLER);
        job.setJobHandlerConfiguration(String.valueOf(message.id()));
        job.setExclusive(false);
        job.setRetries(0);
        job.setElementId(JobText.plane(message.channelKey()));
        job.setElementName(message.eventKey() == null ? null : JobText.plane(message.eventKey()));
        job.setTenantId(JobText.plane(message.tenantId()));
        job.setExceptionMessage(text.message());
        job.setExceptionByteArrayRef(new ByteArrayRef(bytes.getId(), engine.getCommandExecutor()));
        jobs().insert(job);
    }

    /** Of our own making: a plain engine's generator takes a second connection in the middle of a transaction. */
    private static String newId() {
        return UUID.randomUUID().toString();
    }

    private static String correlationId(long row) {
        return PREFIX + "%019d".formatted(row);
    }

    private DeadLetterJobEntityManager jobs() {
        return engine.getJobServiceConfiguration().getDeadLetterJobEntityManager();
    }

    /** Changes the parked row of a job that a person has moved or deleted, within the job's transaction, and tells of it afterwards. */
    private void change(
            CommandContext context,
            String id,
            Function<InboxMessage, RowChange> change,
            @Nullable String by,
            OperatorAction.Kind action,
            String what,
            Function<InboxEvent.Message, InboxEvent> event) {
        InboxSession session = InboxSession.of(context);
        InboxMessage row = session.operators().message(Long.parseLong(id));
        if (row != null && row.state() == MessageState.PARKED && session.change(row, change.apply(row), by)) {
            session.actions()
                    .audit(ActionMapper.Subject.of(row, null), action.name(), by, null, "through its dead-letter job");
            AfterCommit.run(() -> {
                log.info("Message {} ({})", what, row.describe());
                relay.accept(row.lane());
                events.accept(event.apply(InboxEvent.Message.of(row)));
            });
        }
    }

    /** Runs a job that a person has moved: the row is open as if it were new. */
    private final class Moved implements JobHandler {

        @Override
        public String getType() {
            return HANDLER;
        }

        @Override
        public void execute(JobEntity job, String configuration, VariableScope scope, CommandContext context) {
            change(
                    context,
                    configuration,
                    MessageRepair::opened,
                    null,
                    OperatorAction.Kind.RETRY,
                    "retried, as its dead-letter job was moved",
                    row -> new InboxEvent.Repaired(row, null));
        }
    }

    /** Discards the message of a job that a person deletes. For other removals, ours and those of a move, the engine has other events. */
    private final class Deleted extends AbstractFlowableEngineEventListener {

        Deleted() {
            super(Set.of(FlowableEngineEventType.JOB_CANCELED));
        }

        @Override
        protected void jobCancelled(FlowableEngineEntityEvent event) {
            if (event.getEntity() instanceof Job job && HANDLER.equals(job.getJobHandlerType())) {
                String user = Authentication.getAuthenticatedUserId();
                String by = user == null ? null : Keys.text(user, MAX_USER);
                change(
                        Context.getCommandContext(),
                        job.getJobHandlerConfiguration(),
                        row -> MessageRepair.discarded(row, row.error()),
                        by,
                        OperatorAction.Kind.DISCARD,
                        "discarded by " + Keys.printable(by == null ? "an unknown user" : by) + ", who deleted its job",
                        row -> new InboxEvent.Discarded(row, null, by));
            }
        }

        /** A message that can't be discarded keeps its job. */
        @Override
        public boolean isFailOnException() {
            return true;
        }
    }

    /** Makes the jobs that are missing, and removes those whose message is parked no longer, as after a change by plain SQL. */
    public void compare(InboxTransactions transactions) {
        int pages = 0;
        do {
            compared = compare(transactions, compared);
        } while (compared > 0 && ++pages < MAX_PAGES && !Thread.currentThread().isInterrupted());
    }

    /** Compares the rows behind this one and their jobs, without a lock; returns where to go on, 0 for the beginning. */
    private long compare(InboxTransactions transactions, long after) {
        List<ParkedRow> rows = transactions.call(session -> session.operators().parked(after, PAGE));
        List<Long> jobs = transactions
                .call(session ->
                        session.engine().deadLetterJobs(correlationId(after), correlationId(Long.MAX_VALUE), PAGE))
                .stream()
                .map(id -> Long.parseLong(id.substring(PREFIX.length())))
                .toList();
        // Up to there both are known.
        long end = Math.min(
                rows.size() < PAGE ? Long.MAX_VALUE : rows.get(PAGE - 1).id(),
                jobs.size() < PAGE ? Long.MAX_VALUE : jobs.get(PAGE - 1));
        Set<Long> differing = new TreeSet<>(jobs);
        for (ParkedRow row : rows) {
            if (!differing.remove(row.id()) && wantsJob(row.channel(), row.eventKey())) {
                differing.add(row.id());
            }
        }
        for (long row : differing) {
            if (row <= end && !Thread.currentThread().isInterrupted()) {
                long begin = System.nanoTime();
                align(transactions, row);
                Retention.rest(begin);
            }
        }
        return end == Long.MAX_VALUE ? 0 : end;
    }

    /** One row must not keep the others from having their jobs. */
    private void align(InboxTransactions transactions, long row) {
        try {
            transactions.call(session -> align(session, row));
        } catch (RuntimeException e) {
            if (DatabaseFailures.isDatabasesFault(e)) {
                throw e;
            } else if (refused.add(row)) {
                log.warn(
                        "The dead-letter job of inbox row {} can't be brought in line with it: {}. The message is safe; repair"
                                + " it by SQL or PubSubInboxService",
                        row,
                        DatabaseFailures.summary(e));
            }
        }
    }

    /** Passes by what another transaction holds. A job that a person has moved is in another of the engine's tables. */
    private boolean align(InboxSession session, long row) {
        boolean hasJob = session.engine().lockDeadLetterJob(correlationId(row)) != null;
        InboxMessage message = session.operators().message(row);
        boolean parked = message != null && message.state() == MessageState.PARKED;
        boolean lacksJob = parked
                && !hasJob
                && session.operators().lockParked(row) != null
                && session.engine().jobsOf(correlationId(row)).isEmpty();
        if (lacksJob || (hasJob && !parked)) {
            follow(session, row, parked);
        }
        return parked;
    }
}

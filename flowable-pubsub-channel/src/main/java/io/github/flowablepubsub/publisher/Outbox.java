package io.github.flowablepubsub.publisher;

import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.guard.NestedCommand;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.InboxCommand;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.OutboxMapper;
import io.github.flowablepubsub.store.transactions.MissingTransactions;
import java.time.Duration;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.flowable.common.engine.impl.interceptor.CommandConfig;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes an event as a row of the transaction in which it is sent, to be published after the commit. Thread safe. */
@Internal
public final class Outbox {

    /** A command with a session of its own, which joins the thread's current Spring transaction. */
    static final CommandConfig JOINING = new CommandConfig(false);

    private static final Logger log = LoggerFactory.getLogger(Outbox.class);

    private final ProcessEngineConfigurationImpl engine;
    private final boolean isSpringEngine;
    private final BooleanSupplier isInOwnSchema;
    private final HeldRows held = new HeldRows();
    private final OutboxRelay relay;
    private final CallerSends callers;
    private boolean built;
    private boolean hasChannel;

    /**
     * Creates a node's outbox. Its thread starts when the engine is built and has an outbound channel.
     *
     * @param isInOwnSchema whether the calling thread works in the schema that the plugin's threads reach
     */
    public Outbox(
            ProcessEngineConfigurationImpl engine,
            EventRegistryEngineConfiguration registry,
            InboxTransactions transactions,
            BooleanSupplier isInOwnSchema,
            Duration sweepInterval) {
        this.engine = engine;
        this.isSpringEngine = MissingTransactions.isSpringEngine(engine);
        this.isInOwnSchema = isInOwnSchema;
        this.relay = new OutboxRelay(transactions, registry, held, new OutboxRetries(engine), sweepInterval);
        this.callers = new CallerSends(engine, held, relay, new SeparateRows(transactions, held, relay));
    }

    public synchronized void engineBuilt() {
        built = true;
        if (hasChannel) {
            relay.start();
        }
    }

    public synchronized void channelDeployed() {
        hasChannel = true;
        if (built) {
            relay.start();
        }
    }

    /** Waits until this node has attempted the rows that it was given, and returns false after the timeout. */
    public boolean awaitIdle(Duration timeout) {
        return relay.awaitIdle(timeout);
    }

    /** Stops for good, after waiting up to the timeout for the rows that are being published. */
    public void close(Duration timeout) {
        relay.close(timeout);
    }

    /** Returns whether a row of this lane is unpublished, so that a send without a row must not overtake it. */
    boolean hasUnpublished(String lane) {
        CommandContext command = runningCommand();
        Set<Long> published = held.published();
        Long last = command == null
                ? callers.inCurrentTransaction(outbox -> outbox.lastOf(lane))
                : InboxSession.of(command).outbox().lastOf(lane);
        return last != null && !published.contains(last);
    }

    /** Stores an event. Returns false if it has neither a transaction nor an older event to wait for. */
    boolean add(PubSubOutboundChannelAdapter channel, OutboxMapper.NewRow row, PubsubMessage message) {
        CommandContext running = runningCommand();
        // A step may have begun a transaction of its own. Flowable still stores a send task in the command's.
        boolean followsSpring = isSpringEngine && row.task() == null;
        if (followsSpring
                && SpringSends.canJoin(engine)
                && (running == null || !SpringSends.sharesConnection(running, engine))) {
            insertJoining(channel, row, message);
        } else if (running != null && !(followsSpring && SpringSends.isSuspended())) {
            insert(running, channel, row, message, originOf(running));
        } else if (!mustQueue(row.lane())) {
            return false;
        } else if (isSpringEngine
                && SpringSends.isCompleting()
                && !callers.separate().areNeededAfterCommit()) {
            insertJoining(channel, row, message); // the older row may be visible only on this connection
        } else {
            callers.separate().store(row, message);
        }
        return true;
    }

    private void insertJoining(PubSubOutboundChannelAdapter channel, OutboxMapper.NewRow row, PubsubMessage message) {
        engine.getCommandExecutor().execute(JOINING, command -> {
            insert(command, channel, row, message, CallerSends.Origin.APP);
            return null;
        });
    }

    private boolean mustQueue(@Nullable String lane) {
        try {
            return lane != null && hasUnpublished(lane);
        } catch (RuntimeException e) {
            log.debug("Can't read the outbox, so the event is published at once: {}", DatabaseFailures.summary(e));
            return false;
        }
    }

    private void insert(
            CommandContext command,
            PubSubOutboundChannelAdapter channel,
            OutboxMapper.NewRow row,
            PubsubMessage message,
            CallerSends.Origin origin) {
        long id = held.insert(InboxSession.of(command).outbox(), row, message);
        held.reserve(id);
        CommandSends.of(command, callers, isSpringEngine).add(new CallerSends.Send(id, channel, row, message, origin));
    }

    static @Nullable CommandContext runningCommand() {
        return Context.getTransactionContext() == null ? null : Context.getCommandContext();
    }

    private static CallerSends.Origin originOf(CommandContext running) {
        return NestedCommand.outermost(running).getCommand() instanceof InboxCommand
                ? CallerSends.Origin.DELIVERY
                : CallerSends.Origin.COMMAND;
    }

    /** Returns false in another tenant's schema, and in the command of an engine that was built apart. */
    boolean isReachable() {
        CommandContext command = runningCommand();
        return isInOwnSchema.getAsBoolean()
                && (command == null
                        || command.getSession(DbSqlSession.class)
                                .getSqlSession()
                                .getConfiguration()
                                .hasMapper(OutboxMapper.class));
    }
}

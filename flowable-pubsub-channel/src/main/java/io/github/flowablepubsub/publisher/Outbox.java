package io.github.flowablepubsub.publisher;

import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.guard.NestedCommand;
import io.github.flowablepubsub.store.InboxCommand;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.OutboxMapper;
import io.github.flowablepubsub.store.transactions.MissingTransactions;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.flowable.common.engine.impl.interceptor.CommandConfig;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.jspecify.annotations.Nullable;

/** Writes an event as a row of the transaction in which it is sent, to be published after the commit. Thread safe. */
@Internal
public final class Outbox {

    /** A command with a session of its own, which joins the thread's current Spring transaction. */
    static final CommandConfig JOINING = new CommandConfig(false);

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
        this.callers = new CallerSends(engine, held, relay);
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

    /** Returns whether a row of this lane is unpublished, so that the running send job must not overtake it. */
    boolean hasUnpublished(String lane) {
        CommandContext command = runningCommand();
        if (command == null) {
            return false;
        }
        Set<Long> published = held.published();
        Long last = InboxSession.of(command).outbox().lastOf(lane);
        return last != null && !published.contains(last);
    }

    /** Stores an event. Returns false if there is no transaction that could hold its row. */
    boolean add(PubSubOutboundChannelAdapter channel, OutboxMapper.NewRow row, PubsubMessage message) {
        CommandContext running = runningCommand();
        CallerSends.Origin origin = originOf(running);
        // A step may have begun a transaction of its own. Flowable still stores a send task in the command's.
        if (isSpringEngine && row.task() == null && SpringSends.canJoin(engine)) {
            engine.getCommandExecutor().execute(JOINING, command -> {
                insert(command, channel, row, message, origin);
                return null;
            });
            return true;
        } else if (running != null && (row.task() != null || !isSpringEngine || !SpringSends.isSuspended())) {
            insert(running, channel, row, message, origin);
            return true;
        }
        return false;
    }

    private void insert(
            CommandContext command,
            PubSubOutboundChannelAdapter channel,
            OutboxMapper.NewRow row,
            PubsubMessage message,
            CallerSends.Origin origin) {
        byte[] bytes = message.toByteArray();
        Map<String, Object> key = new HashMap<>();
        InboxSession.of(command).outbox().insert(row, bytes, bytes.length, held.node, HeldRows.LEASE_MICROS, key);
        long id = ((Number) Objects.requireNonNull(key.get("id"))).longValue();
        held.reserve(id);
        CommandSends.of(command, callers, isSpringEngine).add(new CallerSends.Send(id, channel, message, origin));
    }

    static @Nullable CommandContext runningCommand() {
        return Context.getTransactionContext() == null ? null : Context.getCommandContext();
    }

    private static CallerSends.Origin originOf(@Nullable CommandContext running) {
        if (running == null) {
            return CallerSends.Origin.APP;
        }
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

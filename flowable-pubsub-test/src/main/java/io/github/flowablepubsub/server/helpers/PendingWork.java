package io.github.flowablepubsub.server.helpers;

import io.github.flowablepubsub.server.broker.Registry;
import io.github.flowablepubsub.server.broker.SubscriptionCounts;
import io.github.flowablepubsub.server.support.Internal;
import io.github.flowablepubsub.server.support.Polling;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** Finds the work that the server, the plugin or the engine will do without further input. Serves one wait. */
@Internal
public record PendingWork(Registry server, DataSource database, PolledMessages polled) {

    /**
     * How long to give the plugin to reopen a {@code WAITING} message whose new receiver the queries below can't
     * detect, such as a plain BPMN message event.
     */
    private static final Duration WAKE_UP = Duration.ofMillis(250);

    /** The lock owner of a timer that the plugin holds. */
    static final String HOLD = "pubsub-timer-hold";

    private static final int MAX_NAMED = 5;

    /**
     * A query for one kind of pending work in the database, such as due messages.
     *
     * @param columns the columns of each pending row that the assertion error shows
     * @param rows the SQL that follows {@code from}: the table and the condition
     */
    private record Kind(String name, String columns, String rows) {

        /** Leaves out the inbox rows with these ids. */
        Kind without(Set<Long> ids) {
            String list = ids.stream().map(String::valueOf).collect(Collectors.joining(", "));
            return ids.isEmpty() ? this : new Kind(name, columns, rows + " and i.ID_ not in (" + list + ")");
        }
    }

    private static final String MESSAGE = "i.MESSAGE_ID_, i.CHANNEL_KEY_, i.CORRELATION_KEY_, i.STATE_, i.REASON_";
    private static final String JOB = "ID_, HANDLER_TYPE_, ELEMENT_ID_, PROCESS_INSTANCE_ID_, SCOPE_ID_";

    /**
     * The messages that are due for delivery. An {@code OPEN} message is due unless it, or an older message with the
     * same order key, is in a retry backoff.
     */
    private static final Kind DUE = new Kind(
            "due messages",
            MESSAGE,
            """
            FLW_PUBSUB_INBOX i where ((i.STATE_ = 'WAITING' and i.NEXT_ATTEMPT_ <= current_timestamp(6) and not (%s))
                or (i.STATE_ = 'OPEN' and not exists (select 1 from FLW_PUBSUB_INBOX b
                    where b.CHANNEL_KEY_ = i.CHANNEL_KEY_ and b.CHANNEL_TENANT_ID_ = i.CHANNEL_TENANT_ID_
                        and b.ORDER_KEY_ = i.ORDER_KEY_ and b.PUBLISHED_AT_ <= i.PUBLISHED_AT_ and b.STATE_ = 'OPEN'
                        and b.REASON_ <> 'IN_WORK' and b.NEXT_ATTEMPT_ > current_timestamp(6))))"""
                    .formatted(PolledMessages.IS_POLLED));

    /** The messages that yield, unless to an open message: that one is due itself, or awaits its retry. */
    private static final Kind YIELDING = new Kind(
            "yielding messages",
            MESSAGE,
            """
            FLW_PUBSUB_INBOX i where i.STATE_ = 'OPEN' and i.REASON_ = 'YIELDING'
                and not exists (select 1 from FLW_PUBSUB_INBOX o where o.ID_ = i.YIELDS_TO_ and o.STATE_ = 'OPEN')""");

    private static final Kind POLLED =
            new Kind("waiting messages that the next sweep offers to their look-up", MESSAGE, PolledMessages.ROWS);

    /**
     * The {@code WAITING} messages that have a receiver now, and that another thread is about to set to {@code OPEN}. A
     * reply to a send task is excluded until the task has published its request.
     */
    private static final Kind WOKEN = new Kind(
            "waiting messages that have a receiver now",
            MESSAGE,
            """
            FLW_PUBSUB_INBOX i where i.STATE_ = 'WAITING' and i.REASON_ = 'NO_MATCH' and exists (
                select 1 from FLW_PUBSUB_MATCH_KEY k join ACT_RU_EVENT_SUBSCR s
                    on s.EVENT_TYPE_ = k.EVENT_KEY_ and coalesce(s.CONFIGURATION_, '*') = k.CONFIGURATION_
                where k.INBOX_ID_ = i.ID_ and (i.TENANT_ID_ = '' or s.TENANT_ID_ = i.TENANT_ID_)
                    and not exists (select 1 from ACT_RU_TIMER_JOB j where %1$s)
                    and not exists (select 1 from ACT_RU_DEADLETTER_JOB j where %1$s))"""
                    .formatted("j.EXECUTION_ID_ = s.EXECUTION_ID_ and j.HANDLER_TYPE_ = 'async-send-event'"));

    private static final Kind TIMERS = new Kind("due timer jobs", JOB, "ACT_RU_TIMER_JOB where DUEDATE_ <= ?");

    private static final Kind RUNNING = new Kind(
            "running jobs",
            JOB,
            "ACT_RU_JOB where LOCK_EXP_TIME_ is not null and coalesce(LOCK_OWNER_, '') <> '" + HOLD + "'");

    /** The outbox rows that are being published or retried, and wait behind no other. */
    private static final Kind SENDS = new Kind(
            "synchronous sends",
            "o.ID_, o.CHANNEL_KEY_, o.EVENT_KEY_, o.INSTANCE_ID_",
            """
            FLW_PUBSUB_OUTBOX o where o.STATE_ <> 'DEAD_LETTERED'
                and (o.STATE_ = 'PENDING' or o.OWNER_ is not null or o.NEXT_ATTEMPT_ = 0)
                and not exists (select 1 from FLW_PUBSUB_OUTBOX b where b.LANE_ = o.LANE_ and b.ID_ < o.ID_)""");

    public PendingWork(Registry server, DataSource database) {
        this(server, database, new PolledMessages(database));
    }

    private static List<Kind> kinds(Set<Long> ignoredRows) {
        return List.of(
                DUE.without(ignoredRows),
                POLLED.without(ignoredRows),
                YIELDING,
                WOKEN,
                TIMERS,
                RUNNING,
                SENDS,
                new Kind(
                        "due jobs that no async executor has acquired", JOB, "ACT_RU_JOB where LOCK_EXP_TIME_ is null"),
                new Kind("history jobs", "ID_, HANDLER_TYPE_", "ACT_RU_HISTORY_JOB"));
    }

    /**
     * Returns one line for each kind of pending work; empty if no work is pending.
     *
     * @param now the time of the engine's clock, which decides whether a timer job is due
     * @param isHeldByMessage tests whether a stored message holds the timer with this job id. Such a timer is no pending
     *     work: its message is either due itself, or awaits a retry or an operator
     */
    public List<String> describe(Instant now, Predicate<String> isHeldByMessage) {
        List<String> pending = pendingWithHolds(now, isHeldByMessage);
        if (pending.isEmpty() && hasWaitingMessages()) {
            Polling.sleep(WAKE_UP);
            return pendingWithHolds(now.plus(WAKE_UP), isHeldByMessage);
        }
        return pending;
    }

    /** Reads the holds before and after the other work, because a timer can be held or released in between. */
    private List<String> pendingWithHolds(Instant now, Predicate<String> isHeldByMessage) {
        Set<String> held = new TreeSet<>(heldTimers());
        List<String> pending = new ArrayList<>(pending(now));
        held.addAll(heldTimers());
        held.removeIf(isHeldByMessage);
        if (!held.isEmpty()) {
            pending.add("timers that are held until their channel has caught up: " + held.size() + " "
                    + held.stream().limit(MAX_NAMED).toList());
        }
        return pending;
    }

    private List<String> heldTimers() {
        return new InboxTables(database)
                .query("select ID_ from ACT_RU_JOB where LOCK_OWNER_ = ?", row -> row.getString(1), HOLD);
    }

    /** Returns whether a stored message is due, a running job or a send may publish one, or a connected client has one to ack. */
    public boolean hasMessagesUnderWay() {
        return !inDatabase(List.of(DUE, WOKEN, RUNNING, SENDS), new Timestamp(0))
                        .isEmpty()
                || server.stats().values().stream().anyMatch(stats -> stats.openStreams() > 0 && stats.unacked() > 0);
    }

    /** Lists all other work first. Once that has ended, lists the polled messages whose look-up has yet to answer. */
    private List<String> pending(Instant now) {
        polled.discover();
        if (polled.known().isEmpty()) {
            return snapshot(now, Set.of());
        }
        boolean unused = polled.startOverIfDelivered();
        List<String> otherWork = snapshot(now, polled.known());
        if (!otherWork.isEmpty()) {
            polled.startOver();
            return otherWork;
        }
        polled.offer();
        List<String> unanswered = snapshot(now, polled.unwanted());
        return unanswered.isEmpty() && polled.startOverIfDelivered()
                ? List.of("messages keep being delivered")
                : unanswered;
    }

    /**
     * Lists the work that is pending now. Work moves between the Pub/Sub server and the database, so the server counts
     * as idle only if no message was acked while the database was read.
     */
    private List<String> snapshot(Instant now, Set<Long> ignoredRows) {
        Map<String, SubscriptionCounts> before = server.stats();
        List<String> inDatabase = inDatabase(kinds(ignoredRows), Timestamp.from(now));
        List<String> inServer = new ArrayList<>();
        server.stats().forEach((name, stats) -> {
            if (stats.unacked() > 0) {
                inServer.add("unacked messages of " + name + ": " + stats.unacked()
                        + (stats.openStreams() == 0 ? ", and no client is connected to it" : ""));
            } else if (before.containsKey(name) && before.get(name).acks() != stats.acks()) {
                inServer.add("messages keep arriving on " + name);
            }
        });
        return Stream.concat(inServer.stream(), inDatabase.stream()).toList();
    }

    /**
     * Counts the pending work in one statement, because separate statements could miss work that moves from table to
     * table.
     */
    private List<String> inDatabase(List<Kind> kinds, Timestamp now) {
        String sql = kinds.stream()
                .map(kind -> "(select count(*) from " + kind.rows() + ")")
                .collect(Collectors.joining(", ", "select ", ""));
        try (Connection connection = database.getConnection();
                PreparedStatement query = prepare(connection, sql, now);
                ResultSet counts = query.executeQuery()) {
            counts.next();
            List<String> lines = new ArrayList<>();
            for (int i = 0; i < kinds.size(); i++) {
                long count = counts.getLong(i + 1);
                if (count > 0) {
                    lines.add(kinds.get(i).name() + ": " + count + " " + examples(connection, kinds.get(i), now));
                }
            }
            return lines;
        } catch (SQLException e) {
            throw InboxTables.unreadable(e);
        }
    }

    private static List<String> examples(Connection connection, Kind kind, Timestamp now) throws SQLException {
        String sql = "select " + kind.columns() + " from " + kind.rows() + " limit " + MAX_NAMED;
        try (PreparedStatement query = prepare(connection, sql, now);
                ResultSet rows = query.executeQuery()) {
            List<String> examples = new ArrayList<>();
            while (rows.next()) {
                StringJoiner row = new StringJoiner(" ");
                for (int column = 1; column <= rows.getMetaData().getColumnCount(); column++) {
                    String value = rows.getString(column);
                    if (value != null) {
                        row.add(value);
                    }
                }
                examples.add(row.toString());
            }
            return examples;
        }
    }

    private static PreparedStatement prepare(Connection connection, String sql, Timestamp now) throws SQLException {
        PreparedStatement query = connection.prepareStatement(sql);
        if (sql.contains(TIMERS.rows())) {
            query.setTimestamp(1, now);
        }
        return query;
    }

    private boolean hasWaitingMessages() {
        String sql = "select 1 from FLW_PUBSUB_INBOX where STATE_ = 'WAITING' limit 1";
        return !new InboxTables(database).query(sql, row -> true).isEmpty();
    }
}

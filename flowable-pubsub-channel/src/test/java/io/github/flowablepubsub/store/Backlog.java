package io.github.flowablepubsub.store;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.testdb.Database;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Fills a channel by SQL with equally many inbox rows of each {@link Kind}. Also inserts the related rows of the lane,
 * deduplication and match key tables, and the engine's rows for the due messages. Each message has a generated name,
 * which is also its deduplication key and its key in {@code FLW_PUBSUB_MATCH_KEY}.
 */
final class Backlog {

    static final String EVENT = "paid";

    /** A key in {@code FLW_PUBSUB_MATCH_KEY} that all messages of the kind {@code EARLY} share. */
    static final String SHARED_KEY = "*";

    enum Kind {
        DUE("OPEN", "null", false),
        BUSY("OPEN", "null", true),
        EARLY("WAITING", "'NO_MATCH'", false),
        HELD("WAITING", "'HELD_BACK'", true),
        SUSPENDED("WAITING", "'SUSPENDED'", false),
        PARKED("PARKED", "'AMBIGUOUS'", true),
        DONE("DONE", "null", false);

        private final String state;
        private final String reason;
        private final boolean oneLane;

        Kind(String state, String reason, boolean oneLane) {
            this.state = state;
            this.reason = reason;
            this.oneLane = oneLane;
        }

        /** Returns the order key that all rows of this kind share if {@code oneLane} is true. */
        String lane() {
            return name() + PADDING;
        }
    }

    /**
     * Appended to order keys. Long keys make the indexes on the order key deeper than the other indexes, so the query
     * planner rates those indexes as expensive.
     */
    private static final String PADDING = "x".repeat(75);

    private static final List<Kind> KINDS = List.of(Kind.values());
    private static final int FIRST_NUMBER = 100_000;

    private final Database database;
    private final ChannelId channel;
    private final long firstId;
    private int size;

    Backlog(Database database, String channelKey, long firstId) {
        this.database = database;
        this.channel = new ChannelId(channelKey, "");
        this.firstId = firstId;
        database.update(
                "insert into ACT_RE_PROCDEF (ID_, KEY_, VERSION_) values ('%1$s', '%1$s', 1)".formatted(channelKey));
    }

    ChannelId channel() {
        return channel;
    }

    /** Adds inbox rows until there are {@code rows} rows of each {@link Kind}. */
    void growTo(int rows) {
        String numbers =
                IntStream.range(size, rows).mapToObj(n -> "(" + n + ")").collect(Collectors.joining(","));
        database.update("create table NUMBERS (N integer)");
        database.update("insert into NUMBERS values " + numbers);
        database.update("insert into FLW_PUBSUB_INBOX (ID_, CHANNEL_KEY_, MESSAGE_ID_, DEDUP_KEY_, CORRELATION_KEY_,"
                + " ORDER_KEY_, STATE_, REASON_, NEXT_ATTEMPT_, FINISHED_AT_, EVENT_KEY_, BODY_HASH_, PAYLOAD_,"
                + " ATTRIBUTES_, PUBLISHED_AT_, RECEIVED_AT_, MATCH_KEY_, YIELDS_TO_) "
                + KINDS.stream().map(this::select).collect(Collectors.joining(" union all "))
                + " order by 1");
        database.update("drop table NUMBERS");

        String added = " from FLW_PUBSUB_INBOX where ID_ >= " + id(Kind.DUE, size) + " and CHANNEL_KEY_ = '"
                + channel.key() + "'";
        database.update(
                "insert into FLW_PUBSUB_LANE (CHANNEL_KEY_, ORDER_KEY_) select distinct CHANNEL_KEY_, ORDER_KEY_"
                        + added + (size == 0 ? "" : " and ORDER_KEY_ like concat(MESSAGE_ID_, '%')"));
        database.update("insert into FLW_PUBSUB_DEDUP (CHANNEL_KEY_, DEDUP_KEY_, MESSAGE_ID_)"
                + " select CHANNEL_KEY_, DEDUP_KEY_, MESSAGE_ID_" + added);
        database.update("insert into FLW_PUBSUB_MATCH_KEY (INBOX_ID_, EVENT_KEY_, CONFIGURATION_)"
                + " select ID_, '#part', concat('part/', MESSAGE_ID_)" + added + " and REASON_ = 'NO_MATCH'");
        for (String key : List.of("MESSAGE_ID_", "'" + SHARED_KEY + "'")) {
            database.update("insert into FLW_PUBSUB_MATCH_KEY (INBOX_ID_, EVENT_KEY_, CONFIGURATION_)"
                    + " select ID_, EVENT_KEY_, " + key + added + " and REASON_ in ('NO_MATCH', 'SUSPENDED')");
        }
        String due = added + " and STATE_ = 'OPEN' and ORDER_KEY_ like concat(MESSAGE_ID_, '%')";
        database.update(
                "insert into ACT_RU_EXECUTION (ID_, PROC_INST_ID_, ROOT_PROC_INST_ID_, PROC_DEF_ID_, REV_, SUSPENSION_STATE_)"
                        + " select MESSAGE_ID_, MESSAGE_ID_, MESSAGE_ID_, CHANNEL_KEY_, 1, 1" + due);
        database.update("insert into ACT_RU_VARIABLE (ID_, EXECUTION_ID_, PROC_INST_ID_, TEXT_, TYPE_, NAME_)"
                + " select MESSAGE_ID_, MESSAGE_ID_, MESSAGE_ID_, MESSAGE_ID_, 'string', 'order'" + due);
        database.update(
                "insert into ACT_RU_EVENT_SUBSCR (ID_, EXECUTION_ID_, PROC_INST_ID_, CONFIGURATION_, EVENT_TYPE_,"
                        + " EVENT_NAME_, CREATED_) select concat('m', MESSAGE_ID_), MESSAGE_ID_, MESSAGE_ID_, concat('m', MESSAGE_ID_), 'message',"
                        + " EVENT_KEY_, current_timestamp" + due);
        database.update(
                "insert into ACT_RU_EVENT_SUBSCR (ID_, EXECUTION_ID_, PROC_INST_ID_, CONFIGURATION_, EVENT_TYPE_,"
                        + " SCOPE_TYPE_, CREATED_) select MESSAGE_ID_, MESSAGE_ID_, MESSAGE_ID_, MESSAGE_ID_, EVENT_KEY_, 'bpmn',"
                        + " current_timestamp" + due);
        for (String jobs : List.of("ACT_RU_TIMER_JOB", "ACT_RU_DEADLETTER_JOB")) {
            database.update("insert into " + jobs + " (ID_, EXECUTION_ID_, CORRELATION_ID_, TYPE_, HANDLER_TYPE_)"
                    + " select MESSAGE_ID_, MESSAGE_ID_, MESSAGE_ID_, 'message', 'async-send-event'" + due);
        }
        size = rows;
    }

    private String select(Kind kind) {
        String name = "concat('" + prefix(kind) + "', N + " + FIRST_NUMBER + ")";
        String past = "current_timestamp - interval '1' hour";
        String never = "case when N < 0 then current_timestamp end";
        String nextAttempt =
                switch (kind) {
                    case EARLY, SUSPENDED -> "current_timestamp + interval '1' hour";
                    case HELD -> never;
                    default -> past;
                };
        return "select "
                + String.join(
                        ", ",
                        id(kind, 0) + " + N * " + KINDS.size(),
                        "'" + channel.key() + "'",
                        name,
                        name,
                        name,
                        kind.oneLane ? "'" + kind.lane() + "'" : "concat(" + name + ", '" + PADDING + "')",
                        "'" + kind.state + "'",
                        kind.reason,
                        nextAttempt,
                        kind == Kind.DONE ? past : never,
                        "'" + EVENT + "', repeat('0', 64), '{}', '{}'",
                        past,
                        past,
                        "concat(" + (kind.oneLane ? "'" + firstInstance() + "'" : name) + ", '/" + EVENT + "')",
                        "case when N " + (kind == Kind.BUSY ? ">" : "<") + " 0 then " + (id(kind, 0) - KINDS.size())
                                + " + N * " + KINDS.size() + " end")
                + " from NUMBERS";
    }

    /** Returns the id of the instance for which all rows are meant that share a lane. */
    String firstInstance() {
        return name(Kind.DUE, 0);
    }

    private String prefix(Kind kind) {
        return channel.key() + "-" + kind + "-";
    }

    private long id(Kind kind, int number) {
        return firstId + (long) number * KINDS.size() + KINDS.indexOf(kind);
    }

    private IntStream newest() {
        return IntStream.range(size - PathStatements.BATCH, size);
    }

    /** Returns the id of the newest inbox row of the given kind. */
    long id(Kind kind) {
        return id(kind, size - 1);
    }

    /** Returns the lane of the newest inbox row of the given kind. */
    Lane lane(Kind kind) {
        return new Lane(channel, kind.oneLane ? kind.lane() : name(kind, size - 1) + PADDING);
    }

    /** Returns the ids of the newest inbox rows of the given kind, as many as fill one batch. */
    List<Long> ids(Kind kind) {
        return newest().mapToObj(n -> id(kind, n)).toList();
    }

    /** Returns the generated message names of the rows that {@code ids(kind)} selects. */
    List<String> names(Kind kind) {
        return newest().mapToObj(n -> name(kind, n)).toList();
    }

    /** Returns the order keys of the newest {@code DONE} rows, as many as fill one batch. */
    List<String> orderKeys() {
        return names(Kind.DONE).stream().map(name -> name + PADDING).toList();
    }

    private String name(Kind kind, int number) {
        return prefix(kind) + (FIRST_NUMBER + number);
    }

    /** Returns one batch of the newest {@code DONE} rows, in the form that retention's SQL statements take. */
    List<CleanupMapper.Finished> finished() {
        return newest().mapToObj(
                        n -> new CleanupMapper.Finished(id(Kind.DONE, n), name(Kind.DONE, n), name(Kind.DONE, n)))
                .toList();
    }
}

package io.github.flowablepubsub.store;

import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Fills the tables by SQL as those of a large application. Each instance waits for a BPMN message or for an event. The
 * application has no cases, so the columns for them are null in all rows.
 */
final class GrownTables {

    static final String PROCESS = "order";
    static final String MESSAGE = "Paid";
    static final String EVENT = "shipped";
    static final String VARIABLE = "orderId";
    static final String CHANNEL = "payments";

    static final int INSTANCES = 10_000;

    private static final List<String> VARIABLES = List.of(VARIABLE, "customer", "amount");
    static final List<String> TENANTS = List.of("", "north", "south");

    static final List<String> TABLES = List.of(
            "ACT_RE_PROCDEF",
            "ACT_RU_EXECUTION",
            "ACT_RU_VARIABLE",
            "ACT_RU_EVENT_SUBSCR",
            "FLW_PUBSUB_INBOX",
            "FLW_PUBSUB_MATCH_KEY");

    /** Gives all generated ids the same length, so that they sort by their numbers. */
    private static final int FIRST_NUMBER = 100_000;

    private GrownTables() {}

    /** Fills the tables. Instances whose number is a multiple of {@code eventWaitEvery} wait for {@link #EVENT}. */
    static void fill(Database database, int eventWaitEvery) {
        database.update("create table NUMBERS (N integer)");
        database.update("insert into NUMBERS values "
                + IntStream.range(0, INSTANCES)
                        .mapToObj(n -> "(" + (FIRST_NUMBER + n) + ")")
                        .collect(Collectors.joining(",")));
        fillEngine(database, eventWaitEvery);
        fillInbox(database);
    }

    private static void fillEngine(Database database, int eventWaitEvery) {
        database.update(
                "insert into ACT_RE_PROCDEF (ID_, KEY_, VERSION_, SUSPENSION_STATE_) values ('%1$s', '%1$s', 1, 1)"
                        .formatted(PROCESS));
        database.update(
                """
                insert into ACT_RU_EXECUTION (ID_, PROC_INST_ID_, ROOT_PROC_INST_ID_, PROC_DEF_ID_, ACT_ID_, BUSINESS_KEY_, SUSPENSION_STATE_)
                select concat('i', N), concat('i', N), concat('i', N), '%s', 'wait', concat('i', N), 1 from NUMBERS
                """
                        .formatted(PROCESS));
        for (String name : VARIABLES) {
            database.update(
                    """
                    insert into ACT_RU_VARIABLE (ID_, EXECUTION_ID_, PROC_INST_ID_, TYPE_, NAME_, TEXT_)
                    select concat(N, '%1$s'), concat('i', N), concat('i', N), 'string', '%1$s', concat('%1$s', N) from NUMBERS
                    """
                            .formatted(name));
        }
        String subscribe =
                """
                insert into ACT_RU_EVENT_SUBSCR (ID_, EXECUTION_ID_, PROC_INST_ID_, ACTIVITY_ID_, CREATED_, %s)
                select concat('s', N), concat('i', N), concat('i', N), 'wait', current_timestamp, %s
                from NUMBERS where mod(N, %d) %s 0
                """;
        database.update(
                subscribe.formatted("EVENT_TYPE_, EVENT_NAME_", "'message', '" + MESSAGE + "'", eventWaitEvery, ">"));
        database.update(subscribe.formatted(
                "EVENT_TYPE_, SCOPE_TYPE_, CONFIGURATION_",
                "'" + EVENT + "', 'bpmn', concat('c', N)",
                eventWaitEvery,
                "="));
    }

    /** Inserts delivered messages for each tenant, and the match key of one early BPMN message. */
    private static void fillInbox(Database database) {
        for (String tenant : TENANTS) {
            database.update(
                    """
                    insert into FLW_PUBSUB_INBOX (CHANNEL_KEY_, CHANNEL_TENANT_ID_, MESSAGE_ID_, ORDER_KEY_, STATE_,
                        BODY_HASH_, ATTRIBUTES_, PUBLISHED_AT_, RECEIVED_AT_)
                    select '%s', '%s', concat('m', N), concat('k', N), 'DONE', '', '{}', current_timestamp, current_timestamp
                    from NUMBERS where mod(N, 4) = 0
                    """
                            .formatted(CHANNEL, tenant));
        }
        database.update("insert into FLW_PUBSUB_MATCH_KEY (INBOX_ID_, EVENT_KEY_, CONFIGURATION_)"
                + " select min(ID_), '" + MESSAGE + "', 'early' from FLW_PUBSUB_INBOX");
    }

    /** Updates the planner's statistics, as the database eventually does on its own. */
    static void analyze(Database database) {
        String analyze = database.kind() == TestDatabase.MARIADB ? "analyze table " : "analyze ";
        database.run(analyze + String.join(", ", TABLES), statement -> statement.execute());
    }

    /** Returns the id of an instance, which is also its business key. */
    static String instance(int number) {
        return "i" + (FIRST_NUMBER + number);
    }

    static String subscription(int number) {
        return "s" + (FIRST_NUMBER + number);
    }

    /** Returns the correlation hash that the instance has if it waits for {@link #EVENT}. */
    static String hash(int number) {
        return "c" + (FIRST_NUMBER + number);
    }

    /** Returns the instance's value of {@link #VARIABLE}. */
    static String orderId(int number) {
        return VARIABLE + (FIRST_NUMBER + number);
    }
}

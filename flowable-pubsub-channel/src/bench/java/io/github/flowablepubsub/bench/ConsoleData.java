package io.github.flowablepubsub.bench;

import java.sql.SQLException;

/**
 * Fills a database for {@link ConsoleBench} by SQL. Half of the instances are overdue. The unfinished messages are
 * older than all finished ones, and the newest audit entries belong to one large bulk operation.
 */
final class ConsoleData {

    /** A mistyped correlation key, for a waiting message that is meant for the order A-4711. */
    static final String TYPO = "A-47l1";

    /**
     * The number of an order whose message awaits delivery, and whose instance has no variable with the correlation
     * key.
     */
    static final int QUEUED_ORDER = 4712;

    /** The SQL expression for the id of instance number {@code g}. Like the engine's ids, these are unordered UUIDs. */
    private static final String INSTANCE = "md5('i' || g)::uuid::text";

    private static final String TOKEN = "md5('e' || g)::uuid::text";

    private static final String ACTIVITY = "case when mod(g, 10) = 0 then 'rechnung' else 'warten' end";

    private static final String EXECUTIONS =
            """
            insert into ACT_RU_EXECUTION (ID_, REV_, PROC_INST_ID_, PARENT_ID_, BUSINESS_KEY_, PROC_DEF_ID_, START_TIME_, ROOT_PROC_INST_ID_, ACT_ID_, SUSPENSION_STATE_, IS_ACTIVE_)
            select md5(kind || g)::uuid::text, 1, %1$s, case kind when 'e' then %1$s end, case kind when 'i' then 'Order ' || g end, d.ID_, now(), %1$s,
              case kind when 'e' then %2$s end, 1, true
            from ACT_RE_PROCDEF d, unnest(array['i', 'e']) kind,
            """
                    .formatted(INSTANCE, ACTIVITY);
    private static final String SUBSCRIPTIONS =
            """
            insert into ACT_RU_EVENT_SUBSCR (ID_, REV_, EVENT_TYPE_, EXECUTION_ID_, PROC_INST_ID_, ACTIVITY_ID_, CONFIGURATION_, CREATED_, PROC_DEF_ID_, SCOPE_TYPE_)
            select gen_random_uuid(), 1, 'auftragAbgeschlossen', %s, %s, %s,
              ltrim(md5('auftragId=A-' || g || ';'), '0'), now() - random() * interval '60 days', d.ID_, 'bpmn'
            from ACT_RE_PROCDEF d,
            """
                    .formatted(TOKEN, INSTANCE, ACTIVITY);
    private static final String VARIABLES =
            """
            insert into ACT_RU_VARIABLE (ID_, REV_, TYPE_, NAME_, EXECUTION_ID_, PROC_INST_ID_, TEXT_)
            select 'v' || g, 1, 'string', 'auftragId', %1$s, %1$s, 'A-' || g from
            """
                    .formatted(INSTANCE);

    /** Inserts for each instance an earlier wait that a timer has interrupted. */
    private static final String INTERRUPTED_WAITS =
            """
            insert into ACT_RU_ACTINST (ID_, PROC_DEF_ID_, PROC_INST_ID_, EXECUTION_ID_, ACT_ID_, ACT_TYPE_, START_TIME_, END_TIME_, DELETE_REASON_)
            select 'a' || g, d.ID_, %s, %s, 'warten', 'intermediateCatchEvent', now(), now(), 'event based gateway cancel'
            from ACT_RE_PROCDEF d,
            """
                    .formatted(INSTANCE, TOKEN);

    /** Inserts what the engine records on the way to a wait: the start event, a sequence flow, and the open wait. */
    private static final String ACTIVITY_INSTANCES =
            """
            insert into ACT_RU_ACTINST (ID_, PROC_DEF_ID_, PROC_INST_ID_, EXECUTION_ID_, ACT_ID_, ACT_TYPE_, START_TIME_, END_TIME_)
            select gen_random_uuid(), d.ID_, %s, %s, case kind when 'wait' then %s else kind end, kind,
              now() - random() * interval '60 days', case when kind != 'wait' then now() end
            from ACT_RE_PROCDEF d, unnest(array['start', 'flow', 'wait']) kind,
            """
                    .formatted(INSTANCE, TOKEN, ACTIVITY);

    private static final String HISTORIC_VARIABLES =
            """
            insert into ACT_HI_VARINST (ID_, VAR_TYPE_, NAME_, EXECUTION_ID_, PROC_INST_ID_, TEXT_)
            select ID_, TYPE_, NAME_, EXECUTION_ID_, PROC_INST_ID_, TEXT_ from ACT_RU_VARIABLE
            """;
    private static final String QUEUED =
            """
            insert into FLW_PUBSUB_INBOX (CHANNEL_KEY_, MESSAGE_ID_, BODY_HASH_, EVENT_KEY_, CORRELATION_KEY_, ORDER_KEY_, STATE_, ATTRIBUTES_, PUBLISHED_AT_, RECEIVED_AT_, NEXT_ATTEMPT_)
            select 'rueckmeldungen', 'queued', '', 'auftragAbgeschlossen', 'A-' || g, 'A-' || g, 'OPEN', '{}', now(), now(), now() from
            """;
    private static final String UNFINISHED =
            """
            insert into FLW_PUBSUB_INBOX (CHANNEL_KEY_, MESSAGE_ID_, BODY_HASH_, EVENT_KEY_, CORRELATION_KEY_, ORDER_KEY_, STATE_, REASON_, ATTRIBUTES_, PUBLISHED_AT_, RECEIVED_AT_, EXPIRES_AT_)
            select 'rueckmeldungen', 'u' || g, '', 'auftragAbgeschlossen', case g when 1 then '%s' else 'U-' || g end, 'U-' || g,
              case mod(g, 2) when 0 then 'PARKED' else 'WAITING' end, 'NO_MATCH', '{}', now(), now() - interval '2 days', now() + interval '5 days' from
            """
                    .formatted(TYPO);
    private static final String FAILING =
            """
            insert into FLW_PUBSUB_INBOX (CHANNEL_KEY_, MESSAGE_ID_, BODY_HASH_, EVENT_KEY_, CORRELATION_KEY_, ORDER_KEY_, STATE_, REASON_, ATTRIBUTES_, PUBLISHED_AT_, RECEIVED_AT_, NEXT_ATTEMPT_, LAST_ERROR_)
            select 'rueckmeldungen', 'f' || g, '', 'auftragAbgeschlossen', 'F-' || g, 'F-' || g, 'OPEN', 'PROCESS_FAILED', '{}', now(), now(), now() + interval '1 hour',
              'org.flowable.common.engine.api.FlowableException, caused by java.net.ConnectException at activity rechnung ‖ Step failed; The bank refused F-' || g from
            """;
    private static final String FINISHED =
            """
            insert into FLW_PUBSUB_INBOX (CHANNEL_KEY_, MESSAGE_ID_, BODY_HASH_, EVENT_KEY_, CORRELATION_KEY_, ORDER_KEY_, STATE_, ATTRIBUTES_, PUBLISHED_AT_, RECEIVED_AT_, FINISHED_AT_, INSTANCE_ID_)
            select 'rueckmeldungen', 'm' || g, '', 'auftragAbgeschlossen', 'A-' || g, 'A-' || g, 'DONE', '{}', now(), now(), now(), %s from
            """
                    .formatted(INSTANCE);
    private static final String AUDIT =
            """
            insert into FLW_PUBSUB_AUDIT (ID_, ACTOR_, ACTION_, DETAIL_, CHANNEL_KEY_, MESSAGE_ID_, CORRELATION_KEY_)
            select g, 'erika', 'RETRY', case when g < 1000 then '' when g = 1000 then 'new bulk operation, ' else 'bulk operation 1000, ' end || 'was PARKED NO_MATCH',
              'rueckmeldungen', 'x' || g, 'X-' || g from
            """;

    /**
     * Inserts stack traces of about 10 kB. There are ten different root causes, and each trace includes its order's id.
     */
    private static final String STACK_TRACES =
            """
            insert into ACT_GE_BYTEARRAY (ID_, REV_, NAME_, BYTES_)
            select 's' || g, 1, 'stacktrace', convert_to(E'org.flowable.common.engine.api.FlowableException: Step failed\\n'
              || repeat(E'\\tat org.flowable.common.engine.impl.interceptor.CommandContextInterceptor.execute(Interceptor.java:105)\\n', 100)
              || 'Caused by: java.net.ConnectException: Bank ' || chr(65 + mod(g, 10)::int) || ' refused A-' || g || E'\\n\\t... 90 more\\n', 'UTF8') from
            """;

    private static final String FAILED_JOBS =
            """
            insert into ACT_RU_DEADLETTER_JOB (ID_, REV_, TYPE_, HANDLER_TYPE_, EXECUTION_ID_, PROCESS_INSTANCE_ID_, PROC_DEF_ID_, ELEMENT_ID_, EXCEPTION_STACK_ID_, EXCEPTION_MSG_, CREATE_TIME_)
            select gen_random_uuid(), 1, 'message', 'async-continuation', %s, %s, d.ID_, 'rechnung', 's' || g, 'Step failed', now()
            from ACT_RE_PROCDEF d,
            """
                    .formatted(TOKEN, INSTANCE);

    private static final String FUTURE_TIMERS =
            """
            insert into ACT_RU_TIMER_JOB (ID_, REV_, TYPE_, HANDLER_TYPE_, EXECUTION_ID_, PROCESS_INSTANCE_ID_, PROC_DEF_ID_, ELEMENT_ID_, CREATE_TIME_, DUEDATE_)
            select gen_random_uuid(), 1, 'timer', 'trigger-timer', %s, %s, d.ID_, 'reminder', now(), now() + (1 + random()) * interval '15 days'
            from ACT_RE_PROCDEF d,
            """
                    .formatted(TOKEN, INSTANCE);

    private static final String LATE_JOBS =
            """
            insert into ACT_RU_JOB (ID_, REV_, TYPE_, HANDLER_TYPE_, EXECUTION_ID_, PROCESS_INSTANCE_ID_, PROC_DEF_ID_, ELEMENT_ID_, EXCLUSIVE_, CREATE_TIME_)
            select gen_random_uuid(), 1, 'message', 'async-continuation', %s, %s, d.ID_, 'rechnung', true, now() - (1 + random()) * interval '1 day'
            from ACT_RE_PROCDEF d,
            """
                    .formatted(TOKEN, INSTANCE);

    private static final String TOKENS_AT_JOIN =
            """
            insert into ACT_RU_EXECUTION (ID_, REV_, PROC_INST_ID_, PARENT_ID_, PROC_DEF_ID_, ACT_ID_, IS_ACTIVE_, SUSPENSION_STATE_)
            select gen_random_uuid(), 1, %1$s, %1$s, (select ID_ from ACT_RE_PROCDEF where KEY_ = 'joining'), 'join', false, 1 from
            """
                    .formatted(INSTANCE);

    private ConsoleData() {}

    /**
     * Adds one unmatched message for every ten instances, one failing message and one failed job for every twenty, and
     * one audit entry for every two. Each instance has a future timer, and every twentieth a late job.
     */
    static void fill(Db db, int instances, int finished) throws SQLException {
        String series = db.series(1, instances);
        db.sql(
                "set session_replication_role = replica",
                EXECUTIONS + series,
                SUBSCRIPTIONS + series,
                VARIABLES + series + " where g != " + QUEUED_ORDER,
                HISTORIC_VARIABLES,
                INTERRUPTED_WAITS + series,
                QUEUED + db.series(QUEUED_ORDER, QUEUED_ORDER),
                UNFINISHED + db.series(1, instances / 10),
                FAILING + db.series(1, instances / 20),
                FINISHED + db.series(1, finished),
                AUDIT + db.series(1, Math.max(1000, instances / 2)),
                STACK_TRACES + db.series(1, instances / 20),
                FAILED_JOBS + db.series(1, instances / 20),
                FUTURE_TIMERS + series,
                LATE_JOBS + series + " where mod(g, 20) = 0",
                "vacuum analyze");
    }

    /** Gives each instance a second token, which waits at a parallel join. Strands the first hundred instances there. */
    static void addJoins(Node node, Db db) throws SQLException {
        String model = Models.PROCESS.replace(
                "<process id=\"auftrag\">", "<process id='joining'><parallelGateway id='join'/>");
        node.engine
                .getRepositoryService()
                .createDeployment()
                .addString("joining.bpmn20.xml", model)
                .deploy();
        int instances = (int) db.number("select count(*) from ACT_RU_EXECUTION where PARENT_ID_ is null");
        db.sql(
                "set session_replication_role = replica",
                TOKENS_AT_JOIN + db.series(1, instances),
                "delete from ACT_RU_EXECUTION where ID_ in (select " + TOKEN + " from " + db.series(1, 100) + ")",
                "vacuum analyze ACT_RU_EXECUTION");
    }

    /** Adds only the waiting instances, with or without event subscriptions. */
    static void fillWaits(Db db, int instances, boolean subscribed) throws SQLException {
        String series = db.series(1, instances);
        db.sql(
                "set session_replication_role = replica",
                EXECUTIONS + series,
                ACTIVITY_INSTANCES + series + " order by g",
                SUBSCRIPTIONS + series + " where " + subscribed,
                VARIABLES + series,
                "vacuum analyze");
    }

    static String instanceId(Db db, int number) throws SQLException {
        return db.text("select " + INSTANCE + " from " + db.series(number, number));
    }
}

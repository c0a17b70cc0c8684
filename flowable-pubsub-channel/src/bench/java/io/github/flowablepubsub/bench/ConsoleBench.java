package io.github.flowablepubsub.bench;

import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.Timeline;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/** The console's queries on a large database. Instances and rows are inserted by SQL; half of the instances are overdue. */
final class ConsoleBench {
    private static final String EXECUTIONS =
            """
        insert into ACT_RU_EXECUTION (ID_, REV_, PROC_INST_ID_, PARENT_ID_, BUSINESS_KEY_, PROC_DEF_ID_, START_TIME_)
        select kind || g, 1, 'i' || g, case kind when 'e' then 'i' || g end, case kind when 'i' then 'Order ' || g end, d.ID_, now()
        from ACT_RE_PROCDEF d, unnest(array['i', 'e']) kind,
        """;
    private static final String SUBSCRIPTIONS =
            """
        insert into ACT_RU_EVENT_SUBSCR (ID_, REV_, EVENT_TYPE_, EXECUTION_ID_, PROC_INST_ID_, ACTIVITY_ID_, CONFIGURATION_, CREATED_, PROC_DEF_ID_, SCOPE_TYPE_)
        select gen_random_uuid(), 1, 'auftragAbgeschlossen', 'e' || g, 'i' || g, 'warten', ltrim(md5('auftragId=A-' || g || ';'), '0'),
          now() - random() * interval '60 days', d.ID_, 'bpmn'
        from ACT_RE_PROCDEF d,
        """;
    private static final String VARIABLES =
            """
        insert into ACT_RU_VARIABLE (ID_, REV_, TYPE_, NAME_, EXECUTION_ID_, PROC_INST_ID_, TEXT_)
        select 'v' || g, 1, 'string', 'auftragId', 'i' || g, 'i' || g, 'A-' || g from
        """;
    private static final String FINISHED =
            """
        insert into FLW_PUBSUB_INBOX (CHANNEL_KEY_, MESSAGE_ID_, BODY_HASH_, CORRELATION_KEY_, ORDER_KEY_, STATE_, ATTRIBUTES_, PUBLISHED_AT_, RECEIVED_AT_, FINISHED_AT_, INSTANCE_ID_)
        select 'rueckmeldungen', 'm' || g, '', 'A-' || g, 'A-' || g, 'DONE', '{}', now(), now(), now(), 'i' || g from
        """;

    private ConsoleBench() {}

    static Report run(Postgres server) throws Exception {
        int instances = Settings.number("instances", 200_000);
        int rows = Settings.number("rows", 2_000_000);
        Db db = server.create();
        PubSubEngineConfigurator plugin = new PubSubEngineConfigurator(Node.settings("127.0.0.1:1")
                .setSubscriberEnabled(false)
                .setChannelDefaults(Map.of("policy.expectWithin", "P30D")));
        try (Node node = Node.start(db.pool(10), plugin)) {
            node.deploy(Models.CHANNEL);
            plugin.runtime().start(); // reads the channels
            plugin.runtime().stop();
            String series = db.series(1, instances);
            db.sql(
                    "set session_replication_role = replica",
                    EXECUTIONS + series,
                    SUBSCRIPTIONS + series,
                    VARIABLES + series,
                    FINISHED + db.series(1, rows),
                    "vacuum analyze");

            PubSubInboxService inbox = plugin.runtime().inbox();
            Report report = new Report(
                    instances + " waiting instances, " + rows + " finished rows; median once warm",
                    "request",
                    "found",
                    "ms");
            measure(report, "overview, its queries one after the other", () -> {
                inbox.groups();
                inbox.sends(10);
                inbox.lastDay();
                inbox.findNewest(InboxFilter.UNFINISHED, Long.MAX_VALUE, 50);
                return inbox.overdue(10).total();
            });
            measure(report, "overview: overdue", () -> inbox.overdue(10).total());
            measure(report, "overview: groups", () -> inbox.groups().groups().size());
            measure(report, "overview: chart", () -> inbox.lastDay().size());
            measure(report, "overview: list", () -> inbox.findNewest(InboxFilter.UNFINISHED, Long.MAX_VALUE, 50)
                    .messages()
                    .size());
            measure(report, "longest-waiting", () -> inbox.waiting(100).total());
            for (String text : List.of("A-4711", "A-", "Order 4711", "m4711", "i4711", "unknown")) {
                measure(report, "search " + text, () -> {
                    Timeline found = inbox.search(text);
                    return (long) found.entries().size()
                            + found.waiting().size()
                            + found.suggestions().size();
                });
            }
            return report;
        }
    }

    /** Long enough for PostgreSQL to switch to generic plans. */
    private static void measure(Report report, String name, LongSupplier request) {
        long[] nanos = new long[15];
        long found = 0;
        for (int i = 0; i < nanos.length; i++) {
            long begin = System.nanoTime();
            found = request.getAsLong();
            nanos[i] = System.nanoTime() - begin;
        }
        long[] warm = Arrays.stream(nanos).skip(10).sorted().toArray();
        report.row(name, found, warm[warm.length / 2] / 1_000_000);
    }
}

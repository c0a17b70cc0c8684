package io.github.flowablepubsub.bench;

import com.google.common.collect.Lists;
import io.github.flowablepubsub.testdb.OnMySql;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Compares the throughput in a database that has grown for years with that in a fresh one, from publishing a message to
 * committing its delivery. Measures that ratio for the plugin, and for a plain subscriber that calls Flowable.
 */
final class GrownBench {

    private static final double TARGET = 0.9;

    private static final int MESSAGES = Settings.number("messages", 250);
    private static final int ROUNDS = Settings.number("rounds", 12);
    private static final int WARM_UP = Settings.number("warmUp", 1000);
    private static final int WAITS = Settings.number("waits", 50_000);

    /** Long enough for each check that runs twice a minute. */
    private static final int IDLE_SECONDS = Settings.number("idle", 30);

    private static final List<GrownApp> APPS = List.of(new GrownApp(0, 300, WAITS), new GrownApp(50, 20, WAITS));

    private GrownBench() {}

    static Report run(Postgres postgres) throws Exception {
        Report report = new Report(
                "a grown database beside a fresh one, with " + WAITS + " unrelated waits",
                "database",
                "grown to",
                "side",
                "fresh, messages/s",
                "grown, messages/s",
                "ratio",
                "rounds",
                "target: at least " + TARGET);
        for (String database : Settings.names("databases", List.of("mysql", "postgres"))) {
            for (GrownApp app : APPS) {
                try (Installation fresh = new Installation(app.fresh(), create(database, postgres));
                        Installation grown = new Installation(app, create(database, postgres))) {
                    compare(report, fresh, grown);
                }
            }
        }
        return report.note("Rates are medians, and the ratio is the median of the rounds' ratios.")
                .note("Each order has moved exactly once, on every side.");
    }

    private static Db create(String database, Postgres postgres) throws SQLException {
        return switch (database) {
            case "postgres" -> postgres.create();
            case "mysql" -> createOnMySql();
            default -> throw new IllegalArgumentException("-Dbench.databases: allowed are mysql and postgres");
        };
    }

    /** Creates a database on the tests' MySQL server, and gives that server as much memory and log as PostgreSQL has. */
    private static Db createOnMySql() throws SQLException {
        Db db = new Db(OnMySql.create().url() + "&user=engine", null);
        db.sql("set global innodb_redo_log_capacity = 4 << 30");
        if (db.number("select @@innodb_buffer_pool_size") < 1 << 30) {
            db.sql("set global innodb_buffer_pool_size = 1 << 30");
        }
        return db;
    }

    private static void compare(Report report, Installation fresh, Installation grown) throws Exception {
        List<List<Contender>> pairs = List.of(List.of(fresh.ours, grown.ours), List.of(fresh.stock, grown.stock));
        for (int round = -Math.max(1, WARM_UP / MESSAGES); round < ROUNDS; round++) {
            for (List<Contender> pair : pairs) {
                pair.forEach(Contender::startOrders);
                // The statistics are taken while orders wait, and left to the database after the warm-up.
                if (round < 0 && pair.contains(fresh.ours)) {
                    fresh.db.analyze();
                    grown.db.analyze();
                }
                for (Contender side : round % 2 == 0 ? pair : Lists.reverse(pair)) {
                    side.deliver(round >= 0);
                }
            }
        }
        fresh.requireEachOrderMoved();
        grown.requireEachOrderMoved();
        addRow(report, grown, fresh.ours, grown.ours);
        addRow(report, grown, fresh.stock, grown.stock);
        noteIdleCost(report, fresh, grown);
    }

    private static void addRow(Report report, Installation installation, Contender fresh, Contender grown)
            throws SQLException {
        List<Double> ratios = IntStream.range(0, ROUNDS)
                .mapToObj(round -> grown.rates.get(round) / fresh.rates.get(round))
                .toList();
        double ratio = Stats.median(ratios);
        report.row(
                installation.db.product(),
                installation.app.name(),
                grown.name,
                Stats.text("%.0f", Stats.median(fresh.rates)),
                Stats.text("%.0f", Stats.median(grown.rates)),
                Stats.text("%.2f", ratio),
                Stats.rounds(ratios, "%.2f"),
                grown == installation.ours ? Report.verdict(ratio >= TARGET) : "");
    }

    /** Measures the periodic tasks apart. They run during the turns of all sides, so the ratios don't show their cost. */
    private static void noteIdleCost(Report report, Installation fresh, Installation grown) throws Exception {
        List<Counting> nodes = List.of(fresh.ours.scenario.counting, grown.ours.scenario.counting);
        nodes.forEach(counting -> counting.on(true));
        Thread.sleep(IDLE_SECONDS * 1000L);
        nodes.forEach(counting -> counting.on(false));
        report.note(Stats.text(
                "%s, %s: in %d idle seconds, the plugin's SQL statements took %.2f s, and %.2f s in the fresh database.",
                grown.db.product(),
                grown.app.name(),
                IDLE_SECONDS,
                nodes.get(1).seconds(),
                nodes.get(0).seconds()));
    }

    /** One side of the comparison: a node with its own Pub/Sub server. */
    private static final class Contender {
        final String name;
        final Scenario scenario;
        final List<Double> rates = new ArrayList<>();
        private final GrownApp app;
        private final Node node;
        private List<String> waiting = List.of();
        private int started;

        Contender(String name, GrownApp app, Scenario scenario, Node node) {
            this.name = name;
            this.app = app;
            this.scenario = scenario;
            this.node = node;
        }

        void startOrders() {
            waiting = IntStream.range(started, started + MESSAGES)
                    .mapToObj(i -> name + i)
                    .toList();
            started += MESSAGES;
            waiting.parallelStream().forEach(order -> app.start(node, "auftrag", order));
        }

        void deliver(boolean measured) throws InterruptedException {
            double rate = scenario.rate(waiting);
            if (measured) {
                rates.add(rate);
            }
        }
    }

    /** An application's database, shared by a node with the plugin and a node without it. */
    private static final class Installation implements AutoCloseable {
        final GrownApp app;
        final Db db;
        final Contender ours;
        final Contender stock;
        private final Stock flowable;
        private final Client subscriber;

        Installation(GrownApp app, Db db) throws IOException, SQLException {
            this.app = app;
            this.db = db;
            app.install(db);

            Scenario channel = new Scenario(db);
            app.topics().stream().filter(topic -> !topic.equals(Models.CHANNEL)).forEach(channel::subscribe);
            Node node = channel.addNode(EndToEndBench.POOL, settings -> settings, Stock.idleAdapters(), deployed -> {});
            ours = new Contender("our channel", app, channel, node);

            Scenario plain = new Scenario(db);
            flowable = new Stock(plain.counting.wrap(db.pool(EndToEndBench.POOL)), deployed -> {});
            plain.addStep(flowable.node);
            subscriber = EndToEndBench.subscribe(plain, flowable);
            stock = new Contender("eventReceived, then ack", app, plain, flowable.node);
        }

        /** Throws unless each order has one task. Flowable silently drops an event without a receiver. */
        void requireEachOrderMoved() throws SQLException {
            long orders = (long) ours.started + stock.started;
            long moved = db.number("select count(*) from (select PROC_INST_ID_ from ACT_RU_TASK"
                    + " group by PROC_INST_ID_ having count(*) = 1) moved");
            if (moved != orders) {
                throw new IllegalStateException(moved + " of " + orders + " orders have moved exactly once");
            }
        }

        @Override
        public void close() throws IOException {
            subscriber.close();
            flowable.close();
            stock.scenario.close();
            ours.scenario.close();
        }
    }
}

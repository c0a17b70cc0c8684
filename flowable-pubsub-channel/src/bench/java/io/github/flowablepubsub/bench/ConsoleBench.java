package io.github.flowablepubsub.bench;

import ch.qos.logback.classic.Level;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.events.EventPublisher;
import io.github.flowablepubsub.events.Measures;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.operations.CheckStatus.Kind;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.operations.Waits;
import io.github.flowablepubsub.operations.monitoring.InstanceMonitor;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * How long an operator waits for each of the console's views on a large database, without HTTP and rendering. A view's
 * requests run as the browser sends them: concurrently, unless a request needs another's response.
 */
final class ConsoleBench {
    private static final int PAGE = 50;

    /** A browser opens this many connections to one host. */
    private static final int CONNECTIONS = 6;

    /** PostgreSQL switches to generic plans after ten runs. */
    private static final int WARM_UP = 10;

    private static final int RUNS = 5;

    private final PubSubInboxService inbox;
    private final Db db;
    private final Report report;
    private final ExecutorService connections = Executors.newFixedThreadPool(CONNECTIONS);

    ConsoleBench(PubSubInboxService inbox, Db db, String title) {
        this.inbox = inbox;
        this.db = db;
        this.report = new Report(title, "view", "found", "first ms", "warm ms")
                .note("first: the node's first request for this view. The overview is its first request of all.")
                .note("warm: the median of " + RUNS + " after " + WARM_UP + " more.");
    }

    static Report run(Postgres server) throws Exception {
        int instances = Settings.number("instances", 200_000);
        int rows = Settings.number("rows", 2_000_000);
        Db db = server.create();
        Report views;
        try (Node node = start(db, "")) {
            ConsoleData.fill(db, instances, rows);
            String title = instances + " waiting instances, " + rows + " finished rows";
            views = new ConsoleBench(node.plugin.runtime().inbox(), db, title).measureViews(node);
        }
        return views.and(AwaitedAtBench.run(server, instances));
    }

    /** Starts a node whose channel has these further options, each of which begins with a comma. */
    static Node start(Db db, String options) {
        PubSubEngineConfigurator plugin = new PubSubEngineConfigurator(Node.settings("127.0.0.1:1")
                .setSubscriberEnabled(false)
                .setChannelDefaults(Map.of("policy.expectWithin", "P30D")));
        Node node = Node.start(db.pool(10), plugin).deploy();
        node.events()
                .createDeployment()
                .addChannelDefinition("c.channel", Models.channel(Models.CHANNEL, Models.CHANNEL + "-sub", options))
                .deploy();
        plugin.runtime().start(); // loads the channel definitions
        plugin.runtime().stop();
        return node;
    }

    Report measureViews(Node node) throws SQLException {
        try {
            measureOverview();
            measureWaits();
            measureMessages();
            measureAuditTrail();
            measureOrders();
            measurePeriodicCheck(node);
            return report;
        } finally {
            connections.shutdown();
        }
    }

    private void measureOverview() {
        measure("overview", () -> {
            long found = sideBySide(
                    () -> inbox.groups().groups().size(),
                    () -> inbox.failedMessages().groups().size(),
                    () -> inbox.failedJobs(20).counts().total(),
                    () -> inbox.lateJobs(20).groupCount(),
                    () -> inbox.sends(50).unsent().size(),
                    () -> inbox.overdue(200).instanceCount(),
                    () -> inbox.suspended(10).count());
            inbox.lastDay();
            return found;
        });
        InboxFilter open =
                InboxFilter.UNFINISHED.withStates(List.of(MessageState.OPEN)).withChannel(Models.CHANNEL);
        measure(
                "messages of a backlog",
                () -> inbox.findNewest(open, Long.MAX_VALUE, 10).messages().size());
        String group = inbox.failedJobs(1).groups().get(0).id();
        measure(
                "jobs of a group",
                () -> inbox.failedJobsOf(group, PAGE).retryable().size());
    }

    private void measurePeriodicCheck(Node node) throws SQLException {
        EventPublisher events = new EventPublisher(List.of(), Measures.NONE);
        InstanceMonitor monitor = new InstanceMonitor(node.transactions(), node.channels(), events, List::of, Set::of);
        Bench.quiet("io.github.flowablepubsub.operations.monitoring", Level.ERROR);
        measure("periodic check", () -> {
            EnumSet.complementOf(EnumSet.of(Kind.STRANDED_INSTANCES)).forEach(check -> runCheck(monitor, check));
            return monitor.status().jobBacklog().late();
        });
        LongSupplier stranded = () -> {
            runCheck(monitor, Kind.STRANDED_INSTANCES);
            return monitor.status().withoutToken();
        };
        measure("check for stranded instances", stranded);
        ConsoleData.addJoins(node, db);
        measure("the same check, each instance with a token at a join", stranded);
        events.close();
    }

    private static void runCheck(InstanceMonitor monitor, Kind check) {
        try {
            monitor.run(check);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private void measureAuditTrail() throws SQLException {
        measure("audit trail", () -> inbox.auditOperations(Long.MAX_VALUE, 100).size());
        long bulk = db.number("select min(ID_) from FLW_PUBSUB_AUDIT where DETAIL_ like 'new bulk%'");
        measure("audit trail of a bulk operation", () -> inbox.auditOf(bulk, Long.MAX_VALUE, 100)
                .size());
    }

    private void measureOrders() throws SQLException {
        String instance = ConsoleData.instanceId(db, 4711);
        InboxFilter keyless = new InboxFilter(
                List.of(MessageState.PARKED), Models.CHANNEL, null, null, null, null, null, null, null, null, true);
        measure("order page", () -> {
            inbox.search(instance);
            sideBySide(
                    () -> inbox.similarMessages("A-4711").size(),
                    () -> inbox.count(keyless).size(),
                    () -> inbox.doubleTokens(instance).size());
            inbox.diagram(instance);
            return inbox.progress(instance).isPresent() ? 1 : 0;
        });
        String computed = ConsoleData.instanceId(db, ConsoleData.QUEUED_ORDER);
        long queued = db.number("select ID_ from FLW_PUBSUB_INBOX where MESSAGE_ID_ = 'queued'");
        measure("order page, computed key and queued message", () -> {
            inbox.search(computed);
            sideBySide(
                    () -> inbox.similarMessages("A-" + ConsoleData.QUEUED_ORDER).size(),
                    () -> inbox.count(keyless).size(),
                    () -> inbox.doubleTokens(computed).size(),
                    () -> inbox.groups().groups().size(),
                    () -> inbox.diagnose(queued).isPresent() ? 1 : 0);
            return inbox.progress(computed).isPresent() ? 1 : 0;
        });
        for (String text : List.of("A-4711", "a-4711", "a-", "order 4711", "m4711", instance, "unknown")) {
            measure("search " + text, () -> {
                Timeline found = inbox.search(text);
                return (long) found.entries().size()
                        + found.waiting().size()
                        + found.suggestions().size();
            });
        }
    }

    private void measureWaits() {
        measure("waiting instances", () -> waits(Waits.Filter.ALL, null));
        String second = inbox.waiting(PAGE).next();
        measure("waiting instances, next page", () -> waits(Waits.Filter.ALL, second));
        Waits.Filter filter = new Waits.Filter("auftrag", "warten", Models.EVENT_KEY, Duration.ofDays(7), true);
        measure("waiting instances, filtered", () -> waits(filter, null));
    }

    private long waits(Waits.Filter filter, String after) {
        return inbox.waiting(filter, after, PAGE).instanceCount();
    }

    private void measureMessages() throws SQLException {
        InboxFilter narrow = new InboxFilter(
                List.of(MessageState.PARKED),
                Models.CHANNEL,
                "",
                Reason.NO_MATCH,
                Models.EVENT_KEY,
                null,
                null,
                Duration.ofDays(1),
                null,
                null,
                false);
        measure("messages", () -> messages(InboxFilter.UNFINISHED));
        measure("messages, filtered", () -> messages(narrow));
        measure(
                "messages, confirmation of a bulk operation",
                () -> inbox.select(InboxFilter.UNFINISHED, true).ids().size());
        InboxFilter none = new InboxFilter(
                List.of(MessageState.DONE), null, null, null, "unknown", null, null, null, null, null, false);
        measure(
                "delivered messages, filter without a match",
                () -> inbox.findNewest(none, Long.MAX_VALUE, PAGE).messages().size());
        long typo = db.number("select ID_ from FLW_PUBSUB_INBOX where CORRELATION_KEY_ = '" + ConsoleData.TYPO + "'");
        measure(
                "message with suggestions",
                () -> sideBySide(
                        () -> {
                            inbox.get(typo);
                            inbox.explain(typo);
                            inbox.diagnose(typo);
                            return inbox.similar(typo).size();
                        },
                        () -> inbox.timeline(typo).instances().size()));
    }

    private long messages(InboxFilter filter) {
        return sideBySide(
                () -> inbox.findNewest(filter, Long.MAX_VALUE, PAGE).messages().size(),
                () -> inbox.count(filter).stream()
                        .mapToLong(count -> count.messages())
                        .sum());
    }

    /** Runs the requests concurrently, and returns the largest result. */
    private long sideBySide(LongSupplier... requests) {
        List<CompletableFuture<Long>> sent = Stream.of(requests)
                .map(request -> CompletableFuture.supplyAsync(request::getAsLong, connections))
                .toList();
        return sent.stream().mapToLong(CompletableFuture::join).max().orElseThrow();
    }

    private void measure(String view, LongSupplier requests) {
        long[] millis = new long[1 + WARM_UP + RUNS];
        long found = 0;
        for (int i = 0; i < millis.length; i++) {
            long begin = System.nanoTime();
            found = requests.getAsLong();
            millis[i] = (System.nanoTime() - begin) / 1_000_000;
        }
        long[] warm = Arrays.copyOfRange(millis, 1 + WARM_UP, millis.length);
        Arrays.sort(warm);
        report.row(view, found, millis[0], warm[RUNS / 2]);
    }
}

package io.github.flowablepubsub.store;

import com.google.common.collect.Sets;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.store.ResourceMapper.Row;
import io.github.flowablepubsub.support.LogLimit;
import io.github.flowablepubsub.support.Logs;
import io.github.flowablepubsub.support.Threads;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.flowable.common.engine.api.FlowableException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Keeps a copy of the database away from the original's subscriptions and topics. Each such resource has a row with the
 * database and the project that first used it, and the copy inherits that row. Thread safe.
 */
@Internal
public final class Ownership {

    private static final Logger log = LoggerFactory.getLogger(Ownership.class);

    /** No other name can reach a subscription or topic, and some would not fit into the column. */
    private static final Pattern FULL_NAME = Pattern.compile("projects/[!-~]{1,391}");

    private static final Duration STATEMENT_TIMEOUT = Duration.ofSeconds(5);
    private static final int SECONDS_PER_FULL_CHECK = 60;
    private static final int ATTEMPTS = 3;

    /**
     * The table as this node has last read it.
     *
     * @param rows the resources of the server that this node uses, by name
     */
    private record Reading(
            String database,
            @Nullable Long serverId,
            @Nullable Integer serverVersion,
            List<Row> all,
            Map<String, Row> rows) {

        /**
         * Returns whether the row was written in another database. Two restores into new servers get the same OIDs, so
         * the server counts too, unless another version shows that it may have been upgraded.
         */
        boolean isCopyOf(Row row) {
            return row.database() != null
                    && (!row.database().equals(database)
                            || (Objects.equals(row.serverVersion(), serverVersion)
                                    && !Objects.equals(row.serverId(), serverId)));
        }
    }

    private final @Nullable String project;
    private final @Nullable String emulatorHost;
    private final boolean emulator;
    private final LogLimit<String> failures = LogLimit.perMinute(1);

    private final Set<String> wanted = ConcurrentHashMap.newKeySet();

    /** A running node keeps these, and takes them along if the database is replaced under it. */
    private final Set<String> owned = ConcurrentHashMap.newKeySet();

    private final Set<String> served = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> unrecordedRetention = new ConcurrentHashMap<>();

    private volatile Reading last = new Reading("", null, null, List.of(), Map.of());
    private volatile boolean awaitsFirstReading;
    private volatile @Nullable InboxTransactions transactions;
    private volatile String table = "";

    /** Only the periodic task uses this. */
    private int seconds;

    public Ownership(@Nullable String project, @Nullable String emulatorHost) {
        this.project = project == null ? null : Keys.column(project);
        this.emulatorHost = emulatorHost == null ? null : Keys.column(emulatorHost);
        this.emulator = emulatorHost != null;
    }

    /**
     * Reads the table, and keeps it up to date until the scheduler is shut down. Call this before the engine can send.
     *
     * @param multiSchema whether each tenant has its own schema. The node may then never reach the table, but must send
     * @throws FlowableException if this node uses an emulator, but its database serves Google Cloud
     */
    public void start(
            InboxTransactions transactions,
            String tablePrefix,
            boolean multiSchema,
            ScheduledExecutorService scheduler) {
        this.transactions = transactions;
        this.table = tablePrefix + "FLW_PUBSUB_RESOURCE";
        awaitsFirstReading = !multiSchema;
        tryTo(this::read, Level.DEBUG);
        if (emulator) {
            requireNoRealResource(last);
        }
        tryTo(this::recordIfNew, Level.DEBUG);
        var unused = scheduler.scheduleWithFixedDelay(Threads.surviving(this::eachSecond), 1, 1, TimeUnit.SECONDS);
    }

    private void requireNoRealResource(Reading reading) {
        for (Row row : reading.all()) {
            if (row.served() && !reading.isCopyOf(row)) {
                throw new FlowableException("The app uses local mode or an emulator, but its database has served "
                        + row.name() + " in Google Cloud. Its unsent events would be lost, and its timers would not"
                        + " wait for real messages. Remove flowable.pubsub.embedded.enabled and the emulator's host,"
                        + " or use another database. If this one no longer serves Google Cloud, run: DELETE FROM "
                        + table);
            }
        }
    }

    /** Has a subscription or topic recorded within a second, so that every later copy knows it. Never blocks. */
    public void want(String resource) {
        if (!owned.contains(resource) && FULL_NAME.matcher(resource).matches()) {
            wanted.add(resource);
        }
    }

    /** Returns why this node must not use a resource that it {@linkplain #want wants}; null if it may. Never blocks. */
    public @Nullable String refusal(String resource) {
        if (awaitsFirstReading && wanted.contains(resource)) {
            return "this node can't read " + table
                    + " yet, which tells whether its database is a copy. The log has the cause";
        }
        Reading reading = last;
        Row row = reading.rows().get(resource);
        return row == null || owned.contains(resource) ? null : objection(row, reading);
    }

    /** Like {@link #refusal}, but first records the resource or reads its owner. Throws if the database fails. */
    public @Nullable String claim(String resource) {
        want(resource);
        if (wanted.contains(resource)) {
            recordIfNew();
        }
        return refusal(resource);
    }

    /** Has it recorded that Pub/Sub has answered for a resource. A node that never connects leaves no such record. */
    public void reached(String resource) {
        if (!emulator && served.add(resource)) {
            wanted.add(resource);
        }
    }

    /** Has it recorded for how long a seek can replay a subscription's acked messages. Never blocks. */
    public void setRetention(String subscription, Duration retention) {
        unrecordedRetention.put(subscription, retention.toSeconds());
    }

    private @Nullable String objection(Row row, Reading reading) {
        // Another emulator, as in the next test run, has none of the original's messages or receivers.
        if (row.database() == null || !Objects.equals(row.emulatorHost(), emulatorHost)) {
            return null;
        }
        String confirm = "If it replaces the original for good, run: UPDATE " + table + " SET DATABASE_ = NULL";
        if (reading.isCopyOf(row)) {
            return "this database seems to be a copy. " + row.name() + " belongs to the database "
                    + describe(row.database(), row.serverId())
                    + ", and this is " + describe(reading.database(), reading.serverId())
                    + ". Give a copy its own project, or its own subscriptions and"
                    + " topics. " + confirm;
        } else if (project != null && row.project() != null && !row.project().equals(project)) {
            return "this database seems to be a copy. " + row.name() + " belongs to an app in project " + row.project()
                    + ", and this one is in project " + project + ". Give a copy its own subscriptions and topics. "
                    + confirm + ". If both apps share this very database, run: UPDATE " + table
                    + " SET PROJECT_ = NULL";
        }
        return null;
    }

    private static String describe(String database, @Nullable Long server) {
        return server == null ? database : database + " on server " + server;
    }

    private void eachSecond() {
        tryTo(this::recordIfNew, Level.WARN);
        if (++seconds % SECONDS_PER_FULL_CHECK == 0 && !owned.isEmpty()) {
            tryTo(this::record, Level.DEBUG);
        }
    }

    private void tryTo(Runnable work, Level failureLevel) {
        try {
            work.run();
        } catch (RuntimeException e) {
            Logs.at(
                    failureLevel == Level.WARN && failures.allows("") ? Level.WARN : Level.DEBUG,
                    log,
                    "Can't record this node's subscriptions and topics in {}; trying again: {}",
                    table,
                    DatabaseFailures.summary(e));
        }
    }

    /** A refused resource stays wanted, so that the node notices an operator's confirmation. */
    private synchronized void recordIfNew() {
        if (!wanted.isEmpty() || !unrecordedRetention.isEmpty()) {
            record();
        }
    }

    private synchronized void record() {
        Set<String> resources = new TreeSet<>(owned); // sorted, or two nodes could deadlock
        resources.addAll(wanted);
        Map<String, Long> retention = Map.copyOf(unrecordedRetention);
        Set<String> reached = Set.copyOf(served);
        for (int attempt = 1; ; attempt++) {
            try {
                inTransaction(mapper -> write(mapper, resources, reached, retention));
                break;
            } catch (RuntimeException e) {
                if (attempt == ATTEMPTS || !DatabaseFailures.isDuplicateKey(e)) {
                    throw e;
                }
            }
        }
        retention.forEach(unrecordedRetention::remove);
        resources.stream().filter(resource -> refusal(resource) == null).forEach(owned::add);
        wanted.removeAll(owned);
        wanted.addAll(Sets.difference(served, reached)); // reached meanwhile, so not recorded yet
    }

    private void write(ResourceMapper mapper, Set<String> resources, Set<String> reached, Map<String, Long> retention) {
        Reading reading = read(mapper);
        for (String resource : resources) {
            Row row = reading.rows().get(resource);
            Row own = new Row(
                    resource,
                    emulator,
                    emulatorHost,
                    reading.database(),
                    reading.serverId(),
                    reading.serverVersion(),
                    project,
                    false,
                    0L);
            if (row == null) {
                mapper.add(own);
                row = own;
            } else if (!hasSameOwner(row, own) && refusal(resource) == null) {
                mapper.claim(own);
            }
            if (reached.contains(resource) && !row.served()) {
                mapper.setServed(resource, emulator);
            }
            Long known = retention.get(resource);
            if (known != null && !known.equals(row.retention())) {
                mapper.setRetention(resource, emulator, known);
            }
        }
    }

    private static boolean hasSameOwner(Row a, Row b) {
        return Objects.equals(a.emulatorHost(), b.emulatorHost())
                && Objects.equals(a.database(), b.database())
                && Objects.equals(a.serverId(), b.serverId());
    }

    private void read() {
        inTransaction(this::read);
    }

    private Reading read(ResourceMapper mapper) {
        List<Row> all = mapper.all();
        Map<String, Row> rows =
                all.stream().filter(row -> row.emulator() == emulator).collect(Collectors.toMap(Row::name, row -> row));
        Integer version = mapper.serverVersion();
        Reading reading =
                new Reading(mapper.database(), version == null ? null : mapper.serverId(), version, all, rows);
        last = reading;
        awaitsFirstReading = false;
        return reading;
    }

    private void inTransaction(Consumer<ResourceMapper> work) {
        InboxTransactions started = Objects.requireNonNull(transactions, "The process engine is not built yet");
        StatementTimeout.during(
                STATEMENT_TIMEOUT,
                () -> started.call(session -> {
                    work.accept(session.resources());
                    return true;
                }));
    }
}

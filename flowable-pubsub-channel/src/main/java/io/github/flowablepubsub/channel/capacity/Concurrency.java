package io.github.flowablepubsub.channel.capacity;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.support.Setting;
import java.util.OptionalInt;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The limits on how many messages a node delivers at once. Each delivery holds a connection of the application's pool.
 *
 * @param minWorkers the number of relay threads that always run; 0 on a node that does not relay
 * @param maxWorkers the maximum number of relay threads, reached while process steps block
 * @param connections the connection limit for send jobs and for the deliveries of both ack modes together
 */
@Internal
public record Concurrency(int minWorkers, int maxWorkers, int connections) {
    private static final Logger log = LoggerFactory.getLogger(Concurrency.class);
    private static final int MOST_WORKERS = 256;

    /**
     * The pool size that is assumed if the real one cannot be read. It is the default of HikariCP and of Flowable's own
     * pool.
     */
    private static final int ASSUMED_POOL = 10;

    /** Returns the limits of a node that does not deliver, but may send. */
    public static Concurrency withoutWorkers(DataSource source) {
        return new Concurrency(0, 0, connections(PoolSize.of(source)));
    }

    /**
     * Returns limits with a fixed number of workers, capped so that the application keeps a fifth of the connection
     * pool.
     */
    public static Concurrency fixed(int threads, DataSource source) {
        OptionalInt pool = PoolSize.of(source);
        int connections = connections(pool);
        if (threads > connections) {
            log.warn(
                    Setting.RELAY_THREADS + " is {}, but the connection pool has {} connections. Only {} messages"
                            + " are delivered at once, so that the application keeps connections. Enlarge the pool, or"
                            + " remove the setting",
                    threads,
                    pool.getAsInt(),
                    connections);
        }
        int workers = Math.min(threads, connections);
        return new Concurrency(workers, workers, connections);
    }

    /** Returns limits under which the workers grow from the given number up to two thirds of the connection pool. */
    public static Concurrency elastic(int threads, DataSource source) {
        OptionalInt pool = PoolSize.of(source);
        int most = (int) Math.max(1, Math.min(MOST_WORKERS, 2L * pool.orElse(ASSUMED_POOL) / 3));
        if (pool.isEmpty()) {
            log.info(
                    "The size of connection pool {} is unknown, so up to {} messages are delivered at once. Use" + " "
                            + Setting.RELAY_THREADS + " for more",
                    source.getClass().getName(),
                    most);
        }
        return new Concurrency(Math.min(threads, most), most, connections(pool));
    }

    /**
     * Returns the pool size that leaves the given number of connections free even if the relay grows to its
     * {@link #elastic} maximum.
     */
    static int poolThatLeaves(int connections) {
        return 3 * connections;
    }

    private static int connections(OptionalInt pool) {
        int size = pool.orElse(Integer.MAX_VALUE);
        return Math.max(1, size - Math.max(1, size / 5));
    }
}

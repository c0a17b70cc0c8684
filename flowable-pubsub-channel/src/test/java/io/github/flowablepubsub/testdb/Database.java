package io.github.flowablepubsub.testdb;

import io.github.flowablepubsub.lab.Host;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.apache.ibatis.datasource.pooled.PooledDataSource;
import org.apache.ibatis.datasource.unpooled.UnpooledDataSource;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.common.engine.impl.persistence.StrongUuidGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A database that belongs to one test. The record's three components are all that another JVM needs to connect.
 *
 * @param hostile whether the database has the unusual settings of {@link TestDatabase#createHostile()}
 */
public record Database(TestDatabase kind, String url, boolean hostile) {

    private static final int CONNECTIONS = 20;
    private static final AtomicReference<@Nullable Kept> KEPT = new AtomicReference<>();

    /** Returns unpooled connections, for tests that inspect or disturb the database. */
    public DataSource source() {
        return new Connections(kind, url, kind.owner, hostile);
    }

    /** Configures an engine to use this database and its schema, through a new connection pool. */
    public void configure(AbstractEngineConfiguration engine) {
        configure(engine, pool());
    }

    /** Configures an engine to use this database and its schema, through the given pool. */
    public void configure(AbstractEngineConfiguration engine, DataSource pool) {
        engine.setDataSource(pool);
        if (hostile) {
            // Generates ids as under Spring Boot. The plain engine's generator takes a second connection during a
            // transaction, which deadlocks a small pool.
            engine.setIdGenerator(new StrongUuidGenerator());
        }
        if (hostile && kind != TestDatabase.MARIADB) {
            engine.setDatabaseSchema(Hostility.schema(kind));
        }
    }

    /** Creates a connection pool for a node. */
    public PooledDataSource pool() {
        PooledDataSource pool = pool(new Connections(kind, url, kind.owner, hostile));
        // A full pool reclaims a connection after 20 s, which hides deadlocks and releases a test's locks. But the
        // small hostile pool needs that: Flowable takes a second connection after a commit and for a failed job.
        if (!hostile) {
            pool.setPoolMaximumCheckoutTime(Integer.MAX_VALUE);
        }
        return pool;
    }

    /**
     * Creates a named pool, whose connections {@code terminateConnections} can find on the database server. It reclaims
     * overdue connections, because Flowable never returns one that is dead when it opens a session.
     */
    public PooledDataSource pool(String name) {
        String named = kind.isPostgres() ? url + (url.contains("?") ? "&" : "?") + "ApplicationName=" + name : url;
        String user = kind.owner;
        if (kind == TestDatabase.MARIADB) {
            user = name;
            MariaDbServer.createUser(name).forEach(this::update);
        }
        return pool(new Connections(kind, named, user, hostile));
    }

    private PooledDataSource pool(UnpooledDataSource connections) {
        PooledDataSource pool = new PooledDataSource(connections) {
            @Override
            public Connection getConnection() throws SQLException {
                return Host.CURRENT.poolsConnections() ? connections.getConnection() : super.getConnection();
            }
        };
        pool.setPoolMaximumActiveConnections(hostile ? Hostility.CONNECTIONS : CONNECTIONS);
        pool.setPoolMaximumIdleConnections(CONNECTIONS);
        if (hostile) {
            pool.setDefaultTransactionIsolationLevel(Connection.TRANSACTION_REPEATABLE_READ);
        }
        return pool;
    }

    /** A callback that executes a prepared statement and returns a result. */
    public interface Use<T> {
        T of(PreparedStatement statement) throws SQLException;
    }

    private record Kept(Database database, Connection connection) {}

    /** Runs a statement on a reused connection. A test that polls would otherwise keep the server busy with logins. */
    public <T> T run(String sql, Use<T> use) {
        try {
            Connection connection = connection();
            try (PreparedStatement statement = connection.prepareStatement(sql)) {
                T result = use.of(statement);
                close(KEPT.getAndSet(new Kept(this, connection)));
                return result;
            } catch (SQLException e) {
                connection.close();
                throw e;
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private Connection connection() throws SQLException {
        Kept kept = KEPT.getAndSet(null);
        if (kept != null && kept.database.equals(this) && kept.connection.isValid(1)) {
            return kept.connection;
        }
        close(kept);
        return source().getConnection();
    }

    private static void close(@Nullable Kept kept) throws SQLException {
        if (kept != null) {
            kept.connection.close();
        }
    }

    /** Runs an SQL statement, and returns the number of affected rows. */
    public int update(String sql) {
        return run(sql, PreparedStatement::executeUpdate);
    }

    /** Runs a query, and returns the first column of each row as a string. */
    public List<String> strings(String query) {
        return run(query, statement -> {
            try (ResultSet result = statement.executeQuery()) {
                List<String> values = new ArrayList<>();
                while (result.next()) {
                    values.add(String.valueOf(result.getString(1)));
                }
                return values;
            }
        });
    }

    /** Counts the rows of a table. */
    public long count(String table, String where) {
        return Long.parseLong(
                strings("select count(*) from " + table + " where " + where).get(0));
    }

    /** Counts the messages in this state. */
    public long rows(String state) {
        return count("FLW_PUBSUB_INBOX", "STATE_ = '" + state + "'");
    }

    /** Kills the connections of the pool with this name, as an operator or a fail-over does; returns how many. */
    public int terminateConnections(String name) {
        if (kind == TestDatabase.MARIADB) {
            List<String> ids = strings("select ID from information_schema.PROCESSLIST where DB = database()"
                    + " and USER = '" + name + "'");
            ids.forEach(id -> update("kill " + id));
            return ids.size();
        }
        return strings("select pg_terminate_backend(pid) from pg_stat_activity where datname = current_database()"
                        + " and application_name = '" + name + "'")
                .size();
    }

    /** Opens connections with this database's session settings. */
    private static final class Connections extends UnpooledDataSource {

        private final List<String> onConnect;

        Connections(TestDatabase kind, String url, String user, boolean hostile) {
            super(kind.driver(url), url, user, "");
            this.onConnect = hostile ? Hostility.onConnect(kind) : List.of();
        }

        @Override
        public Connection getConnection() throws SQLException {
            Connection connection = super.getConnection();
            try (Statement statement = connection.createStatement()) {
                for (String sql : onConnect) {
                    statement.execute(sql);
                }
            }
            return connection;
        }
    }
}

package io.github.flowablepubsub.bench;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * A database for a benchmark.
 *
 * @param url its JDBC URL, which names the user
 * @param postmaster the main process of the PostgreSQL server; null on MySQL, whose CPU time is not measured
 */
record Db(String url, @Nullable ProcessHandle postmaster) {

    boolean isPostgres() {
        return postmaster != null;
    }

    /** Returns the server's name and version. */
    String product() throws SQLException {
        try (Connection connection = connect()) {
            DatabaseMetaData server = connection.getMetaData();
            return server.getDatabaseProductName() + " " + server.getDatabaseProductVersion();
        }
    }

    /** Opens a connection that belongs to no pool. */
    Connection connect() throws SQLException {
        return DriverManager.getConnection(url);
    }

    /** Creates a connection pool for one node. */
    HikariDataSource pool(int size) {
        return pool(url, size);
    }

    static HikariDataSource pool(String url, int size) {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(url);
        config.setMaximumPoolSize(size);
        config.setMinimumIdle(size);
        if (url.startsWith("jdbc:postgresql:")) {
            config.addDataSourceProperty("socketFactory", Distance.class.getName());
        }
        return new HikariDataSource(config);
    }

    void sql(String... statements) throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    String text(String query) throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery(query)) {
            result.next();
            return String.valueOf(result.getString(1));
        }
    }

    long number(String query) throws SQLException {
        return Long.parseLong(text(query));
    }

    /** Updates the statistics of all tables. */
    void analyze() throws SQLException {
        if (isPostgres()) {
            sql("vacuum analyze");
            return;
        }
        String tables = text("select /*+ SET_VAR(group_concat_max_len = 100000) */ group_concat(TABLE_NAME)"
                + " from information_schema.TABLES where TABLE_SCHEMA = database()");
        sql("analyze table " + tables);
    }

    /** Returns the SQL for a table whose only column, {@code g}, holds the numbers of the given range. */
    String series(int from, int to) {
        return "generate_series(" + from + ", " + to + ") g";
    }

    /** Waits until the query returns the expected number. */
    void await(String query, long expected, int seconds) throws SQLException, InterruptedException {
        long deadline = System.nanoTime() + seconds * 1_000_000_000L;
        while (number(query) != expected) {
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException(
                        query + " is " + number(query) + ", not " + expected + ", after " + seconds + " s");
            }
            Thread.sleep(20);
        }
    }
}

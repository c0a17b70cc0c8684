package io.github.flowablepubsub.pipelining;

import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.StringJoiner;
import org.apache.ibatis.executor.statement.StatementUtil;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.transaction.Transaction;

/**
 * Runs several statements in one round trip. The driver does not say which of them has failed, and drops the results of
 * those before it. So a batch has a savepoint, which lets its caller undo it and run the statements one by one.
 */
record Batches(Configuration configuration, Transaction transaction) {

    private static final String SET = "savepoint FLW_PUBSUB_BATCH";
    private static final String RELEASE = "release " + SET;
    private static final String UNDO = "rollback to " + SET + ";" + RELEASE;

    /** Reads a batch's results, beginning with the first. */
    interface Reader<T> {
        T read(PreparedStatement results) throws SQLException;
    }

    /**
     * Runs the statements. The savepoint and its release have an update count each.
     *
     * @param savepoint the number of statements before the savepoint; that of all statements for none
     */
    <T> T run(List<BoundStatement> statements, int savepoint, Reader<T> reader) throws SQLException {
        return run(statements, savepoint, SET, RELEASE, reader);
    }

    /**
     * Runs a query, and behind it reads that fail after a second. Nothing watches such a read, so it must not hang. The
     * rollback restores the session's timeout.
     */
    <T> T runBriefly(List<BoundStatement> statements, Reader<T> reader) throws SQLException {
        return run(statements, 1, SET + ";set local statement_timeout = 1000", UNDO, reader);
    }

    private <T> T run(List<BoundStatement> statements, int savepoint, String begin, String end, Reader<T> reader)
            throws SQLException {
        StringJoiner joined = new StringJoiner("\n;"); // the line break ends a comment
        for (int i = 0; i < statements.size(); i++) {
            if (i == savepoint) {
                joined.add(begin);
            }
            joined.add(statements.get(i).text());
        }
        String text = (savepoint < statements.size() ? joined.add(end) : joined).toString();
        try (PreparedStatement batch = transaction.getConnection().prepareStatement(text)) {
            batch.setFetchSize(0); // a rollback would close a cursor
            Integer timeout = configuration.getDefaultStatementTimeout();
            if (timeout != null) {
                batch.setQueryTimeout(timeout);
            }
            StatementUtil.applyTransactionTimeout(batch, timeout, transaction.getTimeout());
            int offset = 0;
            for (BoundStatement each : statements) {
                each.setOn(batch, offset);
                offset += each.values().size();
            }
            batch.execute();
            return reader.read(batch);
        }
    }

    /**
     * Undoes a failed batch from its savepoint on.
     *
     * @return false if the batch did not get as far as its savepoint, or the connection is lost
     */
    boolean undo() {
        try (Statement statement = transaction.getConnection().createStatement()) {
            statement.execute(UNDO);
            return true;
        } catch (SQLException noSavepoint) {
            return false;
        }
    }
}

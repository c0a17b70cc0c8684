package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import java.util.Optional;

/** Recognizes failures that a database or driver setting causes, and provides advice on which setting to change. */
@Internal
public final class DatabaseAdvice {

    static final String PREPARED_STATEMENTS =
            "The database has lost or mixed up the driver's prepared statements, as it"
                    + " does behind PgBouncer in transaction mode. Add prepareThreshold=0 to the JDBC URL";

    private static final String IDLE_TIMEOUT =
            "PostgreSQL has ended the transaction. Set idle_in_transaction_session_timeout above the longest process"
                    + " step, or make that step asynchronous";

    private static final String TRANSACTION_TIMEOUT =
            "PostgreSQL has ended the transaction. Set transaction_timeout above the longest delivery";

    private static final String TOO_LARGE =
            "The database ends the connection over this statement, which may be too large."
                    + " With MariaDB and MySQL set max_allowed_packet to 32 MB or more";

    /**
     * The advice for a connection that broke without an error message. When PostgreSQL ends a session, it may reset the
     * connection before the driver has read the reason.
     */
    private static final String CONNECTION_ENDED = "The connection to PostgreSQL has ended without a reason. If that"
            + " happens after a long step, the cause may be idle_in_transaction_session_timeout or a proxy's timeout";

    private static final String ALREADY_CLOSED = "A database connection was already closed. If it broke, HikariCP has"
            + " logged the cause at WARN. Otherwise check whether your code closes a connection that is still in use";

    private DatabaseAdvice() {}

    /**
     * Returns advice on the setting that may have made delivering or storing a message fail; empty if there is no
     * advice. The text has no trailing period.
     */
    public static Optional<String> of(Throwable failure) {
        if (DatabaseFailures.breaksDuringStatement(failure)) {
            return Optional.of(DatabaseFailures.mayBeTooLarge(failure) ? TOO_LARGE : CONNECTION_ENDED);
        } else if (DatabaseFailures.breaksConnection(failure)) {
            return Optional.of(ALREADY_CLOSED);
        }
        return forSqlState(failure);
    }

    /** Returns the advice for a failure whose SQLState names its cause. */
    static Optional<String> forSqlState(Throwable failure) {
        if (DatabaseFailures.hasState(failure, "25P03")) {
            return Optional.of(IDLE_TIMEOUT);
        } else if (DatabaseFailures.hasState(failure, "25P04")) {
            return Optional.of(TRANSACTION_TIMEOUT);
        } else if (DatabaseFailures.losesPreparedStatements(failure)) {
            return Optional.of(PREPARED_STATEMENTS);
        }
        return SequenceClash.in(failure).map(SequenceClash::advice);
    }
}

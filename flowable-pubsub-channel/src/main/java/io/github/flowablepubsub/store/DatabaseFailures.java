package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.FailureKind;
import io.github.flowablepubsub.support.Causes;
import io.github.flowablepubsub.support.Texts;
import java.io.EOFException;
import java.net.SocketException;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Set;

/**
 * What a failure says of the database. It is judged along its cause chain, since Flowable wraps what the database says in
 * {@code FlowableException}.
 */
@Internal
public final class DatabaseFailures {

    /** What to do when {@link #breaksConnection}. */
    public static final String TOO_LARGE =
            "The database ends the connection over this statement, which may be too large."
                    + " With MariaDB and MySQL set max_allowed_packet to 32 MB or more";

    /** SQLStates of a connection that could not be established. */
    private static final Set<String> NOT_CONNECTED = Set.of("08001", "08004");

    /** None; or missing table, column or right (42), database (3D), schema (3F), login (28), connection (08). */
    private static final String DATABASES_FAULT = ".?|(42|3D|3F|28|08).*";

    private static final int MAX_SUMMARY = 300;

    private static final int MYSQL_DUPLICATE_ENTRY = 1062;

    private DatabaseFailures() {}

    private static String state(Throwable link) {
        return FailureRule.sqlState(link);
    }

    /** Says whose fault it is. The innermost cause that is not {@code PROCESS} decides; one that no row names is {@code PROCESS}. */
    public static FailureKind kind(Throwable failure) {
        FailureKind kind = FailureKind.PROCESS;
        if (!breaksConnection(failure)) {
            for (Throwable link : Causes.chain(failure)) {
                FailureKind found = kindOf(link);
                kind = found == FailureKind.PROCESS ? kind : found;
            }
        }
        return kind;
    }

    private static FailureKind kindOf(Throwable link) {
        FailureKind orElse = isOfPool(link) ? FailureKind.INFRASTRUCTURE : FailureKind.PROCESS;
        return FailureRule.ALL.stream()
                .filter(rule -> rule.matches(link))
                .findFirst()
                .map(FailureRule::kind)
                .orElse(orElse);
    }

    /** A pool that has no connection says so in words of its own, without an SQLState. */
    private static boolean isOfPool(Throwable link) {
        return link instanceof SQLException && state(link).isEmpty() && isFromConnecting(link);
    }

    private static boolean isFromConnecting(Throwable link) {
        return NOT_CONNECTED.contains(state(link))
                || (link instanceof SQLException
                        && Arrays.stream(link.getStackTrace())
                                .anyMatch(frame -> frame.getMethodName().equals("getConnection")));
    }

    /**
     * Whether the connection broke in the middle of a statement. MariaDB and MySQL do so when one is larger than
     * {@code max_allowed_packet}, and seldom get to say why. A connection that is killed looks the same, so whoever asks tries
     * again first.
     */
    public static boolean breaksConnection(Throwable failure) {
        if (Causes.chain(failure).stream().anyMatch(DatabaseFailures::isFromConnecting)) {
            return false; // no statement was sent
        }
        return Causes.chain(failure).stream().anyMatch(link -> {
            Throwable cause = link.getCause();
            return link instanceof SQLException
                    && (String.valueOf(link.getMessage()).contains("max_allowed_packet")
                            || cause instanceof EOFException
                            // not its subclasses: they are of connections that can't be opened
                            || (cause != null && cause.getClass() == SocketException.class));
        });
    }

    /**
     * Whether it is the database, not the message: also a missing table or right, a wrong database or login, and failures
     * of connection pools, which come without an SQLState. For statements of our own, which are right.
     */
    public static boolean isDatabasesFault(Throwable failure) {
        return kind(failure) != FailureKind.PROCESS
                || Causes.chain(failure).stream()
                        .anyMatch(link ->
                                link instanceof SQLException && state(link).matches(DATABASES_FAULT));
    }

    /** Whether the database cannot store a value, for example because of its character set or a check constraint. */
    public static boolean refusesValue(Throwable failure) {
        return Causes.chain(failure).stream().anyMatch(link -> state(link).matches("2[23].*"))
                && Causes.chain(failure).stream().noneMatch(DatabaseFailures::isUniqueViolation);
    }

    private static boolean isUniqueViolation(Throwable link) {
        return state(link).equals("23505")
                || (link instanceof SQLException sql && sql.getErrorCode() == MYSQL_DUPLICATE_ENTRY);
    }

    /** Whether a unique key was violated: SQLState 23505, and 23000 on databases that are less precise. */
    public static boolean isDuplicateKey(Throwable failure) {
        return Causes.chain(failure).stream().map(DatabaseFailures::state).anyMatch(Set.of("23505", "23000")::contains);
    }

    /**
     * What failed, for a log line: innermost type, SQLState and the first line of its message, unless that may quote a value of
     * ours. MyBatis adds the whole statement, hundreds of rows long, and databases add lines with values.
     */
    public static String summary(Throwable failure) {
        Throwable innermost = Causes.root(failure);
        String name = innermost.getClass().getSimpleName() + Causes.sqlState(innermost);
        String message =
                String.valueOf(innermost.getMessage()).lines().findFirst().orElse("");
        return mayQuote(innermost) ? name : name + ": " + Texts.storable(message, MAX_SUMMARY);
    }

    /** All but what networks say, and databases about something else than values (22), constraints (23) or without a state (HY). */
    private static boolean mayQuote(Throwable failure) {
        if (failure instanceof SQLException) {
            return state(failure).matches("(22|23|HY).*");
        }
        return !(failure instanceof EOFException
                || failure instanceof OutOfMemoryError
                || failure instanceof IncompatibleClassChangeError
                || failure instanceof ClassNotFoundException
                || failure.getClass().getName().startsWith("java.net."));
    }
}

package io.github.flowablepubsub.store;

import static io.github.flowablepubsub.inbox.FailureKind.INFRASTRUCTURE;
import static io.github.flowablepubsub.inbox.FailureKind.PROCESS;
import static io.github.flowablepubsub.inbox.FailureKind.RACE;

import com.google.common.base.Strings;
import io.github.flowablepubsub.inbox.FailureKind;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Classifies one exception of a cause chain. {@code docs/failures.md} lists the rules. */
sealed interface FailureRule {
    /** The classification rules. The first match wins, so a specific SQLState must precede the rule for its class. */
    List<FailureRule> ALL = List.of(
            new BySqlState(RACE, "any", List.of("40001"), "serialization failure, deadlock"),
            new BySqlState(RACE, "PostgreSQL", List.of("40P01"), "deadlock"),
            new BySqlState(PROCESS, "any", List.of("40002"), "a constraint was violated at the commit"),
            new ByMySqlCode(RACE, List.of(1020), "the record has changed since it was read"),
            new ByMySqlCode(
                    INFRASTRUCTURE, List.of(1205, 1206, 1689, 3572), "lock wait timeout, too many locks, NOWAIT"),
            new ByMySqlCode(INFRASTRUCTURE, List.of(1021, 1037, 1038, 1041, 1114), "disk or memory full"),
            new ByMySqlCode(
                    INFRASTRUCTURE, List.of(1040, 1129, 1203, 1226, 1637), "too many connections or transactions"),
            new ByMySqlCode(INFRASTRUCTURE, List.of(1030, 1180, 3101), "storage engine or commit failed"),
            new ByMySqlCode(INFRASTRUCTURE, List.of(1290, 1792, 1836), "read-only server or transaction"),
            new ByMySqlCode(INFRASTRUCTURE, List.of(1053, 1927, 4031), "server or connection goes down"),
            new ByMySqlCode(INFRASTRUCTURE, List.of(1317, 1969, 3024), "statement cancelled or timed out"),
            new BySqlState(
                    INFRASTRUCTURE, "any", List.of("25006"), "read-only transaction: the server has become a replica"),
            new BySqlState(
                    INFRASTRUCTURE,
                    "PostgreSQL",
                    List.of("25P03", "25P04"),
                    "transaction timeout, or idle in it for too long"),
            new BySqlState(
                    INFRASTRUCTURE,
                    "PostgreSQL",
                    List.of("26000", "42P05"),
                    "a pooler has lost or mixed up prepared statements"),
            new BySqlState(INFRASTRUCTURE, "any", List.of("55006"), "object in use"),
            new BySqlState(INFRASTRUCTURE, "PostgreSQL", List.of("55P03"), "lock not available, lock timeout"),
            new BySqlState(INFRASTRUCTURE, "PostgreSQL", List.of("XX001", "XX002"), "data or index corrupted"),
            new BySqlState(RACE, "H2", List.of("90131", "90112"), "another transaction has changed or deleted the row"),
            new BySqlState(
                    INFRASTRUCTURE, "H2", List.of("90007", "90067", "90098", "90121"), "connection or database closed"),
            new BySqlState(
                    INFRASTRUCTURE,
                    "H2",
                    List.of("90020", "90135"),
                    "database in use by another process, or in exclusive mode"),
            new BySqlState(
                    INFRASTRUCTURE,
                    "H2",
                    List.of("90028", "90030", "90031"),
                    "input or output failed, database file corrupted"),
            new BySqlState(INFRASTRUCTURE, "H2", List.of("90097", "90108"), "database is read-only, out of memory"),
            new BySqlState(INFRASTRUCTURE, "any", List.of("08"), "connection"),
            new BySqlState(INFRASTRUCTURE, "any", List.of("28"), "login refused, as while a password is changed"),
            new BySqlState(INFRASTRUCTURE, "any", List.of("40"), "transaction rolled back"),
            new BySqlState(INFRASTRUCTURE, "any", List.of("53"), "resources: disk, memory, connections"),
            new BySqlState(
                    INFRASTRUCTURE, "any", List.of("57"), "operator, shutdown, statement cancelled or timed out"),
            new BySqlState(INFRASTRUCTURE, "any", List.of("58"), "system: input or output"),
            new BySqlState(
                    INFRASTRUCTURE, "any", List.of("HYT"), "timeout of a lock (H2), a statement or a connection"),
            new BySqlState(
                    PROCESS, "any", List.of("22"), "data that the process wrote: out of range, too long, not a number"),
            new BySqlState(PROCESS, "any", List.of("23"), "constraint of the process's tables"),
            new BySqlState(PROCESS, "any", List.of("42"), "statement of the process: syntax, table, column, right"),
            new ByType(RACE, "java.sql.SQLTransactionRollbackException", "deadlock or serialization failure"),
            new ByType(
                    INFRASTRUCTURE,
                    "java.sql.SQLTransientException",
                    "connection, pool (HikariCP) or statement timed out"),
            new ByType(INFRASTRUCTURE, "java.sql.SQLRecoverableException", "connection lost"),
            new ByType(
                    INFRASTRUCTURE,
                    "java.sql.SQLNonTransientConnectionException",
                    "connection can't be opened or was closed"),
            new ByType(
                    RACE,
                    "org.flowable.common.engine.api.FlowableOptimisticLockingException",
                    "the instance was changed"),
            new ByType(RACE, "org.hibernate.StaleStateException", "optimistic locking of the app's own entities"),
            new ByType(
                    RACE,
                    "jakarta.persistence.OptimisticLockException",
                    "optimistic locking of the app's own entities"),
            new ByType(INFRASTRUCTURE, "jakarta.persistence.PessimisticLockException", "lock not available"),
            new ByType(INFRASTRUCTURE, "jakarta.persistence.LockTimeoutException", "lock timeout"),
            new ByType(RACE, "org.springframework.dao.OptimisticLockingFailureException", "optimistic locking"),
            new ByType(INFRASTRUCTURE, "org.springframework.dao.TransientDataAccessException", "lock or resource"),
            new ByType(INFRASTRUCTURE, "org.springframework.dao.DataAccessResourceFailureException", "connection"),
            new ByType(INFRASTRUCTURE, "org.springframework.dao.RecoverableDataAccessException", "connection"),
            new ByType(
                    INFRASTRUCTURE,
                    "org.springframework.transaction.CannotCreateTransactionException",
                    "no connection"),
            new ByType(INFRASTRUCTURE, "java.lang.InterruptedException", "this node stops"),
            new ByType(INFRASTRUCTURE, "java.nio.channels.ClosedByInterruptException", "this node stops"),
            new ByType(INFRASTRUCTURE, "java.lang.OutOfMemoryError", "this node is out of memory"));

    FailureKind kind();

    String meaning();

    boolean matches(Throwable exception);

    /** Matches an exception by its SQLState, or by a prefix such as the two-character class. */
    record BySqlState(FailureKind kind, String database, List<String> prefixes, String meaning) implements FailureRule {
        @Override
        public boolean matches(Throwable exception) {
            return prefixes.stream().anyMatch(sqlState(exception)::startsWith);
        }
    }

    record ByMySqlCode(FailureKind kind, List<Integer> codes, String meaning) implements FailureRule {
        /** The SQLStates that MariaDB and MySQL refine with a vendor code. */
        private static final Set<String> GENERAL_STATES = Set.of("HY000", "HY001", "70100", "42000");

        @Override
        public boolean matches(Throwable exception) {
            return exception instanceof SQLException sql
                    && GENERAL_STATES.contains(sqlState(sql))
                    && codes.contains(sql.getErrorCode());
        }
    }

    /** Matches an exception type and its subclasses by name, because the type may not be on the class path. */
    record ByType(FailureKind kind, String className, String meaning) implements FailureRule {
        @Override
        public boolean matches(Throwable exception) {
            return Stream.<Class<?>>iterate(exception.getClass(), Objects::nonNull, Class::getSuperclass)
                    .anyMatch(type -> type.getName().equals(className));
        }
    }

    /** Returns the exception's SQLState, or an empty string if it has none. */
    static String sqlState(Throwable exception) {
        return exception instanceof SQLException sql ? Strings.nullToEmpty(sql.getSQLState()) : "";
    }
}

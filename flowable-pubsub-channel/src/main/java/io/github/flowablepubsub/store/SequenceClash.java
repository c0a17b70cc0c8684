package io.github.flowablepubsub.store;

import io.github.flowablepubsub.support.Causes;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An insert that failed because a sequence of PostgreSQL generated an id that is already taken. That happens after rows
 * were copied without their sequences, and no message can cause it. MariaDB and MySQL advance their counters themselves.
 */
record SequenceClash(String schema, String table, String column) {

    /** The tables of the plugin and of Flowable whose primary key comes from a sequence, with the key's column. */
    private static final Map<String, String> GENERATED_KEYS = Map.of(
            "flw_pubsub_inbox", "id_",
            "flw_pubsub_audit", "id_",
            "act_hi_tsk_log", "id_",
            "act_evt_log", "log_nr_");

    /** Finds a clash in a failure's cause chain. */
    static Optional<SequenceClash> in(Throwable failure) {
        return Causes.chain(failure).stream().flatMap(link -> of(link).stream()).findFirst();
    }

    /**
     * Returns the clash that one exception reports. Reads the fields of the server's error, because its text is
     * translated and may quote a message. Uses reflection, because the driver is not a dependency.
     */
    static Optional<SequenceClash> of(Throwable exception) {
        if (!FailureRule.sqlState(exception).equals("23505")) {
            return Optional.empty();
        }
        try {
            Object error = call(exception, "getServerErrorMessage");
            if (error != null
                    && call(error, "getSchema") instanceof String schema
                    && call(error, "getTable") instanceof String table
                    && (table + "_pkey").equals(call(error, "getConstraint"))) {
                return Optional.ofNullable(GENERATED_KEYS.get(table))
                        .map(column -> new SequenceClash(schema, table, column));
            }
            return Optional.empty();
        } catch (ReflectiveOperationException ofAnotherDriver) {
            return Optional.empty();
        }
    }

    private static @Nullable Object call(Object target, String getter) throws ReflectiveOperationException {
        return target.getClass().getMethod(getter).invoke(target);
    }

    /** Returns the cause and the fix. The text ends with the statement, so that an operator can copy it. */
    String advice() {
        String name = '"' + schema.replace("\"", "\"\"") + "\"." + table;
        return "The sequence " + table + "_" + column + "_seq generates ids that are already taken, as it does after"
                + " rows were copied without their sequences. Run: select setval(pg_get_serial_sequence('"
                + name.replace("'", "''") + "', '" + column + "'), max(" + column + ")) from " + name;
    }
}

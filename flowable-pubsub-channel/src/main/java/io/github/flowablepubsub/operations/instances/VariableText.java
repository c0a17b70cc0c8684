package io.github.flowablepubsub.operations.instances;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.store.VariableMapper.VariableRow;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.function.LongFunction;
import org.flowable.variable.api.types.VariableType;
import org.flowable.variable.api.types.VariableTypes;
import org.flowable.variable.service.impl.types.StringType;
import org.jspecify.annotations.Nullable;

/** Turns the columns of a variable's row into text, without calling the variable's type. */
@Internal
public final class VariableText {

    private VariableText() {}

    /** Returns null for a value that is stored elsewhere, or in a format that only its type knows. */
    public static @Nullable String of(VariableRow row, VariableTypes types) {
        if (!isFlowablesOwn(types.getVariableType(row.type()))) {
            return null;
        }
        return switch (row.type()) {
            case "null" -> "null";
            case "string", "uuid", "json", "bigdecimal", "biginteger" -> row.text();
            case "short", "integer", "long" -> fromLong(row, number -> number);
            case "double" -> row.decimal() == null ? null : withoutExponent(row.decimal());
            case "boolean" -> fromLong(row, number -> number == 1);
            case "date", "instant", "jodadatetime" -> fromLong(row, Instant::ofEpochMilli);
            case "localdate" -> fromLong(row, LocalDate::ofEpochDay);
            case "localdatetime" ->
                fromLong(row, millis -> LocalDateTime.ofInstant(Instant.ofEpochMilli(millis), ZoneOffset.UTC));
            case "jodadate" ->
                fromLong(row, millis -> LocalDate.ofInstant(Instant.ofEpochMilli(millis), ZoneId.systemDefault()));
            default -> null;
        };
    }

    /** An application can register its own type under one of Flowable's names, for example to encrypt strings. */
    private static boolean isFlowablesOwn(@Nullable VariableType type) {
        return type != null && type.getClass().getPackageName().equals(StringType.class.getPackageName());
    }

    private static @Nullable String fromLong(VariableRow row, LongFunction<Object> value) {
        return row.number() == null ? null : value.apply(row.number()).toString();
    }

    /** Java would print an amount of 10000000 as 1.0E7. */
    private static String withoutExponent(double value) {
        return Double.isFinite(value)
                ? BigDecimal.valueOf(value).stripTrailingZeros().toPlainString()
                : Double.toString(value);
    }
}

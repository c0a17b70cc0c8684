package io.github.flowablepubsub.reading;

import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Visits the values of a {@link TreeSource} in one pass, counts parser tokens, and enforces the body limits. The
 * {@code name} argument of the callbacks is null for array elements and for the root.
 */
class TreeVisitor {
    private final Limits limits;
    private int depth;
    private long tokens;
    private int openDefaults;
    private List<String> otherNames = List.of();

    TreeVisitor(Limits limits) {
        this.limits = limits;
    }

    final void begin(@Nullable String name, Kind kind) {
        count(name);
        limits.checkDepth(++depth);
        onBegin(name, kind);
        otherNames = List.of();
    }

    final void end() {
        count(null);
        depth--;
        onEnd();
    }

    /** Visits a scalar. Its text is decoded on demand, and is available only during this call. */
    final void scalar(@Nullable String name, Kind kind, Supplier<String> text) {
        count(name);
        onScalar(name, kind, text);
        otherNames = List.of();
    }

    /**
     * Visits a number, formatted without an exponent. NaN and the infinities are passed as text, because JSON has no
     * such numbers.
     */
    final void number(@Nullable String name, Number number) {
        if (Double.isFinite(number.doubleValue())) {
            scalar(name, Kind.NUMBER, () -> FieldTypes.plainDigits(number));
        } else {
            scalar(name, Kind.TEXT, number::toString);
        }
    }

    /** Sets alternative names for the object member that is visited next. */
    final void nextIsAlsoNamed(List<String> names) {
        otherNames = names;
    }

    /** Returns the alternative names of the member that is being visited. */
    final List<String> otherNames() {
        return otherNames;
    }

    /** Marks what is visited until {@link #endDefault} as the schema's default for a field that was not sent. */
    final void beginDefault() {
        openDefaults++;
    }

    final void endDefault() {
        openDefaults--;
    }

    final Value.Origin origin() {
        return openDefaults > 0 ? Value.Origin.DEFAULT : Value.Origin.SENT;
    }

    /** Returns the number of parser tokens visited so far, which identifies a position across passes. */
    final long tokens() {
        return tokens;
    }

    private void count(@Nullable String name) {
        tokens += name == null ? 1 : 2;
        limits.checkTokens(tokens);
    }

    /**
     * Warns that a value in the current object or array may differ from what the publisher meant. The hint states the
     * cause and the fix.
     */
    void doubt(@Nullable String name, String hint) {}

    /** Reports that the current object lacks a member, which may have been renamed. */
    void renamed(String name, Rename rename) {}

    void onBegin(@Nullable String name, Kind kind) {}

    void onEnd() {}

    void onScalar(@Nullable String name, Kind kind, Supplier<String> text) {}
}

package io.github.flowablepubsub.support;

import io.github.flowablepubsub.Internal;
import java.time.Duration;
import java.util.StringJoiner;

/** Writes durations in words, for texts that operators read. */
@Internal
public final class DurationText {

    private DurationText() {}

    /** Returns a text such as "20 seconds" or "1 day 12 hours", to the millisecond. */
    public static String of(Duration duration) {
        StringJoiner text = new StringJoiner(" ").setEmptyValue("0 seconds");
        add(text, duration.toDays(), "day");
        add(text, duration.toHoursPart(), "hour");
        add(text, duration.toMinutesPart(), "minute");
        add(text, duration.toSecondsPart(), "second");
        add(text, duration.toMillisPart(), "millisecond");
        return text.toString();
    }

    private static void add(StringJoiner text, long amount, String unit) {
        if (amount != 0) {
            text.add(amount + " " + unit + (amount == 1 ? "" : "s"));
        }
    }
}

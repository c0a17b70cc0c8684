package io.github.flowablepubsub.channel;

import com.fasterxml.jackson.annotation.JsonCreator;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A size in bytes, written in channel files as a plain number or with a unit, such as {@code 100MB}.
 *
 * @param bytes the number of bytes; 1 KB in a channel file is 1024 bytes
 */
public record ByteSize(long bytes) {

    private static final Pattern TEXT = Pattern.compile("([0-9]{1,19}) ?([KMG]?)B?", Pattern.CASE_INSENSITIVE);

    /** Parses a size such as {@code 100MB}; 1 KB is 1024 bytes. */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static ByteSize of(Object value) {
        Matcher size = TEXT.matcher(value.toString());
        if (!size.matches()) {
            throw new IllegalArgumentException("Not a number of bytes");
        }
        int power =
                " KMG".indexOf((size.group(2) + " ").toUpperCase(Locale.ROOT).charAt(0));
        long bytes = Math.multiplyExact(Long.parseLong(size.group(1)), 1L << (10 * power));
        if (bytes < 1) {
            throw new IllegalArgumentException("No bytes");
        }
        return new ByteSize(bytes);
    }
}

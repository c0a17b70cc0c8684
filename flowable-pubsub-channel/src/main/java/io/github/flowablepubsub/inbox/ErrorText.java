package io.github.flowablepubsub.inbox;

import com.google.common.base.Strings;
import com.google.common.primitives.Ints;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.support.DurationText;
import io.github.flowablepubsub.support.StackFrames;
import io.github.flowablepubsub.support.Texts;
import java.time.Duration;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A message's error text, split into a summary, details and stack frames. The column {@code LAST_ERROR_} stores the
 * frames and the summary, then a separator, and then the details. Code passes this value on. It prints the value only
 * for that column, and parses only what a row holds.
 *
 * @param summary never quotes the message body, so every operator may read it
 * @param details may quote the message body; empty or {@link #NO_DETAILS} if there are none
 * @param frames where the failure was thrown, as {@link StackFrames} prints it; empty if unknown. Every operator may
 *     read them, but one-line texts omit them
 * @param framesAt the index in the summary at which the stored form has the frames
 */
@Internal
public record ErrorText(String summary, String details, String frames, int framesAt) {

    // Stored format: the texts below are read back from LAST_ERROR_. Never reword.

    /**
     * Separates the summary from the details. {@link #stored()} replaces any "‖" in the summary with "||", so the
     * summary never contains the separator.
     */
    static final String SEPARATOR = " ‖ ";

    private static final String BEFORE_FRAMES = "Stack trace:";

    /** Ends with a colon and a space, after which earlier releases look for the exceptions' names. */
    private static final String AFTER_FRAMES = "\nError: ";

    /** Matches the frames with their delimiters, in the syntax that Java shares with each supported database. */
    static final Pattern FRAMES = Pattern.compile(BEFORE_FRAMES + "(?:\n\t[^\n]*)+" + AFTER_FRAMES);

    /** The separator in rows that earlier releases wrote, and in a database that can't store {@link #SEPARATOR}. */
    private static final String ASCII_SEPARATOR = ". Messages of the exceptions: ";

    /** The placeholder that is stored when an error has no details. */
    public static final String NO_DETAILS = "none";

    /** Separates the exceptions' messages in the details. */
    static final String BETWEEN_MESSAGES = "; ";

    /** The ISO 8601 durations in the summaries that earlier releases wrote. */
    private static final Pattern LEGACY_DURATION = Pattern.compile(
            "(?<=time to live of |Given up after )PT(?=\\d)(\\d{1,9}H)?(\\d{1,2}M)?(\\d{1,2}(\\.\\d{1,9})?S)?(?<=[HMS])");

    /** The prefix that distinguishes a delivered message's note from the error of an earlier attempt. */
    private static final String NOTE = "Note: ";

    /** The part of a stored error's 2,000 characters that remains after a prefix such as "Given up after". */
    private static final int ROOM = 1850;

    /** The length to which long details may shorten the frames. It still holds the top frame and the application's. */
    private static final int MIN_FRAMES = 500;

    private static final int MIN_MESSAGE = 20;

    public ErrorText(String summary, String details) {
        this(summary, details, "", 0);
    }

    /** Creates a text that every operator may read. It must not quote the message body. */
    public static ErrorText of(String summary) {
        return new ErrorText(summary, "");
    }

    /** Creates a text without a summary, which is hidden like the message body. */
    public static ErrorText ofDetails(String details) {
        return new ErrorText("", details);
    }

    /** Returns this text with a prefix, which must not quote the message body. It is stored before the frames. */
    public ErrorText withPrefix(String prefix) {
        return new ErrorText(prefix + summary, details, frames, prefix.length() + framesAt);
    }

    /** Returns this text with a longer summary. The suffix must not quote the message body. */
    public ErrorText withSuffix(String suffix) {
        return new ErrorText(summary + suffix, details, frames, framesAt);
    }

    public ErrorText withDetails(String other) {
        return new ErrorText(summary, other, frames, framesAt);
    }

    /** Returns this text with the failure's frames. They never displace the summary, and yield to long details. */
    public ErrorText withFramesOf(Throwable failure) {
        int free = ROOM - summary.length();
        int length = Ints.min(StackFrames.MAX_LENGTH, free, Math.max(MIN_FRAMES, free - details.length()));
        return new ErrorText(
                summary,
                details,
                StackFrames.of(failure, length - BEFORE_FRAMES.length() - AFTER_FRAMES.length()),
                framesAt);
    }

    /**
     * Returns this text with the exceptions' messages as its details. If they do not fit, the longest are shortened.
     * Cutting the end instead would lose the root cause's message, which comes last.
     */
    public ErrorText withMessages(List<String> messages) {
        int free = ROOM - storedSummary().length() - SEPARATOR.length() - 2 * messages.size();
        int limit = Integer.MAX_VALUE;
        int left = messages.size();
        for (int length : messages.stream().map(String::length).sorted().toList()) {
            if (length > free / left) {
                limit = Math.max(MIN_MESSAGE, free / left);
                break;
            }
            free -= length;
            left--;
        }
        StringJoiner joined = new StringJoiner(BETWEEN_MESSAGES);
        for (String message : messages) {
            joined.add(Texts.storable(message, limit));
        }
        return withDetails(joined.toString());
    }

    /** Creates the text of a failure that has no details. The summary must not quote the message body. */
    public static ErrorText withoutDetails(String summary) {
        return new ErrorText(summary, NO_DETAILS);
    }

    /** Returns the note that an earlier build stored for a delivered message; null if this text is an error. */
    public @Nullable String note() {
        return summary.startsWith(NOTE) ? summary.substring(NOTE.length()) : null;
    }

    /**
     * Splits a stored error into its parts. Text in an unknown format counts as details, because it may quote
     * the message body.
     */
    public static ErrorText parse(@Nullable String reason, @Nullable String error) {
        ErrorText stored = split(reason, error);
        Matcher block = FRAMES.matcher(stored.summary);
        String frames = block.find()
                ? stored.summary.substring(block.start() + BEFORE_FRAMES.length(), block.end() - AFTER_FRAMES.length())
                : "";
        return new ErrorText(
                LEGACY_DURATION
                        .matcher(block.replaceFirst(""))
                        .replaceAll(iso -> DurationText.of(Duration.parse(iso.group()))),
                stored.details.equals(NO_DETAILS) ? "" : stored.details,
                frames,
                0);
    }

    /** Returns a stored error as it is, but without its frames. */
    public static String withoutFrames(@Nullable String reason, String error) {
        return parse(reason, error).frames.isEmpty()
                ? error
                : FRAMES.matcher(error).replaceFirst("");
    }

    /**
     * Returns a stored error for a database that can't store "‖". Dropping the separator would not do: a reader would
     * then split at the ASCII separator if the details quote that, and show the details before it.
     */
    public static String withAsciiSeparator(String error) {
        int end = error.indexOf(SEPARATOR);
        if (end < 0) {
            return error;
        }
        String details = error.substring(end + SEPARATOR.length());
        return error.substring(0, end) + ASCII_SEPARATOR + (details.isEmpty() ? NO_DETAILS : details);
    }

    private static ErrorText split(@Nullable String reason, @Nullable String error) {
        Reason known = Reason.named(reason);
        if (error == null || (known != null && !known.mayQuoteBody())) {
            return new ErrorText(Strings.nullToEmpty(error), "");
        }
        String separator = error.contains(SEPARATOR) ? SEPARATOR : ASCII_SEPARATOR;
        int end = error.indexOf(separator);
        if (end < 0) {
            return new ErrorText("", error);
        }
        return new ErrorText(error.substring(0, end), error.substring(end + separator.length()));
    }

    /** Returns summary and details as one text for a reader who may see the body. */
    public String whole() {
        if (!hasDetails()) {
            return summary;
        }
        return summary.isEmpty() ? details : summary + ": " + details;
    }

    /** Returns the summary, followed by a reference to the row's {@code LAST_ERROR_} if there are details. */
    public String reported(long row) {
        if (!hasDetails()) {
            return summary.isEmpty() ? "no error is known" : summary;
        }
        return (summary.isEmpty() ? "" : summary + ". ") + "The rest may quote the message: see LAST_ERROR_ of row "
                + row;
    }

    private boolean hasDetails() {
        return !details.isEmpty() && !details.equals(NO_DETAILS);
    }

    /**
     * Returns the stored form for a row with the given reason. Under a reason whose errors never quote the body, every
     * operator may read the whole column, so the details are left out.
     */
    public String stored(@Nullable Reason reason) {
        if (reason != null && !reason.mayQuoteBody()) {
            return withFrames();
        }
        // A text without a separator counts as details. Details that quote a separator need a real one before them.
        boolean onlyDetails =
                storedSummary().isEmpty() && split(null, details).details.equals(details);
        return onlyDetails ? details : stored();
    }

    /** Returns the stored form with the separator, for a row whose reason allows details. */
    public String stored() {
        return storedSummary() + SEPARATOR + details;
    }

    /** Returns the stored form of the parts that every operator may read: the frames and the summary. */
    public String storedSummary() {
        return withFrames().replace("‖", "||");
    }

    private String withFrames() {
        return frames.isEmpty()
                ? summary
                : summary.substring(0, framesAt) + BEFORE_FRAMES + frames + AFTER_FRAMES + summary.substring(framesAt);
    }
}

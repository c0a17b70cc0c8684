package io.github.flowablepubsub.store;

import com.google.common.base.Strings;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.support.Texts;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A message with the keys of the waits that would take it, by which {@link OrderMapper#older} finds its row.
 *
 * <p>{@code OrderMapper.xml} builds the same keys from a wait. Both cut a key that is too long, so such keys may be
 * equal although their waits differ.
 *
 * @param keys the whole correlation key first; empty if no wait is known to take the message
 */
@Internal
public record KeyedMessage(NewMessage message, List<String> keys) {

    private static final int MAX_LENGTH = 255;

    private static final int RESEND_HASH_LENGTH = 32;

    /** Fits no wait. Null is left to the rows that were stored without this column. */
    private static final String NO_KEY = "-";

    /** Returns the value of {@code MATCH_KEY_}. */
    public String matchKey() {
        return matchKeyOf(keys);
    }

    /**
     * Returns the value of {@code RESEND_HASH_}, which covers all that a publisher's retry repeats. Null for a message
     * that has a deduplication key, or was entered.
     */
    public @Nullable String resendHash() {
        if (message.dedupKey() != null || isEntered()) {
            return null;
        }
        // Stored format: never change. Each text is preceded by its length, so that no two messages give the same
        // input.
        StringBuilder input = new StringBuilder(message.bodyHash());
        Consumer<String> add =
                text -> input.append(' ').append(text.length()).append(':').append(text);
        Stream.of(message.channel().key(), message.channel().tenantId(), Strings.nullToEmpty(message.orderingKey()))
                .forEach(add);
        new TreeMap<>(Redeliveries.published(message.content().attributes()))
                .forEach((name, value) -> Stream.of(name, value).forEach(add));
        return Keys.sha256(input.toString().getBytes(StandardCharsets.UTF_8)).substring(0, RESEND_HASH_LENGTH);
    }

    /** Returns the value of {@code ENTERED_KEY_}: the key under which an entered message awaits its real one. */
    public @Nullable String enteredKey() {
        return isEntered() ? message.correlationKey() : null;
    }

    private boolean isEntered() {
        return message.messageId().startsWith(InboxMessage.ENTERED);
    }

    static String matchKeyOf(List<String> keys) {
        return keys.isEmpty() ? NO_KEY : keys.get(0);
    }

    /** Returns the further keys, as for waits that use only some of the correlation parameters. Usually empty. */
    List<String> partKeys() {
        return keys.isEmpty() ? keys : keys.subList(1, keys.size());
    }

    /** Returns the key of a wait for an event, from Flowable's hash or {@link MatchKeys#ANY}. */
    public static String ofEvent(String event, String configuration) {
        return cut(configuration + "/" + event);
    }

    /** Returns the key of a wait for a BPMN message, in an instance that has this business key. */
    public static String ofBusinessKey(String message, String process, String businessKey) {
        return cut(businessKey + "/businessKey/" + message + "/" + process);
    }

    /** Returns the key of a wait for a BPMN message, in an instance that has this variable. */
    public static String ofVariable(String message, String process, String variable, VariableValue value) {
        Object text = value.text() != null ? value.text() : value.number();
        if (value.decimal() != null) { // each database formats fractions in its own way
            text = Math.abs(value.decimal()) < 1e15 ? (long) Math.floor(value.decimal()) : 0;
        }
        return cut(text + "/" + value.type() + "/" + variable + "/" + message + "/" + process);
    }

    private static String cut(String key) {
        return Texts.storable(key.substring(0, Math.min(key.length(), MAX_LENGTH)));
    }
}

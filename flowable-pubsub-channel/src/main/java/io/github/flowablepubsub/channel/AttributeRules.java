package io.github.flowablepubsub.channel;

import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.Internal;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Pub/Sub's rules for the names and values of message attributes. */
@Internal
public final class AttributeRules {
    private static final int MAX_ATTRIBUTES = 100;
    private static final int MAX_NAME_BYTES = 256;
    private static final int MAX_VALUE_BYTES = 1024;
    private static final int MAX_ORDERING_KEY_BYTES = 1024;
    private static final int MAX_MESSAGE_BYTES = 10_000_000;

    /** Reserved attribute names that Pub/Sub accepts anyway, because Google's client libraries publish them. */
    private static final Set<String> TRACE_CONTEXT = Set.of("googclient_traceparent", "googclient_tracestate");

    /** Pub/Sub adds a few attributes of its own to a message that may already be at the limits. */
    private static final Pattern ADDED = Pattern.compile("googclient_|CloudPubSubDeadLetter");

    private static final int MAX_ADDED = 20;

    private AttributeRules() {}

    /** Returns why no message from Pub/Sub could have these attributes, and the fix; null if one could. */
    public static @Nullable String problemOfReceived(Map<String, String> attributes) {
        int added = 0;
        int published = 0;
        for (Map.Entry<String, String> attribute : attributes.entrySet()) {
            if (added < MAX_ADDED && ADDED.matcher(attribute.getKey()).lookingAt()) {
                added++;
            } else if (++published > MAX_ATTRIBUTES) {
                return "exceeds Pub/Sub's limit of " + MAX_ATTRIBUTES + " attributes; remove some";
            } else {
                String problem = sizeProblem(attribute.getKey(), attribute.getValue());
                if (problem != null) {
                    return "has an attribute that " + problem;
                }
            }
        }
        return null;
    }

    /** Returns why Pub/Sub would refuse a message whose attributes are each valid, and the fix; otherwise null. */
    public static @Nullable String problemOfSent(PubsubMessage message) {
        if (message.getSerializedSize() > MAX_MESSAGE_BYTES) {
            return "exceeds Pub/Sub's limit of " + MAX_MESSAGE_BYTES + " bytes; send a reference to the data instead";
        } else if (message.getOrderingKeyBytes().size() > MAX_ORDERING_KEY_BYTES) {
            return "has an ordering key above Pub/Sub's limit of " + MAX_ORDERING_KEY_BYTES + " bytes; shorten it";
        }
        return problemOfReceived(message.getAttributesMap());
    }

    /** Returns why Pub/Sub would refuse the attribute, and the fix; null if the attribute is valid. */
    public static @Nullable String problem(String name, String value) {
        if (name.toLowerCase(Locale.ROOT).startsWith("goog") && !TRACE_CONTEXT.contains(name)) {
            return "starts with goog, which Pub/Sub reserves; rename it";
        }
        return sizeProblem(name, value);
    }

    private static @Nullable String sizeProblem(String name, String value) {
        if (name.getBytes(StandardCharsets.UTF_8).length > MAX_NAME_BYTES) {
            return "has a name above Pub/Sub's limit of " + MAX_NAME_BYTES + " bytes; shorten it";
        } else if (value.getBytes(StandardCharsets.UTF_8).length > MAX_VALUE_BYTES) {
            return "has a value above Pub/Sub's limit of " + MAX_VALUE_BYTES + " bytes; send it in the body";
        }
        return null;
    }
}

package io.github.flowablepubsub.server.broker;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.stream.JsonWriter;
import com.google.protobuf.util.Timestamps;
import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.server.support.Internal;
import java.io.IOException;
import java.io.Writer;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Writes messages as human-readable JSON. A body is written as text if it is valid UTF-8. */
@Internal
public final class MessageJson {

    private static final Gson GSON =
            new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();

    private MessageJson() {}

    /** Writes the messages as a JSON array, keeping only one message's text in memory at a time. */
    public static void write(List<PubsubMessage> messages, Writer out) throws IOException {
        JsonWriter json = GSON.newJsonWriter(out).beginArray();
        for (PubsubMessage message : messages) {
            GSON.toJson(fields(message), Map.class, json);
        }
        json.endArray();
        out.write('\n');
    }

    private static Map<String, Object> fields(PubsubMessage message) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("messageId", message.getMessageId());
        fields.put("publishTime", Timestamps.toString(message.getPublishTime()));
        if (!message.getOrderingKey().isEmpty()) {
            fields.put("orderingKey", message.getOrderingKey());
        }
        fields.put("attributes", new TreeMap<>(message.getAttributesMap()));
        if (message.getData().isValidUtf8()) {
            fields.put("body", message.getData().toStringUtf8());
        } else {
            fields.put(
                    "bodyBase64",
                    Base64.getEncoder().encodeToString(message.getData().toByteArray()));
        }
        return fields;
    }
}

package io.github.flowablepubsub.channel;

import static io.github.flowablepubsub.channel.Property.Text.KEY;
import static io.github.flowablepubsub.channel.Property.Text.TOPIC;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelConfig.ConnectionSettings;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The content of an outbound {@code .channel} file of type {@code pubsub}, with placeholders resolved and defaults
 * filled in.
 */
@Internal
public record OutboundChannelConfig(
        @Property(value = "Key of the channel definition.", required = true, text = KEY) String key,
        @Property(value = "Direction of the channel.", required = true, words = "outbound") String channelType,
        @Property(value = "Kind of the channel.", required = true, words = PubSubInboundChannelModel.TYPE) String type,
        @Property("Display name.") @Nullable String name,
        @Property("Description, for display only.") @Nullable String description,
        @Property("Category, for display only.") @Nullable String category,
        @Property("Free for your own use.") @Nullable Object extension,
        @Property(
                        value = "Pub/Sub topic to publish to; a short name belongs to the app's own project.",
                        required = true,
                        text = TOPIC)
                String topic,
        @Property("Where the app's own connection to Pub/Sub is not the right one.") @Nullable
                ConnectionSettings connection,
        @Property("Messages with the same ordering key arrive in order.") @Nullable OrderingKey orderingKey,
        @Property("Pub/Sub attribute that is set to the event key.") @Nullable String eventKeyAttribute,
        @Property(
                        value = "Format of the body.",
                        words = {"json", "xml", "expression"})
                String serializerType,
        @Property("Bean that writes the body.") @Nullable String serializerDelegateExpression,
        @Property("Bean that does all of Flowable's outbound pipeline.") @Nullable String pipelineDelegateExpression,
        @Property("How messages are published.") PublisherSettings publisher,
        @Property("Fixed attributes of every message; a header field of the same name takes precedence.")
                Map<String, String> attributes,
        @Property("Sends CloudEvents in binary content mode.") @Nullable CloudEvents cloudEvents) {

    /** Copies the attributes; null becomes an empty map. */
    public OutboundChannelConfig {
        attributes = attributes == null ? Map.of() : Map.copyOf(attributes);
    }

    /** The context attributes of the CloudEvents that a channel sends. */
    public record CloudEvents(
            @Property(value = "ce-source, a URI reference.", required = true) String source,
            @Property("ce-type; the event key if not set.") @Nullable String type,
            @Property("Payload field whose value is ce-subject.") @Nullable String subjectField) {}

    /** The source of a message's ordering key, in the same form as {@code recordKey} in Flowable's Kafka channel. */
    public record OrderingKey(
            @Property("The same key for all messages.") @Nullable String fixedValue,
            @Property("Payload field whose value is the key.") @Nullable String eventField,
            @Property("Bean that finds the key: a Function of the OutboundEvent.") @Nullable
                    String delegateExpression) {}

    /**
     * The {@code publisher} section of an outbound channel's file: the publish timeout, and how long a send is retried.
     */
    public record PublisherSettings(
            @Property(
                            value = "How long Pub/Sub may take to confirm a message before its job fails.",
                            min = "PT1S",
                            max = "PT10M")
                    Duration timeout,
            @Property(
                            "How long a send job is retried after transient failures; PT0S leaves them to Flowable's retries.")
                    Duration giveUpAfter) {}

    /** Returns whether Flowable's JSON or XML serializer writes the body, and not a bean of the application. */
    public boolean usesStockSerializer() {
        return pipelineDelegateExpression == null && !serializerType.equals("expression");
    }
}

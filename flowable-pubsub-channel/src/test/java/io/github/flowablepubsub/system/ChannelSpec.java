package io.github.flowablepubsub.system;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.server.SubscriptionOptions;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The options of one test channel and its Pub/Sub subscription. The topic and the subscription are named after the
 * channel's key.
 *
 * @param deduplicationKey the value of {@code policy.deduplication.key}
 * @param cap the value of {@code consumer.maxConcurrentDeliveries}
 * @param streams the value of {@code consumer.parallelPullCount}
 * @param expires whether the time to live is so short that messages expire during the test
 * @param givesUp whether retries end so soon that a failing message is parked during the test
 * @param tenants whether the channel reads a tenant from each message; see {@link Tenants}
 */
record ChannelSpec(
        String key,
        boolean afterCorrelation,
        boolean orderingKeys,
        boolean deadLetterTopic,
        boolean strict,
        boolean waitsForParked,
        String deduplicationKey,
        int cap,
        int streams,
        int pauseAtBacklog,
        boolean expires,
        boolean discardsExpired,
        boolean givesUp,
        boolean tenants,
        Routing routing) {

    static final Duration SHORT_TIME_TO_LIVE = Duration.ofMillis(800);
    private static final int DELIVERY_ATTEMPTS = 5;

    ChannelId id() {
        return new ChannelId(key, "");
    }

    String deadLetterTopicName() {
        return key + "-dead";
    }

    boolean hasBpmnMessages() {
        return routing == Routing.BPMN_MESSAGES;
    }

    boolean hasLookup() {
        return routing == Routing.LOOKUP;
    }

    boolean deduplicates() {
        return !deduplicationKey.equals("none");
    }

    /**
     * Returns whether the channel's topic has an Avro schema, as one of the three channels of each {@link History}
     * does.
     */
    boolean hasSchema() {
        return key.hashCode() % 3 == 0;
    }

    Duration timeToLive() {
        return expires ? SHORT_TIME_TO_LIVE : Duration.ofDays(7);
    }

    SubscriptionOptions subscription() {
        SubscriptionOptions options = (orderingKeys ? SubscriptionOptions.ordered() : SubscriptionOptions.DEFAULT)
                .withRetryPolicy(Duration.ofMillis(20));
        return deadLetterTopic ? options.withDeadLetterTopic(deadLetterTopicName(), DELIVERY_ATTEMPTS) : options;
    }

    /**
     * Returns the JSON of the {@code .channel} file. The consumer settings differ for each {@code revision}, so
     * deploying a new revision replaces the channel's subscribers.
     */
    String file(int revision) {
        String policy =
                """
                {"ack": "%s", "order": "%s", "deduplication": {"key": "%s"} %s %s}
                """
                        .formatted(
                                afterCorrelation ? "afterCorrelation" : "afterStore",
                                strict ? "strict" : "correlationKey",
                                deduplicationKey,
                                afterCorrelation
                                        ? ", \"parking\": {\"onLeftover\": \"" + onLeftover() + "\"}"
                                        : inboxPolicy(),
                                hasLookup() ? ", \"expectWithin\": \"P1D\"" : broadcastPolicy());
        String more =
                """
                , "messageIdOutputName": "messageId",
                "consumer": {"maxConcurrentDeliveries": %d, "parallelPullCount": %d, "pauseAtBacklog": %d, "maxOutstandingMessages": %d}
                """
                        .formatted(cap, streams, pauseAtBacklog, 1000 + revision);
        more += ", \"eventFilter\": " + RenamedFilterAttribute.filter(revision);
        if (tenants) {
            more += ", \"channelEventTenantIdDetection\": {\"jsonPointerExpression\": \"/tenant\"}";
        }
        if (hasBpmnMessages()) {
            more += ", \"correlation\": " + MessageModel.correlation(this);
        } else if (hasLookup()) {
            more += ", \"receiverDelegateExpression\": \"${" + LookupModel.BEAN + "}\"";
            more += ", \"awaitedAt\": " + WaitsInvariant.awaitedAt();
        }
        if (hasSchema()) {
            more += ", \"deserializerType\": \"avro\", \"schema\": {\"resource\": \"%s\", \"encoding\": \"json\"}"
                    .formatted(SchemaOutage.SCHEMA);
        }
        return Models.channel(key, key, policy, "{\"jsonField\": \"type\"}", more);
    }

    private String broadcastPolicy() {
        return ", \"events\": {\"announced\": {\"cardinality\": \"all\" %s}}"
                .formatted(afterCorrelation ? "" : ", \"buffer\": {\"timeToLive\": \"PT0S\"}");
    }

    private String inboxPolicy() {
        return """
                , "buffer": {"timeToLive": "%s"},
                "retry": {"initialDelay": "PT0.04S", "maxDelay": "PT0.2S", "giveUpAfter": "%s"},
                "parking": {"onNoMatch": "%s", "laterMessages": "%s", "onLeftover": "%s"}
                """
                .formatted(
                        timeToLive(),
                        givesUp ? "PT0.05S" : "P1D",
                        discardsExpired ? "discard" : "park",
                        waitsForParked ? "wait" : "continue",
                        onLeftover());
    }

    /** With BPMN messages, shipping and billing are instances of one process, with the same business key. */
    private String onLeftover() {
        return hasBpmnMessages() ? "deliver" : "park";
    }

    /** Returns the channel's key, its ack mode and its non-default options, as one line of text. */
    String describe() {
        return Stream.of(
                        afterCorrelation ? "afterCorrelation" : "afterStore",
                        orderingKeys ? "ordering keys" : "",
                        deadLetterTopic ? "dead-letter topic" : "",
                        hasSchema() ? "Avro" : "",
                        tenants ? "tenants" : "",
                        hasBpmnMessages() ? "BPMN messages" : "",
                        hasLookup() ? "look-up" : "",
                        strict ? "strict" : "",
                        waitsForParked ? "laterMessages wait" : "",
                        deduplicates() ? "deduplication " + deduplicationKey : "",
                        cap > 0 ? "cap " + cap : "",
                        streams > 1 ? streams + " streams" : "",
                        pauseAtBacklog > 0 ? "pauseAtBacklog " + pauseAtBacklog : "",
                        expires ? "timeToLive " + timeToLive() : "",
                        discardsExpired ? "onNoMatch discard" : "",
                        givesUp ? "gives up early" : "")
                .filter(option -> !option.isEmpty())
                .collect(Collectors.joining(", ", key + ": ", ""));
    }

    @Override
    public String toString() {
        return key;
    }
}

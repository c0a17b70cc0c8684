package io.github.flowablepubsub.server.broker;

import com.google.protobuf.util.Timestamps;
import com.google.pubsub.v1.PubsubMessage;

/**
 * A message that has used up its delivery attempts. No message with the same ordering key is delivered until forwarding
 * to the dead-letter topic has succeeded or failed.
 *
 * @param topic full name of the dead-letter topic
 * @param attempts how many times the message was delivered
 */
record DeadLetter(Lane lane, QueuedMessage message, String topic, int attempts) {

    private static final String PREFIX = "CloudPubSubDeadLetterSource";

    /** Returns the message to publish to the dead-letter topic, with attributes that name its source. */
    PubsubMessage wrapped(String subscription) {
        PubsubMessage original = message.message();
        return original.toBuilder()
                .putAttributes(PREFIX + "DeliveryCount", Integer.toString(attempts))
                .putAttributes(PREFIX + "Subscription", ResourceNames.id(subscription))
                .putAttributes(PREFIX + "SubscriptionProject", ResourceNames.project(subscription))
                .putAttributes(PREFIX + "TopicPublishTime", Timestamps.toString(original.getPublishTime()))
                .build();
    }
}

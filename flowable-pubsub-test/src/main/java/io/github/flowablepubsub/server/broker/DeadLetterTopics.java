package io.github.flowablepubsub.server.broker;

import com.google.pubsub.v1.PubsubMessage;

/** Forwards messages to dead-letter topics. */
interface DeadLetterTopics {

    /**
     * Publishes the message to the dead-letter topic. Returns false if the topic no longer exists. Must not be called
     * with a lock held.
     */
    boolean forward(String topic, PubsubMessage message);
}

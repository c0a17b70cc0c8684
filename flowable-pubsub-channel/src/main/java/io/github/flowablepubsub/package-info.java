/**
 * Google Cloud Pub/Sub channels for Flowable's event registry, built on a transactional inbox.
 *
 * <p>{@code subscriber} pulls a message, has {@code store} write its row, and acks it. {@code delivery} then chooses
 * its lane and triggers its receivers. {@code docs/contributing/architecture.md} follows a message class by class, and
 * {@code docs/delivery.md} states the delivery guarantees.
 */
@NullMarked
package io.github.flowablepubsub;

import org.jspecify.annotations.NullMarked;

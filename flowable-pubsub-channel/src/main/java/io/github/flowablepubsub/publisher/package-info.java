/**
 * Publishes events of the process engine to Pub/Sub topics. Flowable's asynchronous send-event job serves as the
 * transactional outbox. Any other send becomes a row of the {@code Outbox}: {@code CallerSends} publishes it after the
 * commit, and {@code OutboxRelay} retries and removes it.
 *
 * <p>{@code PubSubPublisher} retries a failed send within the job, behind the topic's {@code CircuitBreaker}.
 * {@code SendJobRetries} then reschedules the job, and {@code SendJobLocks} releases one that stays locked.
 */
@NullMarked
package io.github.flowablepubsub.publisher;

import org.jspecify.annotations.NullMarked;

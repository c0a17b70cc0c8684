/**
 * Publishes events of the process engine to Pub/Sub topics. Flowable's asynchronous send-event job serves as the
 * transactional outbox. {@code BeforeCommit} keeps a synchronous send until the transaction is about to commit.
 *
 * <p>{@code PubSubPublisher} retries a failed send within the job, behind the topic's {@code CircuitBreaker}.
 * {@code SendJobRetries} then reschedules the job, and {@code SendJobLocks} releases one that stays locked.
 */
@NullMarked
package io.github.flowablepubsub.publisher;

import org.jspecify.annotations.NullMarked;

/**
 * The internals of the in-memory Pub/Sub server: its gRPC services, topics, subscriptions and leases. Local mode runs
 * them too, so they use neither Flowable nor a test framework.
 */
@org.jspecify.annotations.NullMarked
package io.github.flowablepubsub.server.broker;

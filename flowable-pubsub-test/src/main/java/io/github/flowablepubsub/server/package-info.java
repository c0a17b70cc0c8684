/**
 * An in-memory Google Pub/Sub server for tests and demos, which any Pub/Sub client can call over gRPC, and test support
 * for the inbox. All state ends with the server.
 */
@org.jspecify.annotations.NullMarked
package io.github.flowablepubsub.server;

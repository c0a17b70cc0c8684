/**
 * Chooses the next lane to deliver from: the worker threads, their queue, and the sweep of the inbox table. The relay
 * doubles its workers while half are blocked and messages are due, and shrinks afterwards. If the pool's size cannot be
 * read, the relay grows to 6 workers at most.
 */
@NullMarked
package io.github.flowablepubsub.delivery.relay;

import org.jspecify.annotations.NullMarked;

/** Chooses the next lane to deliver from: the worker threads, their queue, and the sweep of the inbox table. */
@NullMarked
package io.github.flowablepubsub.delivery.relay;

import org.jspecify.annotations.NullMarked;

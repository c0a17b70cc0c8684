/** Builds all Pub/Sub clients, with each channel's endpoint and credentials. */
@NullMarked
package io.github.flowablepubsub.connection;

import org.jspecify.annotations.NullMarked;

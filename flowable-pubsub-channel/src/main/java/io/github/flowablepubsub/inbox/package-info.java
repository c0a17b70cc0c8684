/**
 * The public model of the inbox: messages, their states and reasons, filters and hooks. It runs no SQL.
 */
@NullMarked
package io.github.flowablepubsub.inbox;

import org.jspecify.annotations.NullMarked;

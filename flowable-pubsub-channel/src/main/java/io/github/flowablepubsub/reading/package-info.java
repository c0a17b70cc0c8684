/**
 * Internal: decodes message bodies and maps their values to event fields. Must not know: channel files, the inbox, the Pub/Sub
 * client, and no type of Jackson 3, which only one of the two Flowable lines has.
 */
@NullMarked
package io.github.flowablepubsub.reading;

import org.jspecify.annotations.NullMarked;

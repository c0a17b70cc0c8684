/** Deprecated types that keep older applications compiling. The implementation is in {@code delivery}. */
@NullMarked
package io.github.flowablepubsub.relay;

import org.jspecify.annotations.NullMarked;

/** Deprecated types that keep older applications compiling. The implementation is in {@code operations}. */
@NullMarked
package io.github.flowablepubsub.mirror;

import org.jspecify.annotations.NullMarked;

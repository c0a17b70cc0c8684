/** A long step that goes on after its JVM was killed, as docs/modelling.md shows it. */
@NullMarked
package io.github.flowablepubsub.sample.billing;

import org.jspecify.annotations.NullMarked;

/** The soak test, which injects random faults into a cluster of two nodes. */
@NullMarked
package io.github.flowablepubsub.starter.soak;

import org.jspecify.annotations.NullMarked;

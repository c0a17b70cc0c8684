/**
 * A comparison of six ways to get a message into its process, put through the same faults. It has its own main class,
 * {@link io.github.flowablepubsub.sample.comparison.Comparison}, and is independent of the sample's story.
 */
@NullMarked
package io.github.flowablepubsub.sample.comparison;

import org.jspecify.annotations.NullMarked;

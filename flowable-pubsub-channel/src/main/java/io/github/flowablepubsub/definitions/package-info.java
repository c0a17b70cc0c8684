/**
 * Reads the deployed processes, cases, events and channels. {@code LatestDefinitions} finds their latest versions.
 */
@NullMarked
package io.github.flowablepubsub.definitions;

import org.jspecify.annotations.NullMarked;

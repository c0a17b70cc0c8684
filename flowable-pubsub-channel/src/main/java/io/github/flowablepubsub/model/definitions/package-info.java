/**
 * Reads the deployed processes, cases, events and channels. {@code LatestDefinitions} finds their latest versions.
 * {@code StoredProcesses}, {@code StoredCases} and {@code StoredEvents} read their models, and leave the failures to
 * {@code UnreadableDefinitions}.
 */
@NullMarked
package io.github.flowablepubsub.model.definitions;

import org.jspecify.annotations.NullMarked;

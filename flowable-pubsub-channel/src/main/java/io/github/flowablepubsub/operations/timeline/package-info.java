/**
 * Searches for the instances and messages of one key, and merges their history into a timeline. Also finds keys that
 * are spelled differently, and lists an instance's variables.
 */
@NullMarked
package io.github.flowablepubsub.operations.timeline;

import org.jspecify.annotations.NullMarked;

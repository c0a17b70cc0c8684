/** Reads the deployed processes, cases and events. */
@NullMarked
package io.github.flowablepubsub.model;

import org.jspecify.annotations.NullMarked;

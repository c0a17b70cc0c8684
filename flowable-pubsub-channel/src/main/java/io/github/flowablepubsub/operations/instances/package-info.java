/**
 * Queries the state of process and case instances: what they wait for, what they have yet to send, and which of their
 * jobs have failed or are late.
 */
@NullMarked
package io.github.flowablepubsub.operations.instances;

import org.jspecify.annotations.NullMarked;

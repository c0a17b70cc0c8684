/**
 * Queries process instances: what they wait for, what they have yet to send, their timelines and diagrams.
 */
@NullMarked
package io.github.flowablepubsub.instances;

import org.jspecify.annotations.NullMarked;

/**
 * Queries process instances: what they wait for, what they have yet to send, their timelines and diagrams. Its monitors
 * run such queries periodically, for health, metrics and the log.
 */
@NullMarked
package io.github.flowablepubsub.instances;

import org.jspecify.annotations.NullMarked;

/**
 * Clears the bodies of finished messages and deletes their inbox rows, after passing the messages to any archive hooks.
 */
@NullMarked
package io.github.flowablepubsub.operations.retention;

import org.jspecify.annotations.NullMarked;

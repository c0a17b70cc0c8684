/**
 * Reads the deployed models, events and channels, and runs the model check on them.
 */
@NullMarked
package io.github.flowablepubsub.modelcheck.deployments;

import org.jspecify.annotations.NullMarked;

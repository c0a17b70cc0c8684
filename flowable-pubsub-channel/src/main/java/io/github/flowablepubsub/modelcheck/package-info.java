/**
 * The rules of the model check: pure functions from what is {@link io.github.flowablepubsub.modelcheck.Deployed} to
 * findings. A rule stays silent where an expression or a bean decides, because a false finding teaches users to ignore
 * the check.
 */
@NullMarked
package io.github.flowablepubsub.modelcheck;

import org.jspecify.annotations.NullMarked;

/** Checks that an instance's path does not depend on the load. Start with {@code SamePathTest}. */
@NullMarked
package io.github.flowablepubsub.system.paths;

import org.jspecify.annotations.NullMarked;

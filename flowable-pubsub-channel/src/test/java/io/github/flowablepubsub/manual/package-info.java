/** Tests that follow the README and the manual, and run their examples. */
@NullMarked
package io.github.flowablepubsub.manual;

import org.jspecify.annotations.NullMarked;

/** Tests that run the manual's examples and follow its advice under Spring Boot. */
@NullMarked
package io.github.flowablepubsub.starter.manual;

import org.jspecify.annotations.NullMarked;

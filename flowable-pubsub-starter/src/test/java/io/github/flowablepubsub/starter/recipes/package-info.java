/** Tests the recipes as their users would: all in one Spring Boot app, and with the test kit alone. */
@NullMarked
package io.github.flowablepubsub.starter.recipes;

import org.jspecify.annotations.NullMarked;

/**
 * Integrates the plugin with Spring Boot: configures it from application properties and beans, hooks it into the
 * engines, and starts and stops it with the application context.
 */
@NullMarked
package io.github.flowablepubsub.starter;

import org.jspecify.annotations.NullMarked;

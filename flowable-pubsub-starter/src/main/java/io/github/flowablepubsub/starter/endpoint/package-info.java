/**
 * The actuator endpoint {@code pubsubinbox}: its routes, access rules, JSON views and the console.
 */
@NullMarked
package io.github.flowablepubsub.starter.endpoint;

import org.jspecify.annotations.NullMarked;

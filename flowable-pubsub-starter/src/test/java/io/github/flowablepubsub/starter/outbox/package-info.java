/** Sends without a job, in the transactions of a Spring Boot app. */
@NullMarked
package io.github.flowablepubsub.starter.outbox;

import org.jspecify.annotations.NullMarked;

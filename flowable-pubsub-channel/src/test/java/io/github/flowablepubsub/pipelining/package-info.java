/** Compares deliveries with and without pipelining, and counts their round trips. */
package io.github.flowablepubsub.pipelining;

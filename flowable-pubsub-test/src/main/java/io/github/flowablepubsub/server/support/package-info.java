/** What all packages of the test kit share. Depends on none of them. */
@org.jspecify.annotations.NullMarked
package io.github.flowablepubsub.server.support;

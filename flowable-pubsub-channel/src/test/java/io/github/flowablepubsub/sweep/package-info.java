/** Fails each statement and commit of a fixed story in turn, and checks the guarantees afterwards. */
package io.github.flowablepubsub.sweep;

/** Tests what differs between Flowable versions. {@code compatibility/lines/run} runs them on the older ones. */
package io.github.flowablepubsub.version;

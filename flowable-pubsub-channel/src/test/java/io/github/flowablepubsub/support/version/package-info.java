/**
 * Tests behaviour that differs between Flowable versions. {@code compatibility/lines/run} runs these tests on the older
 * versions.
 */
package io.github.flowablepubsub.support.version;

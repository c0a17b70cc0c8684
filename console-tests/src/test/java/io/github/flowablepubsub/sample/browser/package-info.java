/** Drives a headless browser for the tests of the console and of Flowable's Admin UI. */
@NullMarked
package io.github.flowablepubsub.sample.browser;

import org.jspecify.annotations.NullMarked;

/**
 * Holds everything that differs between the supported versions of Flowable. No other package checks a version.
 */
@NullMarked
package io.github.flowablepubsub.support.version;

import org.jspecify.annotations.NullMarked;

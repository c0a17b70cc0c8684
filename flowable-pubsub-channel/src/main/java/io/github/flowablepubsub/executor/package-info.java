/**
 * Releases the instance locks that Flowable's async executor forgets. This is the only package that acts on the
 * application's own jobs. It knows nothing of channels or messages.
 */
@NullMarked
package io.github.flowablepubsub.executor;

import org.jspecify.annotations.NullMarked;

/** Reports the work that Flowable drops when it cancels a job. This code runs in the application's transactions. */
@NullMarked
package io.github.flowablepubsub.engine.cancellation;

import org.jspecify.annotations.NullMarked;

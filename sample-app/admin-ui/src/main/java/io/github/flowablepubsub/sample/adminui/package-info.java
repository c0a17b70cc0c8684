/** Flowable's Admin UI, assembled from artifacts on Maven Central, for inspecting the sample through its REST API. */
@NullMarked
package io.github.flowablepubsub.sample.adminui;

import org.jspecify.annotations.NullMarked;

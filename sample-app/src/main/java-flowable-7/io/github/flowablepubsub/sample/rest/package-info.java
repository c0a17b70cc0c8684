/**
 * Secures Flowable's process REST API for the Admin UI, and prints its address on the terminal. Only part of the build
 * with Flowable 7.2, with which it was tested.
 */
@NullMarked
package io.github.flowablepubsub.sample.rest;

import org.jspecify.annotations.NullMarked;

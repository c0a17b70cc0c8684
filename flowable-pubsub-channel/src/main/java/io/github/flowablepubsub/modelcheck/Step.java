package io.github.flowablepubsub.modelcheck;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A place on a token's way through a process: an element, or the job that enters or leaves it. {@link Steps} names each
 * step by a key.
 *
 * @param element the id of the element
 * @param next the keys of the steps that can follow
 * @param waits whether the token stays until something from outside triggers it
 * @param isJob whether the token stays until a job runs, which has work to do
 * @param called the key of the process that a call activity calls
 * @param interrupters what can end the token at a job or call activity
 */
record Step(
        String element,
        List<String> next,
        boolean waits,
        boolean isJob,
        @Nullable String called,
        List<Interrupter> interrupters) {

    /** An interrupting event, or an end event that also ends other branches. */
    record Interrupter(String id, boolean isEndEvent) {}
}

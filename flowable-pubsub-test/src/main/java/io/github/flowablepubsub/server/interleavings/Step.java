package io.github.flowablepubsub.server.interleavings;

/**
 * Something that can happen next in a run.
 *
 * @param id identifies the message, action, job or task within its run
 * @param key names the step alike in all runs, as in {@code m2} or {@code book[0]}. Unique among the possible steps
 */
record Step(Kind kind, String id, String key) {

    enum Kind {
        MESSAGE,
        ACTION,
        USER_TASK,
        TIMER,
        JOB,
        /** A job that Flowable creates again and again until other jobs have ended. */
        POLLING_JOB;

        boolean canBeOvertaken() {
            return this == TIMER || this == JOB;
        }
    }

    Step withKey(String other) {
        return new Step(kind, id, other);
    }
}

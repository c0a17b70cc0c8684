package io.github.flowablepubsub.reading;

/** A body in JSON's data model, streamed in the same order each time. */
@FunctionalInterface
interface TreeSource {
    void accept(TreeVisitor visitor);

    /** A second name under which a member is found. */
    default String alias(String name) {
        return name;
    }
}

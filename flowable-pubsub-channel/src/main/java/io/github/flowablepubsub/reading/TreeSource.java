package io.github.flowablepubsub.reading;

/** A body in JSON's data model, streamed in the same order each time. */
@FunctionalInterface
interface TreeSource {
    void accept(TreeVisitor visitor);

    /** Returns a second name under which a member can be found; by default the name itself. */
    default String alias(String name) {
        return name;
    }

    /** Returns whether a member replaces an earlier one of its name. Otherwise {@link UniqueNames} applies. */
    default boolean lastNameWins() {
        return false;
    }

    /** Returns whether the body is a Protobuf message that sets no field; see {@link Body#hasOnlyDefaults}. */
    default boolean hasOnlyDefaults() {
        return false;
    }
}

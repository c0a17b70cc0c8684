package io.github.flowablepubsub.modelcheck;

import io.github.flowablepubsub.support.NearMiss;
import java.util.Collection;

/** Phrases that several rules use. */
final class Wording {

    private Wording() {}

    /** Returns a question with the most similar known name and a trailing space; empty if no name is similar. */
    static String didYouMean(String typed, Collection<String> known) {
        return NearMiss.closest(typed, known)
                .map(name -> "Did you mean " + name + "? ")
                .orElse("");
    }
}

package io.github.flowablepubsub.sample;

import java.util.List;

/** A bean that adds lines, such as a URL, to what the sample prints when it stays up after the story. */
public interface Hint {

    /** Returns the lines to print, without indentation. */
    List<String> lines();
}

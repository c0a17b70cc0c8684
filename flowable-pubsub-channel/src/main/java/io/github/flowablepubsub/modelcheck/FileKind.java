package io.github.flowablepubsub.modelcheck;

import io.github.flowablepubsub.Internal;

/** The three kinds of files that must fit together. */
@Internal
public enum FileKind {
    CHANNEL,
    EVENT,
    MODEL
}

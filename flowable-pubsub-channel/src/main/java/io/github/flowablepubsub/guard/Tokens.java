package io.github.flowablepubsub.guard;

import io.github.flowablepubsub.Internal;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.jspecify.annotations.Nullable;

/** Reads tokens for the guards, in the running command. */
@Internal
public interface Tokens {

    /** Returns the execution with this id; null if there is none. */
    @Nullable
    ExecutionEntity find(String id);

    /** Asks the database whether the token is unchanged, and has no job that would move it. */
    boolean isResting(ExecutionEntity token);
}

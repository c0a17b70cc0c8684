package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.guard.Tokens;
import io.github.flowablepubsub.store.InboxSession;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.jspecify.annotations.Nullable;

/** Reads tokens from the engine's tables. */
record StoredTokens(Receivers receivers) implements Tokens {

    @Override
    public @Nullable ExecutionEntity find(String id) {
        return receivers.findExecution(id);
    }

    @Override
    public boolean isResting(ExecutionEntity token) {
        return InboxSession.of(Context.getCommandContext()).engine().countResting(token.getId(), token.getRevision())
                > 0;
    }
}

package io.github.flowablepubsub.guard;

import io.github.flowablepubsub.pipelining.Pipeline;
import io.github.flowablepubsub.pipelining.TriggerReads;
import io.github.flowablepubsub.support.Texts;
import io.github.flowablepubsub.support.version.FlowableFields;
import org.flowable.common.engine.impl.interceptor.Command;
import org.flowable.engine.impl.cmd.TriggerCmd;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.engine.impl.persistence.entity.ExecutionEntityImpl;
import org.jspecify.annotations.Nullable;

/** Refuses an action's {@code trigger} before any step runs, if its token has moved on or only seems to wait. */
record TriggerCheck(Tokens tokens, ReadRevisions revisions) {

    /**
     * Checks a call of the action.
     *
     * @param found the token that the look-up has found last, which is probably the one that its action triggers
     */
    void check(Command<?> command, @Nullable ExecutionEntity found) {
        if (!(command instanceof TriggerCmd trigger)) {
            return;
        }
        String id = FlowableFields.triggeredExecutionId(trigger);
        if (found != null && found.getId().equals(id) && !FlowableFields.isAsync(trigger)) {
            Pipeline.current().expect(() -> TriggerReads.of(found, FlowableFields.hasVariables(trigger)));
        }
        if (id != null && tokens.find(id) instanceof ExecutionEntityImpl token) {
            revisions.requireCurrent(token);
            // triggerAsync only adds an exclusive job, which is Flowable's own way to answer a step that still runs.
            if (!FlowableFields.isAsync(trigger) && PendingContinuations.isPending(token, tokens)) {
                throw new LookupMistakeException(
                        "The action triggered activity "
                                + Texts.printable(token.getActivityId())
                                + " before its asynchronous job had finished, and was"
                                + " rolled back. Trigger it only after that job has run; see docs/look-up.md#asynchronous-waits");
            }
        }
    }
}

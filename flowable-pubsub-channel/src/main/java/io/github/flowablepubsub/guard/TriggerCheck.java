package io.github.flowablepubsub.guard;

import io.github.flowablepubsub.support.Texts;
import io.github.flowablepubsub.support.version.FlowableFields;
import org.flowable.common.engine.impl.interceptor.Command;
import org.flowable.engine.impl.cmd.TriggerCmd;
import org.flowable.engine.impl.persistence.entity.ExecutionEntityImpl;

/** Refuses an action's {@code trigger} before any step runs, if its token has moved on or only seems to wait. */
record TriggerCheck(Tokens tokens, ReadRevisions revisions) {

    void check(Command<?> command) {
        if (!(command instanceof TriggerCmd trigger)) {
            return;
        }
        String id = FlowableFields.triggeredExecutionId(trigger);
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

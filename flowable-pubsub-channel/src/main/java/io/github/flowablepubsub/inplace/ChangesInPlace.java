package io.github.flowablepubsub.inplace;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.guard.InPlaceSaver;
import io.github.flowablepubsub.guard.ReadRevisions;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.interceptor.Command;
import org.flowable.common.engine.impl.persistence.cache.EntityCache;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.jspecify.annotations.Nullable;

/** Holds the values and entities that the calls of a look-up and its action return, and saves their changes. */
@Internal
public final class ChangesInPlace implements InPlaceSaver {

    private final EntityCache cache = CommandContextUtil.getEntityCache();
    private final WriteBacks writeBacks;
    private final HeldValues values;
    private final HeldEntities entities;

    /** Creates the saver for one answer of a look-up, in the current command. */
    public ChangesInPlace(ReadRevisions revisions) {
        this.writeBacks = new WriteBacks(revisions);
        this.values = new HeldValues(revisions, writeBacks::run);
        this.entities = new HeldEntities(revisions, writeBacks::run);
    }

    @Override
    public void noteCall(Command<?> command, @Nullable Object result) {
        entities.noteCall(cache, command, result);
        values.noteCall(Context.getCommandContext(), command, result);
    }

    @Override
    public void noteLazyLoads() {
        entities.noteLazyLoads(cache);
        values.noteLazyLoads(Context.getCommandContext());
    }

    @Override
    public void saveBefore(Command<?> command) {
        entities.saveBefore(command);
        values.saveBefore(command);
    }

    @Override
    public void refreshArgumentsOf(Command<?> command) {
        entities.refreshTasksOf(command);
    }

    @Override
    public void saveAtEnd() {
        entities.saveAtEnd();
        values.saveAtEnd();
        writeBacks.requireNoneUndone();
    }
}

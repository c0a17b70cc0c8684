package io.github.flowablepubsub.inplace;

import io.github.flowablepubsub.guard.ReadRevisions;
import java.util.ArrayList;
import java.util.List;
import org.flowable.common.engine.impl.db.HasRevision;
import org.flowable.common.engine.impl.persistence.cache.EntityCache;
import org.flowable.common.engine.impl.persistence.entity.Entity;
import org.flowable.engine.impl.util.CommandContextUtil;

/**
 * Writes the changes in place, and checks that they are still there when an action ends. Such a change is saved with the next call,
 * which may be inside a savepoint that the application then rolls back.
 */
final class WriteBacks {

    private final ReadRevisions revisions;
    private final List<Entity> updated = new ArrayList<>();

    WriteBacks(ReadRevisions revisions) {
        this.revisions = revisions;
    }

    void run(Runnable write) {
        boolean unused = revisions.inNestedCommand(
                () -> {
                    write.run();
                    return true;
                },
                written -> note(CommandContextUtil.getEntityCache()));
    }

    private void note(EntityCache flushed) {
        flushed.getAllCachedEntities().values().stream()
                .flatMap(ofClass -> ofClass.values().stream())
                .filter(cached -> !cached.getEntity().isInserted() && cached.hasChanged())
                .forEach(cached -> updated.add(cached.getEntity()));
    }

    void requireNoneUndone() {
        for (Entity entity : updated) {
            if (entity instanceof HasRevision written
                    && CommandContextUtil.getDbSqlSession().selectById(entity.getClass(), entity.getId())
                            instanceof HasRevision now
                    && now.getRevision() < written.getRevision()) {
                throw InPlaceErrors.mistake(
                        "The action changed a value or task in place, and its rollback to a"
                                + " savepoint undid that. All was rolled back. Call setVariable or saveTask before the savepoint");
            }
        }
    }
}

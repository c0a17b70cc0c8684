package io.github.flowablepubsub.guard;

import com.google.common.collect.Sets;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.flowable.common.engine.impl.persistence.cache.CachedEntity;
import org.flowable.common.engine.impl.persistence.entity.ByteArrayEntity;
import org.flowable.common.engine.impl.persistence.entity.Entity;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.engine.runtime.ActivityInstance;
import org.flowable.engine.task.Comment;
import org.flowable.eventsubscription.api.EventSubscription;
import org.flowable.identitylink.api.IdentityLinkInfo;
import org.flowable.job.api.JobInfo;
import org.flowable.variable.api.delegate.VariableScope;
import org.flowable.variable.api.persistence.entity.VariableInstance;

/**
 * Tells whether the running engine command has changed a process or case instance since a given moment. Sees only what
 * Flowable has in its entity cache, and runs no SQL.
 */
final class EntityChanges {

    /**
     * Copying states is slow, and would take quadratic time in a consumer with many calls. In a larger cache, a mere
     * update of an entity that was already loaded goes unnoticed. Each step of a process also inserts an entity.
     */
    private static final int MAX_COPIED_STATES = 100;

    private final List<CachedEntity> before = cachedPartsOfInstances();
    private final int deletedBefore = countDeleted(before);
    private final IdentityHashMap<Entity, Object> statesBefore = new IdentityHashMap<>();

    private EntityChanges() {
        if (before.size() <= MAX_COPIED_STATES) {
            before.forEach(cached ->
                    statesBefore.put(cached.getEntity(), cached.getEntity().getPersistentState()));
        }
    }

    static EntityChanges fromNow() {
        return new EntityChanges();
    }

    boolean any() {
        Set<Entity> known = Sets.newIdentityHashSet();
        before.forEach(cached -> known.add(cached.getEntity()));
        List<CachedEntity> now = cachedPartsOfInstances();
        return countDeleted(now) != deletedBefore
                || now.stream()
                        .anyMatch(cached -> known.contains(cached.getEntity())
                                ? isUpdated(cached.getEntity())
                                : cached.getEntity().isInserted() || cached.hasChanged());
    }

    /** Forgets the command's changes, if all of them are updates. */
    static void dropIfOnlyUpdates() {
        var cache = CommandContextUtil.getEntityCache().getAllCachedEntities();
        boolean onlyUpdates = cache.values().stream()
                .flatMap(ofType -> ofType.values().stream())
                .map(CachedEntity::getEntity)
                .noneMatch(entity -> entity.isInserted() || entity.isDeleted());
        if (onlyUpdates) {
            cache.clear();
        }
    }

    private boolean isUpdated(Entity entity) {
        return statesBefore.containsKey(entity)
                && !Objects.equals(statesBefore.get(entity), entity.getPersistentState());
    }

    private static int countDeleted(List<CachedEntity> entities) {
        int deleted = 0;
        for (CachedEntity cached : entities) {
            deleted += cached.getEntity().isDeleted() ? 1 : 0;
        }
        return deleted;
    }

    private static List<CachedEntity> cachedPartsOfInstances() {
        List<CachedEntity> parts = new ArrayList<>();
        CommandContextUtil.getEntityCache().getAllCachedEntities().forEach((type, ofType) -> {
            if (isPartOfInstance(type)) {
                parts.addAll(ofType.values());
            }
        });
        return parts;
    }

    /** Executions, tasks, cases and plan items are variable scopes. Definitions are left out: reading may load them. */
    private static boolean isPartOfInstance(Class<?> type) {
        return VariableScope.class.isAssignableFrom(type)
                || VariableInstance.class.isAssignableFrom(type)
                || ByteArrayEntity.class.isAssignableFrom(type)
                || ActivityInstance.class.isAssignableFrom(type)
                || EventSubscription.class.isAssignableFrom(type)
                || IdentityLinkInfo.class.isAssignableFrom(type)
                || Comment.class.isAssignableFrom(type)
                || JobInfo.class.isAssignableFrom(type);
    }
}

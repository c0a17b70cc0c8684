package io.github.flowablepubsub.support.version;

import com.google.common.base.Strings;
import io.github.flowablepubsub.Internal;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.flowable.eventsubscription.api.EventSubscription;

/**
 * Backports the tenant fallback of Flowable 7.2: if a definition is deployed both for the event's tenant and without a
 * tenant, the event starts only the tenant's definition.
 */
@Internal
public final class TenantFallback {

    private TenantFallback() {}

    /**
     * Drops the start events of a definition without a tenant if the event's tenant has deployed its own version of
     * that definition.
     *
     * @param found the BPMN or the CMMN event subscriptions that Flowable found for an event with a tenant
     */
    public static List<EventSubscription> withoutOverriddenStarts(
            List<EventSubscription> found, Function<EventSubscription, String> definitionKey) {
        if (found.stream().allMatch(TenantFallback::hasTenant)) {
            return found;
        }
        Set<String> own = found.stream()
                .filter(each -> isStart(each) && hasTenant(each))
                .map(definitionKey)
                .collect(Collectors.toSet());
        return found.stream()
                .filter(each -> hasTenant(each) || !isStart(each) || !own.contains(definitionKey.apply(each)))
                .toList();
    }

    private static boolean hasTenant(EventSubscription subscription) {
        return !Strings.isNullOrEmpty(subscription.getTenantId());
    }

    private static boolean isStart(EventSubscription subscription) {
        return subscription.getProcessInstanceId() == null && subscription.getScopeId() == null;
    }
}

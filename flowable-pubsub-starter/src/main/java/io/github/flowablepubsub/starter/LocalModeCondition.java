package io.github.flowablepubsub.starter;

import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Reads {@code flowable.pubsub.embedded.enabled} as it is bound. {@code ConditionalOnProperty} compares its text. */
final class LocalModeCondition implements Condition {

    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
        return Switches.isOn(context.getEnvironment(), "flowable.pubsub.embedded.enabled", false);
    }
}

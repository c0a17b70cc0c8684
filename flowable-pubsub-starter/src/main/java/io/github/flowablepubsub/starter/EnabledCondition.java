package io.github.flowablepubsub.starter;

import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Reads {@code flowable.pubsub.enabled} as Spring reads any boolean: {@code off} is false, and a typo stops the
 * startup.
 */
final class EnabledCondition implements Condition {

    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
        return isEnabled(context.getEnvironment());
    }

    static boolean isEnabled(Environment environment) {
        return Switches.isOn(environment, "flowable.pubsub.enabled", true);
    }
}

package io.github.flowablepubsub.starter;

import com.google.common.base.CaseFormat;
import io.github.flowablepubsub.support.NearMiss;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Fails start-up if an environment variable or a system property has the plugin's prefix, but names no property. Spring
 * Boot's own check for unknown properties leaves these two sources out.
 */
final class UnknownVariables implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    private static final String PREFIX = "flowable.pubsub";
    private static final Pattern OURS = Pattern.compile("(?i)flowable[._]pubsub[._].+");

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        ConfigurableEnvironment environment = context.getEnvironment();
        if (!EnabledCondition.isEnabled(environment)) {
            return;
        }
        Set<String> unknown = new TreeSet<>();
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (source instanceof MapPropertySource settings && isUnchecked(settings)) {
                Stream.of(settings.getPropertyNames())
                        .filter(name -> OURS.matcher(name).matches())
                        .filter(name ->
                                !KubernetesVariables.isOfService(name, String.valueOf(source.getProperty(name))))
                        .filter(name -> !isBound(name, source))
                        .forEach(name -> unknown.add(name + hint(name)));
            }
        }
        if (!unknown.isEmpty()) {
            throw new IllegalStateException("These environment variables or -D options name no property of the Pub/Sub"
                    + " channel: " + String.join(", ", unknown) + ". Correct them, see"
                    + " docs/configuration.md#application-properties. If one is your own, give it another prefix");
        }
    }

    private static boolean isUnchecked(PropertySource<?> source) {
        return source instanceof SystemEnvironmentPropertySource
                || source.getName().equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
    }

    /** Binds one setting alone, so that Spring's own rules for names decide, and no other source hides it. */
    private static boolean isBound(String name, PropertySource<?> source) {
        Map<String, Object> setting = Map.of(name, "1");
        PropertySource<?> alone = source instanceof SystemEnvironmentPropertySource
                ? new SystemEnvironmentPropertySource(source.getName(), setting)
                : new MapPropertySource(source.getName(), setting);
        try {
            return new Binder(ConfigurationPropertySources.from(alone))
                    .bind(PREFIX, PubSubProperties.class)
                    .isBound();
        } catch (BindException wantsAnotherValue) {
            return true;
        }
    }

    private static String hint(String name) {
        List<String> known = properties(PubSubProperties.class).toList();
        String typed = NearMiss.normalize(name.substring(PREFIX.length()));
        return NearMiss.closest(typed, known, NearMiss::normalize)
                .map(property -> PREFIX + "." + property)
                .map(property -> name.contains(".")
                        ? property
                        : property.replace("-", "").replace('.', '_').toUpperCase(Locale.ROOT))
                .map(proposal -> " (did you mean " + proposal + "?)")
                .orElse("");
    }

    private static Stream<String> properties(Class<?> group) {
        return Stream.of(group.getRecordComponents()).flatMap(component -> {
            String name = CaseFormat.LOWER_CAMEL.to(CaseFormat.LOWER_HYPHEN, component.getName());
            return component.getType().isRecord()
                    ? properties(component.getType()).map(inner -> name + "." + inner)
                    : Stream.of(name);
        });
    }
}

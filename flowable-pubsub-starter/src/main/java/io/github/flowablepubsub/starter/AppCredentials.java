package io.github.flowablepubsub.starter;

import com.google.api.gax.core.CredentialsProvider;
import com.google.auth.Credentials;
import com.google.auth.oauth2.GoogleCredentials;
import com.google.cloud.pubsub.v1.TopicAdminSettings;
import io.github.flowablepubsub.connection.DefaultCredentials;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;

/** Finds the default credentials for channels that configure none, in the order that docs/deployment.md lists. */
record AppCredentials(ConfigurableApplicationContext context) {

    private static final Logger log = LoggerFactory.getLogger(AppCredentials.class);

    private static final String NO_BEAN = "none";
    private static final String SPRING_CLOUD_GCP_BEAN = "googleCredentials";
    private static final String DEFAULT_SCOPES = "DEFAULT_SCOPES";

    /**
     * The result of looking up the application's Google credentials.
     *
     * @param provider the credentials; null for Application Default Credentials
     */
    record Found(@Nullable CredentialsProvider provider, DefaultCredentials defaults) {

        Found(@Nullable CredentialsProvider provider, String source) {
            this(provider, new DefaultCredentials(source));
        }
    }

    Found find(@Nullable String beanName) {
        if (beanName != null && !beanName.equals(NO_BEAN)) {
            return bean(beanName);
        }
        String forPubSub = "spring.cloud.gcp.pubsub.credentials";
        CredentialsProvider key = key(forPubSub);
        if (key != null) {
            return new Found(key, forPubSub);
        }
        List<String> beans = beanName == null
                ? List.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(context, CredentialsProvider.class))
                : List.of();
        Optional<String> primary = beans.stream().filter(this::isPrimary).findFirst();
        if (primary.isPresent()) {
            return bean(primary.get());
        }
        if (beans.contains(SPRING_CLOUD_GCP_BEAN)) {
            return bean(SPRING_CLOUD_GCP_BEAN);
        }
        if (!beans.isEmpty()) {
            log.warn(
                    "The CredentialsProvider beans {} serve only the channels that name them. Set"
                            + " flowable.pubsub.credentials-bean to the bean for all other channels, or to none to confirm this",
                    beans);
        }
        // Read spring.cloud.gcp.credentials.* directly. Spring Cloud GCP creates no bean from these properties if the
        // application has any CredentialsProvider, even one meant for a single channel.
        String general = "spring.cloud.gcp.credentials";
        return new Found(key(general), general);
    }

    private boolean isPrimary(String name) {
        try {
            return context.getBeanFactory().getMergedBeanDefinition(name).isPrimary();
        } catch (NoSuchBeanDefinitionException e) {
            return false; // registered as an instance, without a bean definition
        }
    }

    private Found bean(String name) {
        Object bean = context.containsBean(name) ? context.getBean(name) : null;
        if (bean instanceof CredentialsProvider provider) {
            return new Found(provider, "bean " + name);
        }
        if (bean instanceof Credentials credentials) {
            return new Found(() -> credentials, "bean " + name);
        }
        throw new IllegalArgumentException("flowable.pubsub.credentials-bean is " + name
                + ", but no bean of type CredentialsProvider or com.google.auth.Credentials has that name");
    }

    /**
     * Returns a provider for the JSON credentials in the property {@code location} or {@code encoded-key} under the
     * prefix; null if neither is set. The credentials are read only when a channel connects, so unused, broken
     * credentials can't fail start-up.
     */
    private @Nullable CredentialsProvider key(String prefix) {
        String location = context.getEnvironment().getProperty(prefix + ".location", "");
        String encoded = context.getEnvironment().getProperty(prefix + ".encoded-key", "");
        if (location.isBlank() && encoded.isBlank()) {
            return null;
        }
        List<String> scopes = scopes(prefix);
        return () -> {
            try (InputStream json = location.isBlank()
                    ? new ByteArrayInputStream(Base64.getMimeDecoder().decode(encoded))
                    : context.getResource(location).getInputStream()) {
                return GoogleCredentials.fromStream(json).createScoped(scopes);
            } catch (IOException | RuntimeException e) {
                // Leave out the cause, whose message may quote the secret credentials.
                throw new IOException(
                        "Can't read " + prefix + " (" + e.getClass().getSimpleName()
                                + "). Set location to a JSON credentials file, such as file:/etc/key.json, or encoded-key to its content in Base64");
            }
        };
    }

    private List<String> scopes(String prefix) {
        List<String> scopes = new ArrayList<>();
        Binder.get(context.getEnvironment())
                .bind(prefix + ".scopes", Bindable.listOf(String.class))
                .ifBound(scopes::addAll);
        if (scopes.remove(DEFAULT_SCOPES) || scopes.isEmpty()) {
            scopes.addAll(TopicAdminSettings.getDefaultServiceScopes());
        }
        return scopes;
    }
}

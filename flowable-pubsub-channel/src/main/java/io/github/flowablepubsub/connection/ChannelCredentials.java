package io.github.flowablepubsub.connection;

import com.google.api.gax.core.CredentialsProvider;
import com.google.auth.Credentials;
import io.github.flowablepubsub.channel.DelegateExpressions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.flowable.common.engine.api.FlowableIllegalArgumentException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Selects the credentials of each channel. Thread safe. */
final class ChannelCredentials {

    private static final Logger log = LoggerFactory.getLogger(ChannelCredentials.class);

    private final @Nullable CredentialsProvider app;
    private final DefaultCredentials defaults;
    private final DelegateExpressions beans;
    private final Map<String, CredentialsProvider> byExpression = new ConcurrentHashMap<>();
    private final Set<List<String>> logged = ConcurrentHashMap.newKeySet();

    ChannelCredentials(@Nullable CredentialsProvider app, DefaultCredentials defaults, DelegateExpressions beans) {
        this.app = app;
        this.defaults = defaults;
        this.beans = beans;
    }

    /**
     * Returns a channel's credentials, and logs their source once; null for Application Default Credentials.
     */
    @Nullable
    CredentialsProvider of(String channelKey, @Nullable String expression) {
        CredentialsProvider provider = expression == null ? app : named(channelKey, expression);
        // Keyed by the expression too, because tenants may have channels with the same key.
        if (logged.add(List.of(channelKey, String.valueOf(expression)))) {
            String byDefault = app == null ? "Application Default Credentials" : defaults.source();
            log.info("Channel {} authenticates with {}", channelKey, Objects.requireNonNullElse(expression, byDefault));
        }
        return provider;
    }

    /**
     * Resolves a credentials expression and caches the result, because channels share a gRPC connection only if they
     * use the same provider object.
     */
    private CredentialsProvider named(String channelKey, String expression) {
        CredentialsProvider known = byExpression.get(expression);
        if (known != null) {
            return known;
        }
        CredentialsProvider resolved = resolve(channelKey, expression);
        return Objects.requireNonNullElse(byExpression.putIfAbsent(expression, resolved), resolved);
    }

    private CredentialsProvider resolve(String channelKey, String expression) {
        Object bean = beans.find(channelKey, expression, Object.class);
        if (bean instanceof CredentialsProvider provider) {
            return provider;
        }
        if (bean instanceof Credentials credentials) {
            // Not a FixedCredentialsProvider, whose equality depends on the current token.
            return () -> credentials;
        }
        throw new FlowableIllegalArgumentException("Channel " + channelKey + " names " + expression + ", which is a "
                + bean.getClass().getName()
                + ". Name a bean of type CredentialsProvider or com.google.auth.Credentials");
    }
}

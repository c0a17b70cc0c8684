package io.github.flowablepubsub.connection;

import com.google.api.gax.core.CredentialsProvider;
import com.google.auth.Credentials;
import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import io.github.flowablepubsub.channel.DelegateExpressions;
import io.github.flowablepubsub.channel.PubSubChannelValidator.PubSubChannelModel;
import io.github.flowablepubsub.support.Logs;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.flowable.common.engine.api.FlowableIllegalArgumentException;
import org.flowable.eventregistry.model.ChannelModel;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Selects the credentials of each channel. A credentials bean that one channel's file names never becomes the default
 * for other channels. Thread safe.
 */
final class ChannelCredentials {

    private static final Logger log = LoggerFactory.getLogger(ChannelCredentials.class);

    /**
     * The credentials selected for a channel, and their source for the log.
     *
     * @param provider null for Application Default Credentials
     */
    private record Choice(@Nullable CredentialsProvider provider, String source, boolean doubtful) {}

    private final @Nullable CredentialsProvider app;
    private final DefaultCredentials defaults;
    private final DelegateExpressions beans;
    private final Map<String, CredentialsProvider> byExpression = new ConcurrentHashMap<>();
    private final Map<String, Set<String>> reservedByExpression = new ConcurrentHashMap<>();
    private final Map<List<String>, String> logged = new ConcurrentHashMap<>();

    ChannelCredentials(@Nullable CredentialsProvider app, DefaultCredentials defaults, DelegateExpressions beans) {
        this.app = app;
        this.defaults = defaults;
        this.beans = beans;
    }

    /**
     * Returns a channel's credentials, and logs their source when it changes; null for Application Default Credentials.
     */
    @Nullable
    CredentialsProvider of(String channelKey, @Nullable String expression) {
        Choice choice = expression == null ? byDefault() : new Choice(named(channelKey, expression), expression, false);
        // Keyed by the expression too, because tenants may have channels with the same key.
        if (!choice.source().equals(logged.put(List.of(channelKey, String.valueOf(expression)), choice.source()))) {
            Logs.at(
                    choice.doubtful() ? Level.WARN : Level.INFO,
                    log,
                    "Channel {} authenticates with {}",
                    channelKey,
                    choice.source());
        }
        return choice.provider();
    }

    private Choice byDefault() {
        String fallback = app == null ? "Application Default Credentials" : defaults.source();
        if (defaults.candidates().isEmpty()) {
            return new Choice(app, fallback, false);
        }
        SortedSet<String> general = generalBeans();
        if (general.size() == 1) {
            return new Choice(defaults.candidates().get(general.first()), "bean " + general.first(), false);
        }
        String why = general.isEmpty()
                ? "each CredentialsProvider bean is named by a channel: "
                        + new TreeSet<>(defaults.candidates().keySet())
                : "there are several CredentialsProvider beans: " + general;
        return new Choice(
                app,
                fallback + ", because " + why
                        + ". Set flowable.pubsub.credentials-bean to a bean name, or to none to confirm this",
                true);
    }

    /**
     * Returns the credentials beans that no channel file names, and that may therefore serve as the default. Reads the
     * channels from Flowable's cache. A bean stays excluded after its channel is undeployed.
     */
    private SortedSet<String> generalBeans() {
        for (var entry :
                List.copyOf(beans.registry().getChannelDefinitionCache().getAll())) {
            ChannelModel channel = entry.getChannelModel();
            if (channel instanceof PubSubChannelModel ours
                    && ours.file().get("connection") instanceof Map<?, ?> connection
                    && connection.get("credentialsDelegateExpression") instanceof String expression
                    && !reservedByExpression.containsKey(expression)) {
                reservedByExpression.put(expression, candidatesIn(channel.getKey(), expression));
            }
        }
        TreeSet<String> general = new TreeSet<>(defaults.candidates().keySet());
        reservedByExpression.values().forEach(general::removeAll);
        return general;
    }

    /**
     * Returns the credentials beans that an expression refers to: by name, as in <code>${partner.credentials}</code>,
     * or by identity, as through an alias.
     */
    private Set<String> candidatesIn(String channelKey, String expression) {
        Set<String> names =
                new HashSet<>(Splitter.onPattern("[^\\p{L}\\w.]+|\\.\\w+").splitToList(expression));
        names.retainAll(defaults.candidates().keySet());
        try {
            names.addAll(Maps.filterValues(defaults.candidates(), named(channelKey, expression)::equals)
                    .keySet());
        } catch (RuntimeException e) {
            log.debug("Can't resolve {}; channel {} reports it when it connects", expression, channelKey, e);
        }
        return names;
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

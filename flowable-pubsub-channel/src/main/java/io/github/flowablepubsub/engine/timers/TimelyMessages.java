package io.github.flowablepubsub.engine.timers;

import com.google.common.base.Splitter;
import io.github.flowablepubsub.channel.ChannelConfig.BpmnMessageTarget;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.model.Bpmn;
import io.github.flowablepubsub.model.KeyGuesses;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.model.definitions.LatestDefinitions;
import io.github.flowablepubsub.model.definitions.StoredEvents;
import io.github.flowablepubsub.operations.HeldTimer.Cause;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceMapper.VariableText;
import io.github.flowablepubsub.store.StoredDefinition.Kind;
import io.github.flowablepubsub.store.TimerMapper.OpenMessage;
import io.github.flowablepubsub.store.TimerMapper.Token;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.flowable.common.engine.api.scope.ScopeTypes;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * Searches one channel for an open message that is meant for a wait, and was published before a timer was due. It
 * compares keys, and neither reads a body nor evaluates an expression. Valid for one transaction.
 */
final class TimelyMessages {

    /** If more open messages would have to be compared with a wait, they count as a backlog that may have its message. */
    private static final int MAX_COMPARED = 1000;

    private static final int MAX_VARIABLES = 5000;

    private final EventRegistryEngineConfiguration registry = CommandContextUtil.getEventRegistryEngineConfiguration();
    private final InboxSession session;
    private final Definitions definitions;
    private final RegisteredChannel channel;
    private final Token wait;
    private final Instant due;

    TimelyMessages(InboxSession session, Definitions definitions, RegisteredChannel channel, Token wait, Instant due) {
        this.session = session;
        this.definitions = definitions;
        this.channel = channel;
        this.wait = wait;
        this.due = due;
    }

    Optional<Hold> find() {
        BpmnMessageTarget target = channel.config().correlation();
        return target == null ? ofEvent(Objects.requireNonNull(wait.eventType())) : ofBpmnMessage(target);
    }

    private Optional<Hold> ofBpmnMessage(BpmnMessageTarget target) {
        String variable = target.variable();
        Optional<String> key = variable == null
                ? Optional.ofNullable(businessKey())
                : variables(Set.of(variable)).stream()
                        .filter(each -> each.scope().equals(wait.instance()))
                        .map(VariableText::text)
                        .findFirst();
        List<String> events = target.messageName() != null
                ? null
                : target.listedEvents(wait.messageName()).stream()
                        .map(Keys::indexed)
                        .toList();
        return key.flatMap(value -> first(events, Keys.column(value)));
    }

    /**
     * A subscription stores only the hash of its key. Usually the instance's variables reveal the key, and the inbox has
     * an index for it. Otherwise the keys of the open messages are hashed.
     */
    private Optional<Hold> ofEvent(String event) {
        List<String> events = List.of(Keys.indexed(event));
        if (wait.configuration() == null) {
            return first(events, null);
        }
        Map<String, String> expressions = Optional.ofNullable(wait.activity())
                .flatMap(activity -> definitions.element(wait.definition(), activity))
                .map(element -> Bpmn.extensions(element).correlation())
                .orElse(Map.of());
        String key = keyFromVariables(expressions);
        Optional<Hold> found = key == null ? Optional.empty() : first(events, key);
        if (found.isPresent()) {
            return found;
        }
        Set<String> ofEvent = LatestDefinitions.withKey(registry, Kind.EVENT, event).stream()
                .flatMap(definition -> StoredEvents.correlationParameters(registry, definition).stream())
                .collect(Collectors.toSet());
        if (key != null && expressions.keySet().containsAll(ofEvent)) {
            return Optional.empty();
        }
        List<OpenMessage> open = open(events, null, MAX_COMPARED + 1);
        return open.stream()
                .filter(message -> fits(message.correlationKey(), expressions.keySet(), ofEvent))
                .findFirst()
                .map(message -> hold(Cause.MESSAGE, message))
                .or(() -> open.stream().skip(MAX_COMPARED).findFirst().map(message -> hold(Cause.BACKLOG, message)));
    }

    private @Nullable String keyFromVariables(Map<String, String> expressions) {
        Set<String> names = KeyGuesses.variableNames(expressions);
        return KeyGuesses.combinations(expressions, variables(names), businessKey()).stream()
                .filter(this::isKeyOfWait)
                .findFirst()
                .map(Keys::correlationKey)
                .orElse(null);
    }

    /**
     * Returns whether a message's key has the wait's values. The key is a single value, or {@code a=1,b=2}. A wait may
     * use only some of the event's parameters.
     */
    private boolean fits(@Nullable String stored, Set<String> ofWait, Set<String> ofEvent) {
        if (stored == null) {
            return false;
        }
        String key = Keys.original(stored);
        if (ofWait.size() == 1 && isKeyOfWait(Map.of(ofWait.iterator().next(), key))) {
            return true;
        }
        String names = ofEvent.stream().map(Pattern::quote).collect(Collectors.joining("|"));
        Map<String, String> values = new HashMap<>();
        for (String pair : Splitter.onPattern(",(?=(" + names + ")=)").split(key)) {
            ofWait.stream()
                    .filter(name -> pair.startsWith(name + "="))
                    .forEach(name -> values.put(name, pair.substring(name.length() + 1)));
        }
        return !values.isEmpty() && isKeyOfWait(values);
    }

    private boolean isKeyOfWait(Map<String, String> values) {
        return registry.getEventRegistry().generateKey(new HashMap<>(values)).equals(wait.configuration());
    }

    private List<VariableText> variables(Set<String> names) {
        return names.isEmpty()
                ? List.of()
                : session.instances().variableTexts(List.of(wait.instance()), names, MAX_VARIABLES);
    }

    private @Nullable String businessKey() {
        ExecutionEntity instance =
                CommandContextUtil.getExecutionEntityManager().findById(wait.instance());
        return instance == null ? null : instance.getBusinessKey();
    }

    private Optional<Hold> first(@Nullable Collection<String> events, @Nullable String key) {
        return open(events, key, 1).stream().findFirst().map(message -> hold(Cause.MESSAGE, message));
    }

    private List<OpenMessage> open(@Nullable Collection<String> events, @Nullable String key, int limit) {
        String tenant = receivesAllTenants() ? null : wait.tenant();
        return session.timers().openBefore(channel.id(), events, key, tenant, due.atOffset(ZoneOffset.UTC), limit);
    }

    private boolean receivesAllTenants() {
        return registry.isFallbackToDefaultTenant()
                && wait.tenant()
                        .equals(registry.getDefaultTenantProvider()
                                .getDefaultTenant(wait.tenant(), ScopeTypes.EVENT_REGISTRY, wait.eventType()));
    }

    private Hold hold(Cause cause, OpenMessage message) {
        return new Hold(cause, channel.id(), message.row());
    }
}

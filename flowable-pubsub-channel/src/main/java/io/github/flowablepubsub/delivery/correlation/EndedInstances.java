package io.github.flowablepubsub.delivery.correlation;

import com.google.common.base.Suppliers;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.ChannelConfig.BpmnMessageTarget;
import io.github.flowablepubsub.channel.ChannelPolicy;
import io.github.flowablepubsub.channel.ChannelPolicy.OnLeftover;
import io.github.flowablepubsub.channel.ChannelPolicy.OnNoMatch;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.model.Bpmn;
import io.github.flowablepubsub.model.Expressions;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.model.definitions.LatestDefinitions;
import io.github.flowablepubsub.model.definitions.StoredEvents;
import io.github.flowablepubsub.model.definitions.StoredProcesses;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceMapper.InstanceRow;
import io.github.flowablepubsub.store.LeftoverMapper.Neighbour;
import io.github.flowablepubsub.store.ProgressMapper.DefinitionRow;
import io.github.flowablepubsub.store.StoredDefinition;
import io.github.flowablepubsub.store.StoredDefinition.Kind;
import io.github.flowablepubsub.store.Triggered;
import io.github.flowablepubsub.support.Texts;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.flowable.bpmn.model.CallActivity;
import org.flowable.bpmn.model.CaseServiceTask;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.Process;
import org.flowable.engine.history.HistoricProcessInstance;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a message without a receiver comes too late: an instance had its key, by a message or as its business
 * key, and has ended. Without Flowable's history, only the delivered messages show such an instance. Valid for one
 * transaction.
 */
@Internal
public final class EndedInstances {

    /** Whether a message comes too late. */
    public enum Late {
        NO,
        /** As {@link #YES}, but a running instance may have the key where it can't be searched for. */
        PROBABLY,
        /** An ended instance had the whole key and may have awaited the event, and no instance with that key runs. */
        YES
    }

    /**
     * What is known of an ended instance.
     *
     * @param text names the instance and its end, without a final period
     */
    public record Finding(String text, Late late) {}

    /** A root instance that had a key. The history may not know it, and its definition may be deleted. */
    private record Ended(String id, @Nullable DefinitionRow definition, @Nullable InstanceRow historic) {

        Instant time() {
            return historic == null ? Instant.MIN : Objects.requireNonNullElse(historic.ended(), Instant.MIN);
        }
    }

    /** The instances that had a key, each list with the latest first. */
    private record Holders(List<Neighbour> rows, List<Ended> ended, List<InstanceRow> running) {}

    private final ProcessEngineConfigurationImpl engine = CommandContextUtil.getProcessEngineConfiguration();
    private final InboxSession session;
    private final StoredInstances instances;
    private final ChannelConfig channel;
    private final InboxMessage message;
    private final String key;
    private final String event;
    private final Supplier<Holders> ofWholeKey;
    private final Supplier<Boolean> hasFewVariables;
    private final Supplier<Optional<String>> running = Suppliers.memoize(this::findRunning);

    private EndedInstances(
            InboxSession session, ChannelConfig channel, InboxMessage message, String key, String event) {
        this.session = session;
        this.instances = new StoredInstances(session, engine);
        this.channel = channel;
        this.message = message;
        this.key = key;
        this.event = event;
        this.ofWholeKey = Suppliers.memoize(() -> holders(key));
        this.hasFewVariables = Suppliers.memoize(instances::hasFewVariables);
    }

    /** Returns empty for a message without a key or an event. */
    public static Optional<EndedInstances> of(InboxSession session, ChannelConfig channel, InboxMessage message) {
        String key = message.correlationKey();
        String event = message.eventKey();
        return key == null || event == null
                ? Optional.empty()
                : Optional.of(new EndedInstances(session, channel, message, key, event));
    }

    /**
     * Returns whether a late message of this event becomes a leftover while it waits. A channel that discards its expired
     * messages does not want them parked. With {@code afterCorrelation}, Pub/Sub decides how long a message may wait.
     */
    public static boolean makeLeftovers(ChannelConfig channel, @Nullable String event) {
        ChannelPolicy policy = channel.policy(event);
        return keepFromNextInstance(channel, event)
                && policy.ack() == ChannelPolicy.Ack.AFTER_STORE
                && (policy.parking().onLeftover() == OnLeftover.DISCARD
                        || policy.parking().onNoMatch() == OnNoMatch.PARK);
    }

    /** Returns whether a late message of this event is kept from the next instance with its key. */
    public static boolean keepFromNextInstance(ChannelConfig channel, @Nullable String event) {
        return Leftovers.appliesTo(channel, event);
    }

    /** Names the ended instance that had the key, or else one that had a part of the key. */
    public Optional<Finding> find() {
        return ifLate().or(() ->
                latest(ofWholeKey.get(), "this key").or(this::ofPart).map(text -> new Finding(text, Late.NO)));
    }

    /** Like {@link #find}, but empty for {@link Late#NO}. */
    public Optional<Finding> ifLate() {
        Ended ended = ofWholeKey.get().ended().stream()
                .filter(this::mayHaveAwaitedEvent)
                .findFirst()
                .orElse(null);
        return Optional.ofNullable(ended)
                .map(last -> describe(last, "this key"))
                .or(() -> LeftoverEvidence.otherLeftover(ofWholeKey.get().rows()))
                .filter(text -> running().isEmpty())
                .map(text -> new Finding(text, wouldFindSuccessor(ended) ? Late.YES : Late.PROBABLY));
    }

    /** Returns whether a new instance with the key would be found before it waits, judging by the ended one. */
    private boolean wouldFindSuccessor(@Nullable Ended ended) {
        return ended == null
                ? hasFewVariables.get()
                : (hasFewVariables.get() && !mayRunWithComputedKey(ended))
                        || beganWith(ended, key, ofWholeKey.get())
                        || parts().values().stream().anyMatch(part -> beganWith(ended, part, holders(part)));
    }

    /** No variable holds a key such as <code>${order.id}</code>. */
    private boolean mayRunWithComputedKey(Ended ended) {
        DefinitionRow definition = ended.definition();
        return definition != null
                && triggeredElements(ended, ofWholeKey.get())
                        .flatMap(element -> Stream.ofNullable(Bpmn.receiver(element)))
                        .flatMap(wait -> wait.correlation().values().stream())
                        .anyMatch(Expressions::isComputed)
                && session.keyHolders().anyInstanceOf(definition.key()) != null;
    }

    /** Returns whether the instance had this value from its start, and no instance that has it runs. */
    private boolean beganWith(Ended ended, String value, Holders holders) {
        InstanceRow historic = ended.historic();
        return holders.running().isEmpty()
                && (value.equals(ended.id())
                        || (historic != null && value.equals(historic.businessKey()))
                        || triggeredElements(ended, holders).anyMatch(Bpmn::isProcessStart)
                        // Flowable may record no activity for a start, and a look-up never does.
                        || (!channel.hasLookup() && receivers(ended, holders).anyMatch(to -> to.activity() == null)));
    }

    private static Stream<Triggered.Receiver> receivers(Ended ended, Holders holders) {
        return holders.rows().stream().flatMap(row -> row.receivers().stream()).filter(receiver -> receiver.root()
                .equals(ended.id()));
    }

    /** A row of an earlier release names no definition. */
    private static Stream<FlowElement> triggeredElements(Ended ended, Holders holders) {
        DefinitionRow root = ended.definition();
        return root == null || root.isCase()
                ? Stream.empty()
                : receivers(ended, holders)
                        .distinct()
                        .flatMap(to -> Stream.ofNullable(StoredProcesses.element(
                                Objects.requireNonNullElse(to.definition(), root.id()), to.activity())));
    }

    /** Returns the id of a running instance that has the whole key. */
    public Optional<String> running() {
        return running.get();
    }

    /** An instance that has not waited yet may have the key only in its variables. That scan comes last. */
    private Optional<String> findRunning() {
        Map<String, String> parts = parts();
        return firstOfTenant(ofWholeKey.get().running())
                .or(() -> firstOfTenant(instances.runningWithBusinessKey(key)))
                .or(() -> firstOfTenant(instances.running(subscribers())))
                .or(() -> hasFewVariables.get()
                        ? firstOfTenant(instances.runningWithValues(parts.isEmpty() ? List.of(key) : parts.values()))
                        : Optional.empty());
    }

    private List<String> subscribers() {
        EventRegistryEngineConfiguration registry = CommandContextUtil.getEventRegistryEngineConfiguration();
        List<String> parameters = LatestDefinitions.withKey(registry, Kind.EVENT, event).stream()
                .flatMap(definition -> StoredEvents.correlationParameters(registry, definition).stream())
                .distinct()
                .toList();
        List<String> hashes = KeyParts.hashes(Keys.original(key), parameters);
        return hashes.isEmpty() ? List.of() : session.instances().subscribers(hashes, StoredInstances.LIMIT);
    }

    private Optional<String> firstOfTenant(List<InstanceRow> found) {
        return found.stream().filter(this::isOfTenant).map(InstanceRow::id).findFirst();
    }

    private boolean isOfTenant(InstanceRow instance) {
        return message.tenantId().isEmpty()
                || instance.tenantId().isEmpty()
                || instance.tenantId().equals(message.tenantId());
    }

    private Map<String, String> parts() {
        Map<String, String> parts = KeyParts.of(key);
        return parts.size() > 1 && parts.size() <= RegistryRoute.MAX_PARAMETERS ? parts : Map.of();
    }

    private Optional<String> ofPart() {
        return parts().entrySet().stream()
                .map(part -> latest(
                        holders(part.getValue()),
                        Texts.printable(part.getKey() + "=" + part.getValue()) + ", a part of this key"))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private Optional<String> latest(Holders holders, String what) {
        return holders.ended().stream().findFirst().map(ended -> describe(ended, what));
    }

    private Holders holders(String value) {
        List<Neighbour> rows = session.leftovers().neighbours(message.id(), value, List.of());
        Map<String, @Nullable String> definitions = new LinkedHashMap<>();
        rows.stream()
                .flatMap(row -> row.receivers().stream())
                .limit(StoredInstances.LIMIT)
                .forEach(receiver -> definitions.putIfAbsent(receiver.root(), receiver.rootDefinition()));
        Map<String, InstanceRow> history = new LinkedHashMap<>();
        Stream.concat(
                        instances.historic(definitions.keySet()).stream(),
                        instances.historicWithBusinessKey(value).stream().filter(this::isOfTenant))
                .forEach(instance -> history.put(instance.id(), instance));
        history.forEach((id, instance) -> definitions.put(id, instance.definition()));

        List<InstanceRow> stillRunning = instances.running(definitions.keySet());
        stillRunning.forEach(instance -> definitions.remove(instance.id()));
        Map<String, DefinitionRow> known = Definitions.rows(
                session,
                definitions.values().stream()
                        .filter(Objects::nonNull)
                        .distinct()
                        .toList());
        List<Ended> ended = new ArrayList<>();
        definitions.forEach((id, definition) -> ended.add(new Ended(id, known.get(definition), history.get(id))));
        ended.sort(Comparator.comparing(Ended::time).reversed());
        return new Holders(rows, ended, stillRunning);
    }

    /** Otherwise the message is early for the next process of its order. Only a look-up knows where its messages go. */
    private boolean mayHaveAwaitedEvent(Ended ended) {
        DefinitionRow definition = ended.definition();
        if (definition == null || channel.hasLookup()) {
            return true;
        } else if (definition.isCase()) {
            return CmmnReceivers.mayAwait(definition.id(), this::mayBeEvent);
        }
        return mayAwait(definition.id(), new HashSet<>());
    }

    private boolean mayAwait(String definition, Set<String> visited) {
        Process process = StoredProcesses.process(definition).orElse(null);
        BpmnMessageTarget target = channel.correlation();
        return process == null
                || (target != null && target.processDefinitionKey().equals(process.getId()))
                || process.findFlowElementsOfType(FlowElement.class).stream()
                        .anyMatch(element -> (element instanceof CallActivity call && mayAwait(call, visited))
                                || element instanceof CaseServiceTask
                                || (!Bpmn.isProcessStart(element) && mayBeEvent(Bpmn.declaredEvent(element))));
    }

    /** Judges by the called process's latest versions. An expression or an id names none, and may call anything. */
    private boolean mayAwait(CallActivity call, Set<String> visited) {
        List<StoredDefinition> called = LatestDefinitions.withKey(
                engine, Kind.PROCESS, Objects.requireNonNullElse(call.getCalledElement(), ""));
        return called.isEmpty()
                || called.stream().anyMatch(each -> visited.add(each.id()) && mayAwait(each.id(), visited));
    }

    private boolean mayBeEvent(@Nullable String type) {
        return type != null && (Keys.indexed(type).equals(event) || Expressions.isExpression(type));
    }

    private String describe(Ended ended, String what) {
        DefinitionRow definition = ended.definition();
        String had = "Instance " + ended.id() + (definition == null ? "" : " of " + Texts.printable(definition.key()))
                + " had " + what + ", and ";
        Instant end = ended.time();
        if (end.equals(Instant.MIN)) {
            return had + "has ended";
        }
        boolean cameInTime = message.publishedAt().toInstant().isBefore(end);
        return had
                + howItEnded(ended.id(), end)
                + (cameInTime ? ". The message was published before that, so the instance may have needed it" : "");
    }

    private String howItEnded(String instance, Instant end) {
        HistoricProcessInstance process = engine.isDbHistoryUsed()
                ? engine.getHistoricProcessInstanceEntityManager().findById(instance)
                : null;
        if (process == null) {
            return "ended at " + end; // a case has no end event
        } else if (process.getEndActivityId() != null) {
            return "ended at " + end + ", at activity " + Texts.printable(process.getEndActivityId());
        }
        String reason = process.getDeleteReason();
        return reason == null
                ? "ended at " + end
                : "was deleted at " + end + " (" + Texts.printable(Texts.storable(reason, 100)) + ")";
    }
}

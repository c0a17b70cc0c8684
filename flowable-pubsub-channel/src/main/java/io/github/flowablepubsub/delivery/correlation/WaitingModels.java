package io.github.flowablepubsub.delivery.correlation;

import com.google.common.collect.Sets;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.model.Bpmn;
import io.github.flowablepubsub.model.Cmmn;
import io.github.flowablepubsub.model.Receiver;
import io.github.flowablepubsub.model.definitions.LatestDefinitions;
import io.github.flowablepubsub.model.definitions.StoredCases;
import io.github.flowablepubsub.model.definitions.StoredProcesses;
import io.github.flowablepubsub.store.StoredDefinition;
import io.github.flowablepubsub.store.StoredDefinition.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.flowable.bpmn.model.FlowNode;

/**
 * Knows where the latest processes and cases wait for each event. It lists them again after a deployment on this node,
 * for a new channel, and after ten seconds, and reads each model once. Thread safe; use it only inside an engine command.
 */
final class WaitingModels {

    private static final long MAX_AGE = TimeUnit.SECONDS.toNanos(10);

    record Wait(boolean ofCase, StoredDefinition definition, Receiver element) {}

    private record Listing(Map<String, List<Wait>> byEvent, Set<Object> channels, long deployments, long at) {}

    private final Receivers receivers;
    private final ChannelRegistry channels;
    private final Map<String, List<Receiver>> byDefinition = new ConcurrentHashMap<>();
    private final AtomicLong deployments = new AtomicLong();
    private volatile Listing listing = new Listing(Map.of(), Set.of(), -1, 0);

    WaitingModels(Receivers receivers, ChannelRegistry channels) {
        this.receivers = receivers;
        this.channels = channels;
    }

    void deployed() {
        deployments.incrementAndGet();
    }

    List<Wait> of(String event, RegisteredChannel channel) {
        Listing current = listing;
        if (current.deployments() != deployments.get()
                || !current.channels().contains(channel.model())
                || System.nanoTime() - current.at() >= MAX_AGE) {
            current = list();
            listing = current;
        }
        return current.byEvent().getOrDefault(event, List.of());
    }

    private Listing list() {
        Listing next = new Listing(new HashMap<>(), Sets.newIdentityHashSet(), deployments.get(), System.nanoTime());
        channels.all().forEach(channel -> next.channels().add(channel.model()));
        Set<String> latest = new HashSet<>();
        for (Kind kind : receivers.hasCases() ? List.of(Kind.PROCESS, Kind.CASE) : List.of(Kind.PROCESS)) {
            for (StoredDefinition definition : LatestDefinitions.all(receivers.engine(), kind)) {
                latest.add(definition.id());
                elements(kind, definition.id()).forEach(element -> next.byEvent()
                        .computeIfAbsent(element.name(), event -> new ArrayList<>())
                        .add(new Wait(kind == Kind.CASE, definition, element)));
            }
        }
        byDefinition.keySet().retainAll(latest);
        return next;
    }

    /** Leaves out send tasks, whose replies are never early. An unreadable model is tried again with each listing. */
    private List<Receiver> elements(Kind kind, String id) {
        List<Receiver> known = byDefinition.get(id);
        if (known != null) {
            return known;
        }
        Optional<List<Receiver>> waits = (kind == Kind.CASE ? Cases.receivers(id) : receiversOfProcess(id))
                .map(all -> all.stream()
                        .filter(element -> element.role() == Receiver.Role.WAITS && element.receivesFixedEvent())
                        .toList());
        waits.ifPresent(read -> byDefinition.put(id, read));
        return waits.orElse(List.of());
    }

    private static Optional<List<Receiver>> receiversOfProcess(String id) {
        return StoredProcesses.process(id).map(process -> process.findFlowElementsOfType(FlowNode.class, true).stream()
                .map(Bpmn::receiver)
                .filter(Objects::nonNull)
                .toList());
    }

    /** Loaded only if there is a CMMN engine. */
    private static final class Cases {
        static Optional<List<Receiver>> receivers(String id) {
            return StoredCases.model(id)
                    .map(model -> Cmmn.listeners(model).map(Cmmn::receiver).toList());
        }
    }
}

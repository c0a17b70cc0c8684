package io.github.flowablepubsub.system;

import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.operations.Sends;
import io.github.flowablepubsub.server.FaultyPubSub;
import io.grpc.Status;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.flowable.common.engine.api.FlowableException;
import org.flowable.engine.impl.jobexecutor.AsyncSendEventJobHandler;
import org.flowable.job.service.JobProcessorContext;

/**
 * Exercises an outbound channel: each order's instance sends four events, of which two have a job. Checks that, after
 * deduplication by event id, each event reaches the topic exactly once and in order.
 */
final class Outbox {
    /** The name of the channel, its topic, the event and the process. */
    private static final String NAME = "outbox";

    private static final List<String> EVENTS = List.of("first", "secondAtOnce", "third", "fourthAtOnce");

    private static final String SYNCHRONOUS = "<flowable:sendSynchronously>true</flowable:sendSynchronously>";

    enum Fault {
        UNAVAILABLE,
        QUOTA,
        LOST_CONFIRMATIONS,
        DISK_FULL
    }

    private final FaultyPubSub pubSub;
    private final List<String> orders = new ArrayList<>();
    private volatile boolean diskFull;

    Outbox(FaultyPubSub pubSub, Node node) {
        this.pubSub = pubSub;
        pubSub.server.createTopic(NAME);
        node.deployEvents(Map.of(
                "outbox.event",
                Models.event(NAME),
                "outbox.channel",
                Models.outbound(NAME, "{\"timeout\": \"PT1S\"}")));
        node.deployProcess(Models.chain(
                NAME,
                EVENTS.stream()
                        .map(id -> Models.sendTask(id, NAME, NAME, id.endsWith("AtOnce") ? SYNCHRONOUS : ""))
                        .toArray(String[]::new)));
    }

    void send(String order, Node node) {
        orders.add(order);
        node.engine.getRuntimeService().startProcessInstanceByKey(NAME, Map.of("auftragId", order));
    }

    void fail(Fault fault) {
        switch (fault) {
            case UNAVAILABLE -> pubSub.refuse(NAME, Status.UNAVAILABLE);
            case QUOTA -> pubSub.refuse(NAME, Status.RESOURCE_EXHAUSTED);
            case LOST_CONFIRMATIONS -> pubSub.loseConfirmations(NAME, () -> true);
            case DISK_FULL -> diskFull = true;
        }
    }

    /** Fails the transaction of a send job while the disk is full. */
    void beforeJob(JobProcessorContext job) {
        if (diskFull
                && job.isInPhase(JobProcessorContext.Phase.BEFORE_EXECUTE)
                && AsyncSendEventJobHandler.TYPE.equals(job.getJobEntity().getJobHandlerType())) {
            throw new FlowableException("The send job failed", new SQLException("No space left on device", "53100"));
        }
    }

    void heal() {
        diskFull = false;
        pubSub.heal(NAME);
    }

    static List<Sends.Send> unsent(Node node) {
        return node.pubsub.inbox().sends(100).unsent();
    }

    List<Violation> violations(Node node) {
        List<Violation> found = new ArrayList<>();
        unsent(node).forEach(send -> found.add(Violation.ofCluster("an event is not sent: " + send)));
        Map<String, List<String>> arrived = deduplicatedBodies();
        for (String order : orders) {
            List<String> expected = EVENTS.stream()
                    .map(text -> "{\"auftragId\":\"%s\",\"text\":\"%s\"}".formatted(order, text))
                    .toList();
            if (!expected.equals(arrived.get(order))) {
                found.add(new Violation(null, Set.of(order), "order " + order + " has sent " + arrived.get(order)));
            }
        }
        return found;
    }

    /** Returns the published bodies by ordering key, without duplicates. */
    private Map<String, List<String>> deduplicatedBodies() {
        Set<String> ids = new HashSet<>();
        Map<String, List<String>> bodies = new HashMap<>();
        for (PubsubMessage message : pubSub.server.published(NAME)) {
            if (ids.add(message.getAttributesOrThrow("flowable-event-id"))) {
                bodies.computeIfAbsent(message.getOrderingKey(), key -> new ArrayList<>())
                        .add(message.getData().toStringUtf8());
            }
        }
        return bodies;
    }

    void clear() {
        orders.clear();
        pubSub.refused(NAME).clear();
        pubSub.server.deleteTopic(NAME);
        pubSub.server.createTopic(NAME);
    }
}

package io.github.flowablepubsub.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.inbox.AuditEntry;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.InboxMessage.Seen;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;

/**
 * A channel that deduplicates payments, and an order process that waits again after each, so that a surplus delivery
 * shows as a second booking. All messages report the same payment until {@link #nextPayment}.
 */
final class Payments {

    private static final List<String> WAITS = List.of("unpaid", "paidOnce", "paidTwice");

    final PubSubInboxService inbox;

    private final Lab lab;
    private final String name;
    private int payment;

    Payments(Lab lab, String name) {
        this(lab, name, List.of(""));
    }

    Payments(Lab lab, String name, List<String> tenants) {
        this.lab = lab;
        this.name = name;
        inbox = lab.node.pubsub.inbox();
        String model = Models.chain(
                name, WAITS.stream().map(id -> Models.catchEvent(id, name)).toArray(String[]::new));
        for (String tenant : tenants) {
            lab.node
                    .events()
                    .createDeployment()
                    .tenantId(tenant)
                    .addEventDefinition(name + ".event", Models.event(name))
                    .deploy();
            lab.node
                    .engine
                    .getRepositoryService()
                    .createDeployment()
                    .tenantId(tenant)
                    .addString(name + ".bpmn20.xml", model)
                    .deploy();
        }
        lab.server.createSubscription(name + "-sub", lab.server.createTopic(name));
        deployChannel(
                name,
                tenants.contains("") ? "" : ", 'channelEventTenantIdDetection': {'jsonPointerExpression': '/tenant'}");
    }

    private void deployChannel(String key, String more) {
        String policy = "{'deduplication': {'key': 'payload:text'}}";
        String file = Models.channel(key, name + "-sub", policy, "{'fixedValue': '" + name + "'}", more);
        lab.node.deployEvents(Map.of(key + ".channel", file.replace('\'', '"')));
        Lab.eventually("deployed", () -> inbox.inboundChannels().contains(new ChannelId(key, "")));
    }

    /** Lets a channel with another key take over the subscription. */
    void renameChannel() {
        deployChannel(name + "-new", "");
        Lab.eventually("taken over", () -> lab.node.pubsub.consumers().stream()
                .noneMatch(consumer -> consumer.channel().key().equals(name)));
    }

    void nextPayment() {
        payment++;
    }

    String startOrder(String order) {
        return lab.startOrder(name, order);
    }

    String startOrder(String order, String tenant) {
        return lab.node
                .engine
                .getRuntimeService()
                .startProcessInstanceByKeyAndTenantId(name, Map.of("auftragId", order), tenant)
                .getId();
    }

    int bookings(String instance) {
        List<String> active = lab.node.engine.getRuntimeService().getActiveActivityIds(instance);
        return active.stream().mapToInt(WAITS::indexOf).max().orElse(-1);
    }

    String body(String tenant, String order, String note) {
        return "{\"tenant\": \"%s\", \"auftragId\": \"%s\", \"text\": \"P-%d\", \"note\": \"%s\"}"
                .formatted(tenant, order, payment, note);
    }

    long publish(String order, String note, String state) {
        return publish("", order, note, state);
    }

    long publish(String tenant, String order, String note, String state) {
        return lab.inbox
                .messageInState(lab.publish(name, body(tenant, order, note)), state)
                .id();
    }

    InboxMessage message(long row) {
        return inbox.get(row).orElseThrow();
    }

    Seen seen(long row) {
        return message(row).seen();
    }

    List<Long> copies(long row) {
        return inbox.diagnose(row).orElseThrow().copies().stream()
                .map(Diagnosis.Copy::row)
                .toList();
    }

    /** Keeps a message. Tries again if the relay has looked at a waiting message meanwhile. */
    RepairResult keep(long kept, long... others) {
        return untilAsSeen(() -> inbox.keep(
                seen(kept), LongStream.of(others).mapToObj(this::seen).toList(), false, "erika", "compared"));
    }

    RepairResult keep(Seen kept, Seen other) {
        return inbox.keep(kept, List.of(other), false, "erika", "compared");
    }

    void discard(long row) {
        assertThat(untilAsSeen(() -> inbox.discard(seen(row), "erika", "wrong")))
                .isInstanceOf(RepairResult.Done.class);
    }

    private static RepairResult untilAsSeen(Callable<RepairResult> action) {
        return await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(1))
                .until(action, result -> !(result instanceof RepairResult.NotAsSeen));
    }

    RepairResult edit(long row, String body) {
        return inbox.editAndRetry(seen(row), body.getBytes(UTF_8), Map.of(), "erika", "wrong");
    }

    void awaitDelivery(long row) {
        lab.inbox.messageInState(message(row).messageId(), "DONE");
    }

    /** Returns the states of these messages, once each is delivered, discarded or parked. */
    List<String> settled(long... rows) {
        Lab.eventually("settled", () -> LongStream.of(rows)
                .allMatch(row -> seen(row).state().isOutOfQueue()));
        return LongStream.of(rows).mapToObj(row -> seen(row).state().name()).toList();
    }

    /** Returns the channel's audit entries, newest first. */
    List<AuditEntry> audit() {
        return inbox.audit(Long.MAX_VALUE, 100).stream()
                .filter(entry -> entry.channel().equals(name))
                .toList();
    }
}

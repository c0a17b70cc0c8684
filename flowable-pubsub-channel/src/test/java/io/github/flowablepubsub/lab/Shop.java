package io.github.flowablepubsub.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.RepairResult;
import io.github.flowablepubsub.server.PubSubServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.flowable.engine.ProcessEngine;

/**
 * A channel and an order process that books each payment that it gets, so that a surplus delivery shows as a second
 * booking. A payment for a blocked order is parked at once.
 */
public final class Shop {

    /** What a shop runs on. */
    public record App(ProcessEngine engine, PubSubInboxService inbox, PubSubServer server) {}

    public static final String NO_KEY = "none";
    public static final String BY_REFERENCE = "payload:text";

    private static final String EVENT =
            """
            {"key": "%s", "payload": [{"name": "auftragId", "type": "string", "correlationParameter": true},
              {"name": "text", "type": "string"}]}
            """;

    private static final String CHANNEL =
            """
            {'key': '%s', 'channelType': 'inbound', 'type': 'pubsub', 'subscription': '%s-sub',
             'channelEventKeyDetection': {'fixedValue': '%s'}, 'policy': %s %s}
            """;

    private static final String PROCESS =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"
                xmlns:flowable="http://flowable.org/bpmn" targetNamespace="test">
              <process id="%s">%s</process>
            </definitions>
            """;

    private static final String STEPS =
            """
            <startEvent id="start"/>
            <intermediateCatchEvent id="wait">
              <extensionElements>
                <flowable:eventType>%s</flowable:eventType>
                <flowable:eventCorrelationParameter name="auftragId" value="${auftragId}"/>
                <flowable:eventOutParameter source="text" target="text"/>
              </extensionElements>
            </intermediateCatchEvent>
            <serviceTask id="book"
                flowable:expression="${execution.setVariable('booked', booked.concat(blocked ? missing : text).concat(' '))}"/>
            <sequenceFlow sourceRef="start" targetRef="wait"/>
            <sequenceFlow sourceRef="wait" targetRef="book"/>
            <sequenceFlow sourceRef="book" targetRef="wait"/>
            """;

    public final String name = "shop" + UUID.randomUUID().toString().substring(0, 8);
    public final PubSubInboxService inbox;

    private final App app;
    private final String deduplication;
    private final Map<String, String> instances = new HashMap<>();

    public Shop(App app, String deduplication) {
        this.app = app;
        this.deduplication = deduplication;
        inbox = app.inbox();
        deploy(name + ".event", EVENT.formatted(name));
        deployProcess(STEPS.formatted(name));
        app.server().createSubscription(name + "-sub", app.server().createTopic(name));
        deployChannel("");
    }

    /** Deploys the channel with further properties, each preceded by a comma. */
    void deployChannel(String more) {
        String policy = "{'deduplication': {'key': '" + deduplication + "'}, 'retry': {'giveUpAfter': 'PT0S'}}";
        deployChannel(name, policy, more);
    }

    /** Deploys a channel that parks what it gets, and returns its key, which is also its topic. */
    public String deployDeadLetterChannel() {
        String key = name + "-dead";
        app.server().createSubscription(key + "-sub", app.server().createTopic(key));
        deployChannel(key, "{'parking': {'onArrival': true}}", "");
        return key;
    }

    private void deployChannel(String key, String policy, String more) {
        String file = CHANNEL.formatted(key, key, name, policy, more);
        deploy(key + ".channel", file.replace('\'', '"'));
        var unused = inbox.preview(-1, new byte[0], Map.of()); // waits until the node has loaded the channel
    }

    void deployProcess(String steps) {
        deploy(name + ".bpmn20.xml", PROCESS.formatted(name, steps));
    }

    void deploy(String file, String content) {
        app.engine()
                .getRepositoryService()
                .createDeployment()
                .addString(file, content)
                .deploy();
    }

    public String start(String order) {
        String instance = app.engine()
                .getRuntimeService()
                .startProcessInstanceByKey(name, Map.of("auftragId", order, "booked", "", "blocked", false))
                .getId();
        instances.put(order, instance);
        return instance;
    }

    public void block(String order, boolean blocked) {
        app.engine().getRuntimeService().setVariable(instances.get(order), "blocked", blocked);
    }

    /** Returns the references that an order has booked, once no message is open. */
    public List<String> booked(String order) {
        settle();
        String booked = (String) app.engine().getRuntimeService().getVariable(instances.get(order), "booked");
        return Pattern.compile(" ")
                .splitAsStream(booked)
                .filter(each -> !each.isEmpty())
                .toList();
    }

    public static String payment(String order, String reference, String note) {
        return "{\"auftragId\": \"%s\", \"text\": \"%s\", \"note\": \"%s\"}".formatted(order, reference, note);
    }

    /** Publishes a message, and returns its row once that is in the given state. */
    long publish(String body, MessageState state) {
        return publish(name, body, Map.of(), state);
    }

    public long publish(String channel, String body, Map<String, String> attributes, MessageState state) {
        String id = app.server().publish(channel, ByteString.copyFromUtf8(body), attributes, "");
        eventually("message " + id + " to be " + state, () -> messages(channel, state).stream()
                .anyMatch(row -> row.messageId().equals(id)));
        return messages(channel, state).stream()
                .filter(row -> row.messageId().equals(id))
                .findFirst()
                .orElseThrow()
                .id();
    }

    /** Publishes a message, and waits until the node has stored or dropped it. */
    public void publish(String body) {
        app.server().publish(name, body);
        eventually("acked", () -> app.server().stats(name + "-sub").unacked() == 0);
    }

    /** Publishes a payment while its order is blocked. */
    long parked(String order, String reference, String note) {
        block(order, true);
        long row = publish(payment(order, reference, note), MessageState.PARKED);
        block(order, false);
        return row;
    }

    public List<InboxMessage> messages(String channel, MessageState state) {
        return inbox.find(InboxFilter.PARKED.withStates(List.of(state)).withChannel(channel), 0, 500)
                .messages();
    }

    public InboxMessage message(long row) {
        return inbox.get(row).orElseThrow();
    }

    static void eventually(String what, Callable<Boolean> condition) {
        await(what)
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofMinutes(1))
                .until(condition);
    }

    public void settle() {
        eventually(
                "no open message",
                () -> messages(name, MessageState.OPEN).isEmpty()
                        && messages(name + "-dead", MessageState.OPEN).isEmpty());
    }

    public void discard(long row) {
        assertThat(inbox.discard(message(row).seen(), "erika", "a copy")).isInstanceOf(RepairResult.Done.class);
    }

    /** Runs a statement of the manual for a row. */
    public void sql(String statement, long row) {
        String sql = Manual.block("docs/operations.md", "sql: " + statement).replace("ID_ = 1", "ID_ = " + row);
        try (Connection connection = app.engine()
                        .getProcessEngineConfiguration()
                        .getDataSource()
                        .getConnection();
                Statement update = connection.createStatement()) {
            assertThat(update.executeUpdate(sql)).as(sql).isOne();
            if (!connection.getAutoCommit()) {
                connection.commit();
            }
        } catch (SQLException e) {
            throw new AssertionError(sql, e);
        }
    }
}

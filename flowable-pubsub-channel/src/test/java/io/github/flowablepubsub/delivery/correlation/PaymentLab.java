package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.CountedSource;
import io.github.flowablepubsub.lab.CountedSource.Counted;
import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.RepairResult;
import io.github.flowablepubsub.support.Setting;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;

/** A lab whose step {@link #BOOK} records the variable {@code amount}, and whose node can restart to ignore a finding. */
final class PaymentLab implements AutoCloseable {

    static final String BOOK = Models.service("book", "book");

    final List<String> booked = new CopyOnWriteArrayList<>();
    final Lab lab;

    private final List<String> ignored = new ArrayList<>();
    private final CountedSource counted;
    private Node node;
    private int serial;

    PaymentLab(TestDatabase kind, String... ignoredFindings) {
        ignored.addAll(List.of(ignoredFindings));
        JavaDelegate book =
                execution -> booked.add(execution.getVariable("auftragId") + " " + execution.getVariable("amount"));
        Database database = kind.create();
        counted = new CountedSource(kind, database.pool());
        lab = Lab.start(
                database,
                Map.of("book", book),
                settings -> settings.setModelCheckIgnore(ignored),
                engine -> engine.setDataSource(counted.source()));
        node = lab.node;
    }

    Node node() {
        return node;
    }

    RuntimeService runtime() {
        return node.engine.getRuntimeService();
    }

    PubSubInboxService inbox() {
        return node.pubsub.inbox();
    }

    /** Deploys an event with the correlation parameter {@code auftragId}, and fields such as {@code amount:integer}. */
    void event(String key, String... fields) {
        String payload = Stream.of(fields)
                .map(field -> ", {'name': '%s', 'type': '%s'}".formatted((Object[]) field.split(":", 2)))
                .collect(Collectors.joining());
        String file =
                "{'key': '%s', 'payload': [{'name': 'auftragId', 'type': 'string', 'correlationParameter': true}%s]}";
        node.deployEvents(Map.of(key + ".event", file.formatted(key, payload).replace('\'', '"')));
    }

    /** Deploys a channel that reads the event key from the field {@code type}. */
    void channel(String key, String more) {
        lab.server.createSubscription(key, lab.server.createTopic(key));
        node.deployEvents(Map.of(
                key + ".channel",
                Models.channel(key, key, "{}", "{\"jsonField\": \"type\"}", more.replace('\'', '"'))));
    }

    String start(String process, String order) {
        return runtime()
                .startProcessInstanceByKey(process, Map.of("auftragId", order))
                .getId();
    }

    /** Publishes a message that equals no other one. Each of the further fields begins with a comma. */
    String publish(String channel, String event, String order, String fields) {
        return lab.publish(channel, body(event, order, fields + ", 'serial': " + ++serial));
    }

    static String body(String event, String order, String fields) {
        return "{'type': '%s', 'auftragId': '%s'%s}"
                .formatted(event, order, fields)
                .replace('\'', '"');
    }

    /** Waits for the message's first outcome, such as {@code DONE} or {@code PARKED NO_MATCH}, and asserts it. */
    Row expect(String outcome, String messageId) {
        String settled = "MESSAGE_ID_ = '" + messageId + "' and STATE_ <> 'OPEN'";
        Lab.eventually("an outcome", () -> !lab.inbox.rows(settled).isEmpty());
        Row row = lab.inbox.rows(settled).get(0);
        assertThat(row.state() + (row.reason() == null ? "" : " " + row.reason()))
                .as("%s", row)
                .isEqualTo(outcome);
        return row;
    }

    String retry(Row row) {
        assertThat(inbox().retry(inbox().get(row.id()).orElseThrow().seen(), "operator"))
                .isInstanceOf(RepairResult.Done.class);
        return row.messageId();
    }

    /** Restarts the node with the entries for {@code model-check.ignore} that the row's error names. */
    void ignoreAsAdvised(Row row) {
        String entries = Pattern.compile("add (\\S+) to " + Pattern.quote(Setting.MODEL_CHECK_IGNORE.toString()))
                .matcher(row.error())
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        ignored.addAll(List.of(entries.split(",", -1)));
        node.close();
        node = lab.anotherNode();
    }

    /** Returns the statements that the relay's workers run meanwhile. */
    List<Counted> statementsOf(Runnable deliveries) {
        counted.begin(thread -> thread.startsWith("pubsub-relay"));
        deliveries.run();
        return counted.end();
    }

    @Override
    public void close() {
        node.close();
        lab.server.close();
    }
}

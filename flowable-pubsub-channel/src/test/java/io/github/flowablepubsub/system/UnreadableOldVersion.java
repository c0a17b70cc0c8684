package io.github.flowablepubsub.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.PubSubInboxService;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.flowable.engine.RepositoryService;

/**
 * Damages the old versions of a process and its event, and restarts both nodes. Checks that the current version's orders
 * get their messages. The old version's orders must still be listed as waiting, and their messages must be parked until
 * the model is restored.
 */
final class UnreadableOldVersion {
    private static final String EVENT = "afterYears";
    private static final String PROCESS = "aged";
    private static final String MODEL =
            Models.chain(PROCESS, Models.catchEvent("wait", EVENT), Models.userTask("ship"));
    private static final String DAMAGED = "<{ cut off";
    private static final int ORDERS = 10;

    private final Cluster cluster;
    private final Dice dice;
    private final String channel;

    UnreadableOldVersion(Cluster cluster, long seed) {
        this.cluster = cluster;
        this.dice = new Dice(seed);
        this.channel = History.prefix(seed) + "aged";
    }

    void play() {
        String oldVersion = deploy("old");
        List<String> old = startOrders();
        String currentVersion = deploy("current");
        List<String> current = startOrders();
        overwrite("ACT_GE_BYTEARRAY", "BYTES_", "old.bpmn20.xml", DAMAGED);
        overwrite("FLW_EVENT_RESOURCE", "RESOURCE_BYTES_", "old.event", DAMAGED);
        IntStream.range(0, Cluster.NODES).forEach(cluster::replaceEngine);

        cluster.withChannel(channel, "{\"expectWithin\": \"PT1H\"}", EVENT, dice.node(), () -> {
            List<String> orders = new ArrayList<>(old);
            orders.addAll(current);
            dice.shuffle(orders);
            orders.forEach(this::publish);
            Cluster.await("each message to be delivered or parked")
                    .until(() -> cluster.database.rows("DONE") + cluster.database.rows("PARKED") == orders.size());
            assertThat(shipped()).containsExactlyInAnyOrderElementsOf(current);
            assertThat(inbox().waiting(orders.size()).instances())
                    .extracting(WaitingInstance::businessKey)
                    .containsExactlyInAnyOrderElementsOf(old);

            overwrite("ACT_GE_BYTEARRAY", "BYTES_", "old.bpmn20.xml", MODEL);
            new InboxTable(cluster.database).rows("STATE_ = 'PARKED'").forEach(this::retry);
            Cluster.await("the retried messages").until(() -> cluster.database.rows("DONE") == orders.size());
            assertThat(shipped()).containsExactlyInAnyOrderElementsOf(orders);
        });
        List.of(oldVersion, currentVersion).forEach(id -> repository().deleteDeployment(id, true));
    }

    private RepositoryService repository() {
        return cluster.node(dice.node()).engine.getRepositoryService();
    }

    private String deploy(String name) {
        return repository()
                .createDeployment()
                .addString(name + ".event", Models.event(EVENT))
                .addString(name + ".bpmn20.xml", MODEL)
                .deploy()
                .getId();
    }

    private List<String> startOrders() {
        List<String> orders = Stream.generate(dice::newKey).limit(ORDERS).toList();
        orders.forEach(key -> cluster.node(dice.node())
                .engine
                .getRuntimeService()
                .startProcessInstanceByKey(PROCESS, key, Map.of("auftragId", key)));
        return orders;
    }

    private void overwrite(String table, String column, String file, String content) {
        int files = cluster.database.run("update " + table + " set " + column + " = ? where NAME_ = ?", statement -> {
            statement.setBytes(1, content.getBytes(StandardCharsets.UTF_8));
            statement.setString(2, file);
            return statement.executeUpdate();
        });
        assertThat(files).as("files named " + file).isPositive();
    }

    private void publish(String key) {
        cluster.server.publish(channel, "{\"auftragId\": \"" + key + "\"}", Map.of(Message.NAME, key));
    }

    private PubSubInboxService inbox() {
        return cluster.node(dice.node()).pubsub.inbox();
    }

    private void retry(InboxTable.Row row) {
        PubSubInboxService inbox = inbox();
        inbox.retry(inbox.get(row.id()).orElseThrow().seen(), "operator");
    }

    private List<String> shipped() {
        return cluster.database.strings(
                "select e.BUSINESS_KEY_ from ACT_RU_TASK t join ACT_RU_EXECUTION e on e.ID_ = t.PROC_INST_ID_");
    }
}

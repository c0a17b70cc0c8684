package io.github.flowablepubsub.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.PubSubInboxService;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.flowable.engine.ProcessEngine;

/**
 * Renames an event's field while orders wait, and adds the old field again later. Payments arrive during both
 * deployments. Checks that each order books its amount once, and that only the old version's payments are parked.
 */
final class RenamedField {
    private static final String EVENT = "renamedPayment";
    private static final String PROCESS = "renamed";
    private static final int ORDERS = 10;

    private final Cluster cluster;
    private final Dice dice;
    private final String channel;
    private final List<String> deployments = new ArrayList<>();
    private final List<String> paid = new ArrayList<>();

    RenamedField(Cluster cluster, long seed) {
        this.cluster = cluster;
        this.dice = new Dice(seed);
        this.channel = History.prefix(seed) + "renamed";
    }

    void play() {
        release("amount", "amount");
        List<String> duringRename = startOrders();
        List<String> afterRename = startOrders();
        List<String> duringFix = startOrders();

        cluster.withChannel(channel, "{}", EVENT, dice.node(), () -> {
            duringRename.forEach(this::pay);
            release("total", "total");
            List<String> current = startOrders();
            Stream.concat(afterRename.stream(), current.stream()).forEach(this::pay);
            awaitOutcomes();
            assertThat(parked())
                    .extracting(InboxTable.Row::correlationKey)
                    .containsAll(afterRename)
                    .doesNotContainAnyElementsOf(current);

            duringFix.forEach(this::pay);
            release("total", "total", "amount");
            awaitOutcomes();
            assertThat(parked()).extracting(InboxTable.Row::reason).containsOnly("UNKNOWN_FIELD");
            parked().forEach(this::retry);
            Cluster.await("the retried payments").until(() -> cluster.database.rows("DONE") == paid.size());
            assertThat(bookings())
                    .containsExactlyInAnyOrderElementsOf(
                            paid.stream().map(order -> order + " 30").toList());
        });
        deployments.forEach(id -> engine().getRepositoryService().deleteDeployment(id, true));
    }

    private ProcessEngine engine() {
        return cluster.node(dice.node()).engine;
    }

    /** Deploys a process that reads one field, and an event with the given fields. */
    private void release(String read, String... fields) {
        StringBuilder event = new StringBuilder("{\"key\": \"" + EVENT + "\", \"payload\": [");
        List.of(fields).forEach(field -> event.append("{\"name\": \"" + field + "\", \"type\": \"string\"}, "));
        event.append("{\"name\": \"auftragId\", \"type\": \"string\", \"correlationParameter\": true}]}");
        String wait = Models.catchEvent("wait", EVENT)
                .replace(
                        "</extensionElements>",
                        "<flowable:eventOutParameter source='" + read + "' target='booked'/></extensionElements>");
        deployments.add(engine().getRepositoryService()
                .createDeployment()
                .addString("renamed.event", event.toString())
                .addString("renamed.bpmn20.xml", Models.chain(PROCESS, wait, Models.userTask("ship")))
                .deploy()
                .getId());
    }

    private List<String> startOrders() {
        List<String> orders = Stream.generate(dice::newKey).limit(ORDERS).toList();
        orders.forEach(
                key -> engine().getRuntimeService().startProcessInstanceByKey(PROCESS, key, Map.of("auftragId", key)));
        return orders;
    }

    private void pay(String order) {
        paid.add(order);
        String body = "{\"auftragId\": \"" + order + "\", \"amount\": \"30\", \"total\": \"30\"}";
        cluster.server.publish(channel, body, Map.of(Message.NAME, order));
    }

    private void awaitOutcomes() {
        Cluster.await("each payment to be delivered or parked")
                .until(() -> cluster.database.rows("DONE") + cluster.database.rows("PARKED") == paid.size());
    }

    private List<InboxTable.Row> parked() {
        return new InboxTable(cluster.database).rows("STATE_ = 'PARKED'");
    }

    private void retry(InboxTable.Row row) {
        PubSubInboxService inbox = cluster.node(dice.node()).pubsub.inbox();
        inbox.retry(inbox.get(row.id()).orElseThrow().seen(), "operator");
    }

    private List<String> bookings() {
        return cluster.database.strings(
                """
                select concat(e.BUSINESS_KEY_, ' ', v.TEXT_) from ACT_RU_TASK t
                join ACT_RU_EXECUTION e on e.ID_ = t.PROC_INST_ID_
                join ACT_RU_VARIABLE v on v.PROC_INST_ID_ = e.ID_ and v.NAME_ = 'booked'
                """);
    }
}

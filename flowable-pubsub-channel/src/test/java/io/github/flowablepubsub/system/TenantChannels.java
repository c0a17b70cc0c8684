package io.github.flowablepubsub.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Models;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.flowable.engine.RepositoryService;

/**
 * Two tenants have orders with the same numbers, and share an event. Only north has a channel, which detects no tenant.
 * Checks that each payment, early or not, is booked once, and only for north.
 */
final class TenantChannels {
    private static final String KEY = "paidInNorth";
    private static final int ORDERS = 10;

    private final Cluster cluster;
    private final Dice dice;
    private final String channel;

    TenantChannels(Cluster cluster, long seed) {
        this.cluster = cluster;
        this.dice = new Dice(seed);
        this.channel = History.prefix(seed) + "north";
    }

    void play() {
        String process = Models.chain(KEY, Models.catchEvent("wait", KEY), Models.userTask("book"));
        List<String> deployments = List.of(
                deploy("", KEY + ".event", Models.event(KEY)),
                deploy("north", KEY + ".bpmn20.xml", process),
                deploy("south", KEY + ".bpmn20.xml", process));
        cluster.withChannel("north", channel, "{}", KEY, dice.node(), () -> {
            List<String> orders = Stream.generate(dice::newKey).limit(ORDERS).toList();
            for (String order : orders) {
                start("south", order);
                cluster.server.publish(channel, "{\"auftragId\": \"" + order + "\"}", Map.of(Message.NAME, order));
                start("north", order);
            }
            Cluster.await("each payment to be delivered")
                    .until(() -> cluster.database.count("FLW_PUBSUB_INBOX", "STATE_ = 'DONE'") == ORDERS);

            assertThat(cluster.database.strings("select TENANT_ID_ from ACT_RU_TASK where TASK_DEF_KEY_ = 'book'"))
                    .hasSize(ORDERS)
                    .containsOnly("north");
        });
        deployments.forEach(deployment -> repository().deleteDeployment(deployment, true));
    }

    private void start(String tenant, String order) {
        cluster.node(dice.node())
                .engine
                .getRuntimeService()
                .startProcessInstanceByKeyAndTenantId(KEY, Map.of("auftragId", order), tenant);
    }

    private RepositoryService repository() {
        return cluster.node(dice.node()).engine.getRepositoryService();
    }

    private String deploy(String tenant, String name, String content) {
        return repository()
                .createDeployment()
                .tenantId(tenant)
                .addString(name, content)
                .deploy()
                .getId();
    }
}

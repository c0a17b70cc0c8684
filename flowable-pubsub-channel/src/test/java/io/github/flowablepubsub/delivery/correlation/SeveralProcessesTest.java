package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.BillingLab;
import io.github.flowablepubsub.lab.Models;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Tests BPMN files with several processes. Flowable reads the start event configuration from a file's first process,
 * whereas the plugin must use each process's own configuration.
 */
class SeveralProcessesTest {

    private static final String UNIQUE =
            "<flowable:startEventCorrelationConfiguration>storeAsUniqueReferenceId</flowable:startEventCorrelationConfiguration>";

    @Test
    void eachProcessOfAFileHasItsOwnUniqueStartSetting() {
        try (BillingLab lab = new BillingLab()) {
            lab.node.deployEvents(Map.of("ordered.event", Models.event("ordered")));
            lab.node.deployProcess(file("plainFirst", "", "uniqueSecond", UNIQUE));
            lab.node.deployProcess(file("uniqueFirst", UNIQUE, "plainSecond", ""));
            lab.channel("orders", "{}");

            for (int i = 0; i < 34; i++) {
                lab.server.publish("orders", BillingLab.body("ordered", "A-" + i % 17, "order " + i));
            }

            BillingLab.soon().until(() -> lab.done("orders") == 34);
            assertThat(new String[] {"plainFirst", "uniqueSecond", "uniqueFirst", "plainSecond"})
                    .extracting(key -> lab.node
                            .engine
                            .getRuntimeService()
                            .createProcessInstanceQuery()
                            .processDefinitionKey(key)
                            .count())
                    .containsExactly(34L, 17L, 17L, 34L);
        }
    }

    private static String file(String first, String firstStart, String second, String secondStart) {
        return Models.definitions(first, content(first, firstStart))
                .replace(
                        "</definitions>",
                        "<process id=\"" + second + "\">" + content(second, secondStart) + "</process></definitions>");
    }

    private static String content(String key, String configuration) {
        return "<startEvent id=\"" + key + "Start\"><extensionElements><flowable:eventType>ordered</flowable:eventType>"
                + configuration + "</extensionElements></startEvent>"
                + Models.flow(key + "Start", key + "Task") + Models.userTask(key + "Task");
    }
}

package io.github.flowablepubsub.delivery.wakeup;

import static io.github.flowablepubsub.lab.BillingLab.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.BillingLab;
import io.github.flowablepubsub.lab.Models;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.flowable.engine.RuntimeService;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests messages that wait for a suspended instance and have other receivers too. The sweep interval outlasts the
 * tests, so only the instance's activation can cause the delivery.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("no-missed-wake-up")
@Tag("extended")
class HeldUpBySuspensionTest {

    private final BillingLab lab = new BillingLab(settings -> settings.setSweepInterval(Duration.ofMinutes(5))
            .setModelCheckIgnore(List.of("MISSING_CORRELATION:audit/any")));
    private final RuntimeService runtime = lab.node.engine.getRuntimeService();

    @AfterAll
    void close() {
        lab.close();
    }

    @Test
    void activatingASuspendedInstanceThatMatchesAnyKeyReleasesAllMessagesThatItDelayed() {
        lab.channel("payments", "{}");
        lab.node.deployProcess(Models.chain(
                "audit",
                "<receiveTask id=\"any\"><extensionElements><flowable:eventType>paid</flowable:eventType>"
                        + "</extensionElements></receiveTask>"));
        String audit = runtime.startProcessInstanceByKey("audit").getId();
        runtime.suspendProcessInstanceById(audit);
        List<String> payments = lab.payOrders("payments", "held", 5, 0);
        payments.forEach(message -> lab.message(message, "WAITING"));

        runtime.activateProcessInstanceById(audit);

        soon().until(() -> lab.done("payments") == 5);
    }

    @Test
    void aBroadcastStillReachesASuspendedInstanceIfAnotherReceiverAppearsBeforeItsActivation() {
        lab.channel("news", "{'cardinality': 'all', 'buffer': {'timeToLive': 'PT0S'}}");
        String suspended = runtime.startProcessInstanceByKey("order", Map.of("auftragId", "both"))
                .getId();
        runtime.suspendProcessInstanceById(suspended);
        String message = lab.publish("news", "paid", "both");
        long row = lab.message(message, "WAITING").id();

        lab.start("both");
        soon().until(() -> lab.operator.get(row).orElseThrow().attempts() > 1);
        runtime.activateProcessInstanceById(suspended);

        lab.message(message, "DONE");
        assertThat(lab.billed).filteredOn("both paid"::equals).hasSize(2);
    }
}

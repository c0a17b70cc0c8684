package io.github.flowablepubsub.modelcheck;

import static io.github.flowablepubsub.modelcheck.Snippets.BY_ORDER;
import static io.github.flowablepubsub.modelcheck.Snippets.event;
import static io.github.flowablepubsub.modelcheck.Snippets.fixed;
import static io.github.flowablepubsub.modelcheck.Snippets.flows;
import static io.github.flowablepubsub.modelcheck.Snippets.order;
import static io.github.flowablepubsub.modelcheck.Snippets.process;
import static io.github.flowablepubsub.modelcheck.Snippets.receives;
import static io.github.flowablepubsub.modelcheck.Snippets.waitFor;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.lab.CaseLab;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.flowable.engine.RuntimeService;
import org.flowable.eventsubscription.api.EventSubscription;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/**
 * Tests the warning for an instance that starts waiting with a null correlation key. The warning is logged once per
 * model element.
 */
@Tag("extended")
class NullKeysTest extends SharedShop {

    private final LogLines log = new LogLines();

    /** Deploys the files and restarts the plugin, because a running plugin would load the channel asynchronously. */
    private static void deploy(String... files) {
        shop.node.pubsub.stop();
        shop.deploy(files);
        shop.node.pubsub.start();
    }

    @AfterEach
    void closeLog() {
        log.close();
    }

    private List<String> warnings() {
        return log.all().stream()
                .filter(line -> line.startsWith("WARN") && line.contains("null correlation key"))
                .toList();
    }

    private static void start(String process, String orderId) {
        shop.node
                .engine
                .getRuntimeService()
                .startProcessInstanceByKey(process, Collections.singletonMap("orderId", orderId));
    }

    @Test
    void aCalledProcessThatWaitsWithANullCorrelationKeyIsLoggedOnce_notPerInstance() {
        String call = "<startEvent id='start'/><callActivity id='call' calledElement='order'><extensionElements>"
                + "<flowable:in source='orderID' target='orderId'/></extensionElements></callActivity>";
        deploy(
                fixed("paid", ""),
                event("paid"),
                order(waitFor("wait") + flows("start wait")),
                process("caller", call + flows("start call")));
        start("order", "SO-1");
        assertThat(warnings()).isEmpty();

        start("caller", "SO-2");
        start("caller", "SO-3");
        assertThat(warnings()).singleElement().asString().contains("at wait in order ", "${orderId}");
    }

    @Test
    void aNullKeyAlertsWithoutATimeLimit_untilTheWaitingActivityIsRestarted() {
        deploy(
                fixed("paid", ""),
                event("paid"),
                process("repair", "<startEvent id='start'/>" + waitFor("wait") + flows("start wait")));
        start("repair", null);
        RuntimeService runtime = shop.node.engine.getRuntimeService();
        EventSubscription before = runtime.createEventSubscriptionQuery().singleResult();
        Lab.eventually("the alert names the cause", () -> log.all().stream()
                .anyMatch(line -> line.contains("Instance overdue: " + before.getProcessInstanceId())
                        && line.contains("null key")));

        runtime.setVariable(before.getProcessInstanceId(), "orderId", "SO-1");
        runtime.createChangeActivityStateBuilder()
                .processInstanceId(before.getProcessInstanceId())
                .moveActivityIdTo("wait", "wait")
                .changeState();

        assertThat(runtime.createEventSubscriptionQuery().singleResult().getConfiguration())
                .isEqualTo(shop.registry().getEventRegistry().generateKey(Map.of("orderId", "SO-1")));
        assertThat(shop.node.pubsub.inbox().overdue(10).instances()).isEmpty();
    }

    @Test
    void aNullCorrelationKeyIsLoggedForEachActivityThatWaitsForAPubSubEvent() {
        String waits = waitFor("left") + "<userTask id='work'/><boundaryEvent id='right' attachedToRef='work'>"
                + receives("paid", BY_ORDER) + "</boundaryEvent>" + waitFor("other", "shipped", BY_ORDER);
        deploy(
                fixed("paid", ""),
                event("paid"),
                event("shipped"),
                order(waits + flows("start left", "start work", "start other")));
        start("order", "");

        assertThat(warnings()).hasSize(2).noneMatch(line -> line.contains("shipped"));
        assertThat(shop.node.pubsub.inbox().overdue(10).instances())
                .as("a boundary event is optional")
                .extracting(WaitingInstance::activity)
                .containsExactly("left");
    }

    @Test
    @EnabledIf("io.github.flowablepubsub.delivery.correlation.CaseTest#isThere")
    void aCaseThatWaitsWithANullCorrelationKeyIsLogged() {
        try (CaseLab lab = new CaseLab(Map.of())) {
            lab.node.deployEvents(Map.of("paid.event", event("paid"), "in.channel", fixed("paid", "")));
            Lab.eventually(
                    "the channel is known",
                    () -> !lab.node.pubsub.inbox().inboundChannels().isEmpty());
            lab.deployCase(
                    """
                    <definitions xmlns="http://www.omg.org/spec/CMMN/20151109/MODEL" xmlns:flowable="http://flowable.org/cmmn" targetNamespace="shop">
                      <case id="claim"><casePlanModel id="plan">
                        <planItem id="item" definitionRef="wait"/><eventListener id="wait">%s</eventListener>
                      </casePlanModel></case>
                    </definitions>"""
                            .formatted(receives("paid", Snippets.correlation("orderId", "${auftragId}"))));
            lab.startCase("claim", "SO-1");
            assertThat(warnings()).isEmpty();

            lab.startCase("claim", "");
            assertThat(warnings()).singleElement().asString().contains("at wait in claim ", "${auftragId}");
            assertThat(lab.node.pubsub.inbox().overdue(10).instances()).hasSize(1);
        }
    }
}

package io.github.flowablepubsub.support.version;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.Map;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests deliveries on an engine that fetches execution trees eagerly and does not use Spring's transaction manager. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EngineSettingsTest {

    private final JavaDelegate broken = execution -> {
        throw new NoClassDefFoundError("Invoice");
    };

    private final Lab lab = Lab.start(
            TestDatabase.H2.create(),
            Map.of("broken", broken),
            settings -> settings,
            engine -> engine.getPerformanceSettings().setEnableEagerExecutionTreeFetching(true));

    @BeforeAll
    void start() {
        lab.node.deployEvents(Map.of("a.event", Models.event("a"), "b.event", Models.event("b")));
        lab.channel("orders", "{\"retry\": {\"giveUpAfter\": \"PT0S\"}}", "{\"jsonField\": \"type\"}");
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    private InboxTable.Row publish(String event, String order, String state) {
        String body = "{\"type\": \"%s\", \"auftragId\": \"%s\"}".formatted(event, order);
        return lab.inbox.messageInState(lab.publish("orders", body), state);
    }

    private static String flows(String... ids) {
        StringBuilder flows = new StringBuilder();
        for (int i = 1; i < ids.length; i++) {
            flows.append(Models.flow(ids[i - 1], ids[i]));
        }
        return flows.toString();
    }

    @Test
    void withEagerExecutionFetchingMessagesCompleteAParallelJoinAndCancelABoundaryTimer() {
        lab.node.deployProcess(Models.definitions(
                        "eager",
                        "<startEvent id='start'/><parallelGateway id='fork'/><parallelGateway id='join'/>"
                                + Models.catchEvent("x", "a") + "<receiveTask id='y'>" + Models.eventOf("b")
                                + "</receiveTask><boundaryEvent id='late' attachedToRef='y'><timerEventDefinition>"
                                + "<timeDuration>P1D</timeDuration></timerEventDefinition></boundaryEvent>"
                                + Models.userTask("next") + flows("start", "fork", "x", "join", "next")
                                + flows("fork", "y", "join"))
                .replace("<process ", "<process flowable:isEagerExecutionFetching='true' "));
        String instance = lab.startOrder("eager", "e1");

        publish("a", "e1", "DONE");
        publish("b", "e1", "DONE");

        assertThat(lab.tasks(instance)).isEqualTo(1);
        assertThat(lab.database.count("ACT_RU_TIMER_JOB", "true")).isZero();
    }

    /**
     * In the "join" case, the failing service task follows an inclusive gateway. The engine runs the task only after
     * the delivery's command, when the gateway has no more tokens to wait for.
     */
    @ParameterizedTest
    @ValueSource(strings = {"fails", "join"})
    @Tag("one-transaction")
    void aJavaErrorThrownByAServiceTaskRollsBackTheWholeDelivery(String next) {
        String order = "error-" + next;
        String route = next.equals("fails")
                ? flows("start", "wait", "fails")
                : "<parallelGateway id='fork'/><inclusiveGateway id='join'/><exclusiveGateway id='skip' default='out'/>"
                        + "<endEvent id='end'/><sequenceFlow id='out' sourceRef='skip' targetRef='end'/>"
                        + "<sequenceFlow sourceRef='skip' targetRef='join'><conditionExpression>${false}"
                        + "</conditionExpression></sequenceFlow>" + flows("start", "fork", "wait", "skip")
                        + flows("fork", "join", "fails");
        lab.node.deployProcess(Models.definitions(
                order,
                "<startEvent id='start'/>" + Models.catchEvent("wait", "a") + Models.service("fails", "broken")
                        + route));
        String instance = lab.startOrder(order, order);

        assertThat(publish("a", order, "PARKED").error()).contains("NoClassDefFoundError");

        assertThat(lab.node.engine.getRuntimeService().getActiveActivityIds(instance))
                .contains("wait")
                .doesNotContain("fails");
    }

    @Test
    void theStoredErrorNamesTheFailedServiceTaskAndNotItsBoundaryEvent() {
        lab.node.deployProcess(Models.definitions(
                "guarded",
                "<startEvent id='start'/>" + Models.catchEvent("wait", "a") + Models.service("invoice", "broken")
                        + "<boundaryEvent id='refused' attachedToRef='invoice'><errorEventDefinition/></boundaryEvent>"
                        + flows("start", "wait", "invoice")));
        lab.startOrder("guarded", "g1");

        assertThat(publish("a", "g1", "PARKED").error()).contains("at activity invoice");
    }
}

package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.github.flowablepubsub.modelcheck.ModelFinding;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.server.ModelAssertions;
import io.github.flowablepubsub.starter.fixtures.HealthView;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import org.flowable.engine.ProcessEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Tests the start-up validation of auto-deployed models, with a faulty process that waits without a correlation
 * parameter.
 */
@Tag("extended")
class ModelCheckStarterTest {

    private static final String WRONG_PROCESS =
            "--flowable.process-definition-location-prefix=classpath*:/uncorrelated/";
    private static final String FAIL = "--flowable.pubsub.model-check.mode=fail";

    private final TestApp app = new TestApp();

    @AfterEach
    void stop() {
        app.close();
    }

    @Test
    void inTheModeWarnAnAppWithAModelErrorStartsAndReportsItInHealth() {
        try (ConfigurableApplicationContext context =
                app.run(WRONG_PROCESS, "--flowable.pubsub.model-check.mode=warn")) {
            assertThat(context.getBean(PubSubInboxService.class).modelFindings())
                    .extracting(ModelFinding::file, ModelFinding::element)
                    .containsExactly(tuple("order.bpmn20.xml", "wait"));
            HealthView health = new HealthView(context.getBean("flowablePubSubHealthIndicator"));
            assertThat(health.details().get("modelFindings"))
                    .asString()
                    .contains("MISSING_CORRELATION", "element=wait");
            assertThat(health.details().get("warnings")).asString().contains("any order's message");
            assertThatThrownBy(() -> ModelAssertions.assertNoFindings(context.getBean(ProcessEngine.class)))
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContaining("at wait");
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void inTheModeFailTheAppDoesNotStartAndReportsWhyWithoutAStackTrace(CapturedOutput log) {
        assertThatThrownBy(() -> app.run(WRONG_PROCESS, FAIL).close())
                .rootCause()
                .hasMessageContainingAll(
                        "MISSING_CORRELATION in order.bpmn20.xml, at wait", "model-check.mode is fail");
        assertThat(log.getAll())
                .containsSubsequence(
                        "APPLICATION FAILED TO START",
                        "MISSING_CORRELATION in order.bpmn20.xml, at wait",
                        "Action:",
                        "model-check.ignore",
                        "MISSING_CORRELATION:",
                        "/wait")
                .doesNotContain("ModelCheck.checkAtStart");
    }

    @Test
    void inFailModeTheAppStartsIfItsModelErrorIsOnTheIgnoreList() {
        try (ConfigurableApplicationContext context = app.run(
                WRONG_PROCESS,
                FAIL,
                "--flowable.pubsub.model-check.ignore=NO_RECEIVER:other,MISSING_CORRELATION:wait")) {
            ModelAssertions.assertNoFindings(context.getBean(ProcessEngine.class));
        }
    }
}

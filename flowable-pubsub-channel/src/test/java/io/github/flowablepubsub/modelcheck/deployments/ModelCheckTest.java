package io.github.flowablepubsub.modelcheck.deployments;

import static io.github.flowablepubsub.modelcheck.Snippets.BY_ORDER;
import static io.github.flowablepubsub.modelcheck.Snippets.event;
import static io.github.flowablepubsub.modelcheck.Snippets.fixed;
import static io.github.flowablepubsub.modelcheck.Snippets.order;
import static io.github.flowablepubsub.modelcheck.Snippets.process;
import static io.github.flowablepubsub.modelcheck.Snippets.waitFor;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Collections2;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.modelcheck.IgnoredFindings;
import io.github.flowablepubsub.modelcheck.ModelCheckMode;
import io.github.flowablepubsub.modelcheck.ModelFinding;
import io.github.flowablepubsub.modelcheck.SharedShop;
import io.github.flowablepubsub.server.ModelAssertions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.flowable.common.engine.api.FlowableException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests when deployed channel, event and process models are checked for mistakes, and whether each finding is logged,
 * is ignored or fails start-up.
 */
class ModelCheckTest extends SharedShop {

    private static final String PAYMENTS = fixed("paid", "");
    private static final String PAID = event("paid");
    private static final String CORRECT = order(waitFor("wait", "paid", BY_ORDER));
    private static final String UNCORRELATED = order(waitFor("wait", "paid", ""));

    private final LogLines log = new LogLines();
    private Instant now = Instant.EPOCH;
    private ModelCheck check;

    @BeforeEach
    void createCheck() {
        check = check(ModelCheckMode.WARN);
    }

    @AfterEach
    void closeLog() {
        log.close();
    }

    private ModelCheck check(ModelCheckMode mode, String... ignore) {
        return new ModelCheck(
                shop.configuration(),
                shop.registry(),
                () -> false,
                mode,
                IgnoredFindings.parse(List.of(ignore)),
                () -> now);
    }

    private void deploy(String... files) {
        shop.deploy(files);
        check.deployed();
    }

    /**
     * Advances the test's clock by the given number of seconds, and runs the model check's periodic tasks as they fall
     * due.
     */
    private void pass(int seconds) {
        for (int second = 0; second < seconds; second++) {
            now = now.plusSeconds(1);
            if (check.isDue() || now.getEpochSecond() % 30 == 0) {
                check.update();
            }
        }
    }

    private List<String> warnings() {
        return log.all().stream()
                .filter(line -> line.startsWith("WARN Model check"))
                .toList();
    }

    static Stream<List<String>> orders() {
        return Collections2.permutations(List.of(PAYMENTS, PAID, CORRECT)).stream();
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("orders")
    void deployingAChannelItsEventAndItsProcessSeparatelyInAnyOrderCausesNoWarning(List<String> files) {
        shop.deploy(event("unrelated"), process("unrelated", "<startEvent id='start'/>"));
        check.checkAtStart();
        for (String file : files) {
            deploy(file);
            pass(25);
        }
        pass(120);

        assertThat(warnings()).isEmpty();
        assertThat(check.findings()).isEmpty();
    }

    @Test
    void aChannelWithoutAReceivingProcessIsReportedAfterAGracePeriod_untilTheProcessIsDeployed() {
        deploy(PAYMENTS, PAID);
        pass(60);
        assertThat(check.findings()).isEmpty();

        pass(30);
        assertThat(warnings()).singleElement().asString().contains("NO_RECEIVER");

        deploy(CORRECT);
        pass(5);
        assertThat(check.findings()).isEmpty();
    }

    @Test
    void aMissingReceiverIsReportedAtOnceIfTheChannelWasDeployedTogetherWithAProcess() {
        deploy(PAYMENTS, PAID, order(""));
        pass(5);

        assertThat(check.findings()).extracting(ModelFinding::code).containsExactly(ModelFinding.Code.NO_RECEIVER);
    }

    @Test
    void renamingAFieldInTheEventAndSecondsLaterInTheProcessLogsNoWarning() {
        deploy(PAYMENTS, PAID, CORRECT);
        pass(5);
        deploy(PAID.replace("orderId", "orderNumber"));
        pass(4);
        deploy(CORRECT.replace("orderId", "orderNumber"));
        pass(120);

        assertThat(warnings()).isEmpty();
    }

    @Test
    void aPersistentFindingIsLoggedOnce() {
        deploy(PAYMENTS, PAID, UNCORRELATED);
        pass(5);
        deploy(UNCORRELATED, event("shipped"));
        pass(120);

        assertThat(warnings())
                .singleElement()
                .asString()
                .contains("MISSING_CORRELATION", "add MISSING_CORRELATION:order/wait to");
        assertThat(check.findings()).hasSize(1);
    }

    @Test
    void modelsAreCheckedEvenDuringAContinuousStreamOfDeployments() {
        deploy(PAYMENTS, PAID, UNCORRELATED);
        for (int i = 0; i < 20; i++) {
            pass(3);
            check.deployed();
        }

        assertThat(check.findings()).hasSize(1);
    }

    @Test
    void aFaultyModelThatAnotherNodeDeploysIsReported() {
        check.checkAtStart();
        shop.deploy(PAYMENTS, PAID, UNCORRELATED);
        pass(35);

        assertThat(check.findings()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"MISSING_CORRELATION:wait", "MISSING_CORRELATION:order/wait", " MISSING_CORRELATION : wait"})
    void anIgnoredFindingDoesNotFailStartUp(String entry) {
        shop.deploy(PAYMENTS, PAID, UNCORRELATED);
        ModelCheck strict = check(ModelCheckMode.FAIL, entry);
        strict.checkAtStart();

        assertThat(strict.checkNow()).isEmpty();
        assertThat(warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"MISSING_CORRELATION:other", "MISSING_CORRELATION:audit/wait", "UNKNOWN_FIELD:wait"})
    void ignoringAFindingDoesNotSuppressFindingsOfAnotherCodeProcessOrElement(String entry) {
        shop.deploy(PAYMENTS, PAID, UNCORRELATED);

        assertThatThrownBy(check(ModelCheckMode.FAIL, entry)::checkAtStart).hasMessageContaining("MISSING_CORRELATION");
    }

    @Test
    void aMalformedEntryInTheListOfIgnoredFindingsIsRefused() {
        assertThatThrownBy(() -> check(ModelCheckMode.WARN, "MISSING_CORELATION:wait"))
                .hasMessageContaining("Did you mean MISSING_CORRELATION?");
        assertThatThrownBy(() -> check(ModelCheckMode.WARN, "NO_RECEIVER")).hasMessageContaining("NO_RECEIVER:ELEMENT");
    }

    @Test
    void inFailModeThePluginDoesNotStartUntilAFaultyModelIsFixed() {
        shop.deploy(PAYMENTS, PAID, UNCORRELATED);
        try (Node node = shop.node(settings -> settings.setModelCheckMode(ModelCheckMode.FAIL))) {
            assertThatThrownBy(node.pubsub::start)
                    .isInstanceOf(FlowableException.class)
                    .hasMessageContainingAll("MISSING_CORRELATION", "any order's message");
            assertThat(node.pubsub.isRunning()).isFalse();
            assertThat(node.pubsub.consumers()).isEmpty();

            node.deployProcess(CORRECT).pubsub.start();
            assertThat(node.pubsub.isRunning()).isTrue();
        }
    }

    @Test
    void aFindingWithSeverityHintIsLoggedAtInfoAndDoesNotFailStartUp() {
        shop.deploy(PAYMENTS, PAID, order(waitFor("wait", "paid", BY_ORDER.replace("${orderId}", "defaultKey"))));
        try (Node node = shop.node(settings -> settings.setModelCheckMode(ModelCheckMode.FAIL))) {
            node.pubsub.start();

            assertThat(node.pubsub.inbox().modelFindings()).isEmpty();
            assertThat(node.pubsub.inbox().modelHints())
                    .singleElement()
                    .extracting(ModelFinding::severity)
                    .isEqualTo(ModelFinding.Severity.HINT);
            ModelAssertions.assertNoFindings(node.engine);
        }
        assertThat(warnings()).isEmpty();
        assertThat(log.all())
                .filteredOn(line -> line.startsWith("INFO Model hint"))
                .hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"WARN", "FAIL"})
    void ifTheModelCheckItselfThrows_theAppStarts_andEachPeriodicRunFailsUntilOneSucceeds(ModelCheckMode mode) {
        shop.deploy(PAYMENTS, PAID, UNCORRELATED);
        AtomicBoolean broken = new AtomicBoolean(true);
        BooleanSupplier overflows = () -> {
            if (broken.get()) {
                throw new StackOverflowError();
            }
            return false;
        };
        check = new ModelCheck(shop.configuration(), shop.registry(), overflows, mode, IgnoredFindings.NONE, () -> now);
        check.checkAtStart();
        for (int run = 0; run < 3; run++) {
            assertThatThrownBy(check::update).isInstanceOf(StackOverflowError.class);
        }

        broken.set(false);
        pass(40);
        assertThat(check.findings()).hasSize(1);
    }

    @Test
    void anApplicationWidePolicyForAnUndefinedEventIsReportedOnce_notPerChannel() {
        shop.deploy(PAYMENTS, PAYMENTS.replace("in-paid", "second"), PAID, CORRECT);
        Map<String, String> defaults =
                Map.of("policy.events.payed.expectWithin", "PT1H", "policy.events.paid.cardinality", "one");
        try (Node node = shop.node(settings -> settings.setChannelDefaults(defaults))) {
            assertThat(node.pubsub.inbox().checkModels())
                    .singleElement()
                    .asString()
                    .contains("policy.events.payed", "Did you mean paid?");
        }
    }

    @Test
    void assertNoFindingsDetectsAFaultyModelEvenIfTheStartUpCheckIsOff() {
        shop.deploy(PAYMENTS, PAID, UNCORRELATED);
        check(ModelCheckMode.OFF).checkAtStart();
        assertThat(warnings()).isEmpty();
        assertThatThrownBy(() -> ModelAssertions.assertNoFindings(shop.node.engine))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("MISSING_CORRELATION");

        shop.deploy(CORRECT);
        ModelAssertions.assertNoFindings(shop.node.engine);
    }

    @Test
    void assertNoHintsFailsOnAHint_unlessItIsIgnored() {
        shop.deploy(PAYMENTS, PAID, order(waitFor("wait", "paid", BY_ORDER.replace("${orderId}", "defaultKey"))));
        String entry = "CONSTANT_CORRELATION_VALUE:order/wait";

        ModelAssertions.assertNoFindings(shop.node.engine);
        assertThatThrownBy(() -> ModelAssertions.assertNoHints(shop.node.engine))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("defaultKey", "add " + entry + " to flowable.pubsub.model-check.ignore");

        try (Node node = shop.node(settings -> settings.setModelCheckIgnore(List.of(entry)))) {
            ModelAssertions.assertNoHints(node.engine);
        }
    }

    @Test
    void assertNoHintsFailsOnAnErrorToo() {
        shop.deploy(PAYMENTS, PAID, UNCORRELATED);
        assertThatThrownBy(() -> ModelAssertions.assertNoHints(shop.node.engine))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("MISSING_CORRELATION");

        shop.deploy(CORRECT);
        ModelAssertions.assertNoHints(shop.node.engine);
    }

    @Test
    @Tag("extended")
    void aFaultyProcessDeployedAtRuntimeIsReportedWithoutStoppingThePlugin() {
        shop.deploy(PAYMENTS, PAID, CORRECT);
        try (Node node = shop.node(
                settings -> settings.setModelCheckMode(ModelCheckMode.FAIL).setAutoStart(true))) {
            node.deployProcess(UNCORRELATED);

            await().atMost(Duration.ofSeconds(25))
                    .until(() -> !node.pubsub.inbox().modelFindings().isEmpty());
            assertThat(node.pubsub.isRunning()).isTrue();
        }
    }
}

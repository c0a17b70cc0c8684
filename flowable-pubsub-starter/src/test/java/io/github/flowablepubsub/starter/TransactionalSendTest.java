package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Synchronous sends within a transaction that the app has begun. */
class TransactionalSendTest {
    private static final TestApp APP = new TestApp();
    private static ConfigurableApplicationContext context;

    record Placed(String order, TransactionPhase phase) {}

    static class Listeners {
        @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
        public void beforeCommit(Placed placed) {
            if (placed.phase() == TransactionPhase.BEFORE_COMMIT) {
                start(placed.order());
            }
        }

        @TransactionalEventListener
        public void afterCommit(Placed placed) {
            if (placed.phase() == TransactionPhase.AFTER_COMMIT) {
                start(placed.order());
            }
        }
    }

    @BeforeAll
    static void run() {
        APP.server.createTopic("placed");
        context = APP.run(Listeners.class);
        context.getBean(EventRepositoryService.class)
                .createDeployment()
                .addChannelDefinition("placed.channel", Models.outbound("placed", "{}"))
                .addEventDefinition("placed.event", Models.event("placed"))
                .deploy();
        String send = Models.sendTask(
                "send", "placed", "placed", "<flowable:sendSynchronously>true</flowable:sendSynchronously>");
        context.getBean(RepositoryService.class)
                .createDeployment()
                .addString("placing.bpmn20.xml", Models.chain("placing", send, Models.userTask("afterwards")))
                .deploy();
    }

    @BeforeEach
    void emptyTopic() {
        APP.server.deleteTopic("placed");
        APP.server.createTopic("placed");
    }

    @AfterAll
    static void close() {
        context.close();
        APP.close();
    }

    private static void start(String order) {
        context.getBean(RuntimeService.class).startProcessInstanceByKey("placing", order, Map.of("auftragId", order));
    }

    private static void inTransaction(Consumer<TransactionStatus> work) {
        context.getBean(TransactionTemplate.class).executeWithoutResult(work);
    }

    private static List<String> published() {
        return APP.server.published("placed").stream()
                .map(PubsubMessage::getOrderingKey)
                .toList();
    }

    @Test
    void aRollbackAfterFlowablesCallPublishesNothing() {
        inTransaction(transaction -> {
            start("A-1");
            transaction.setRollbackOnly();
        });

        assertThat(published()).isEmpty();
    }

    @Test
    void theSendsOfSeveralCallsArePublishedInSequence() {
        inTransaction(transaction -> List.of("B-3", "B-1", "B-2").forEach(TransactionalSendTest::start));

        assertThat(published()).containsExactly("B-3", "B-1", "B-2");
    }

    @Test
    void aFailedPublishLeavesTheAppsTransactionCommitted() {
        PubSubInboxService inbox =
                context.getBean(PubSubEngineConfigurator.class).runtime().inbox();
        APP.server.deleteTopic("placed");

        inTransaction(transaction -> start("C-1"));

        await().until(() -> inbox.sends(1).unsent().get(0).error() != null);
        APP.server.createTopic("placed");
        inbox.retrySend(inbox.sends(1).unsent().get(0).job(), "operator", null);
        await().until(() -> published().equals(List.of("C-1")));
        assertThat(context.getBean(RuntimeService.class)
                        .createProcessInstanceQuery()
                        .processInstanceBusinessKey("C-1")
                        .count())
                .isOne();
    }

    @ParameterizedTest
    @EnumSource(names = {"BEFORE_COMMIT", "AFTER_COMMIT"})
    void aSendFromATransactionalEventListenerIsPublished(TransactionPhase phase) {
        inTransaction(transaction -> context.publishEvent(new Placed("D-" + phase, phase)));

        await().untilAsserted(() -> assertThat(published()).containsExactly("D-" + phase));
    }

    @Test
    void aSendFromAnAfterCommitCallbackIsPublished() {
        inTransaction(transaction ->
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        start("E-1");
                    }
                }));

        await().untilAsserted(() -> assertThat(published()).containsExactly("E-1"));
    }
}

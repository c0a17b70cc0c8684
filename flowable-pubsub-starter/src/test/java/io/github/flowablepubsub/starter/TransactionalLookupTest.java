package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceivedMessage;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.server.TestInbox;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.runtime.Execution;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.flowable.job.api.FlowableUnrecoverableJobException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.aop.support.AopUtils;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;

/** Checks failures of a {@code @Transactional} look-up, after which Spring refuses to commit the attempt. */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TransactionalLookupTest {

    /** The messages for which the look-up throws, as "EVENT ORDER". */
    private static final Set<String> FAILING = ConcurrentHashMap.newKeySet();

    static class Beans {
        @Bean
        ReceiverLookup lookup(RuntimeService runtime) {
            return new Lookup(runtime);
        }
    }

    static class Lookup implements ReceiverLookup {
        private final RuntimeService runtime;

        Lookup(RuntimeService runtime) {
            this.runtime = runtime;
        }

        @Override
        @Transactional(readOnly = true)
        public Optional<Delivery> find(ReceivedMessage message) {
            String order = (String) message.fields().get("auftragId");
            if (FAILING.contains(message.eventKey() + " " + order)) {
                throw new IllegalStateException("The customer service is down");
            } else if (order.equals("swallowed")) {
                TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
            }
            var query = runtime.createExecutionQuery()
                    .processInstanceBusinessKey(order, true)
                    .activityId(message.eventKey());
            List<Execution> waiting = query.list();
            if (waiting.size() > 1) {
                throw new FlowableUnrecoverableJobException(waiting.size() + " executions wait for this message");
            }
            return waiting.stream()
                    .findFirst()
                    .map(one -> Delivery.toInstance(one.getProcessInstanceId(), () -> runtime.trigger(one.getId())));
        }
    }

    private final TestApp app = new TestApp();
    private final ConfigurableApplicationContext node = app.run(
            Beans.class,
            "--flowable.check-process-definitions=false",
            "--flowable.eventregistry.deploy-resources=false",
            "--flowable.cmmn.deploy-resources=false");
    private final RuntimeService runtime = node.getBean(RuntimeService.class);
    private final PubSubInboxService operator = node.getBean(PubSubInboxService.class);
    private final TestInbox inbox = new TestInbox(app.server, node.getBean(DataSource.class));

    TransactionalLookupTest() {
        assertThat(AopUtils.isAopProxy(node.getBean("lookup"))).isTrue();
        node.getBean(RepositoryService.class)
                .createDeployment()
                .addString("p.bpmn20.xml", Models.chain("order", "<receiveTask id=\"paid\"/>", Models.userTask("bill")))
                .deploy();
        // Nothing is polled, and the first failure parks a message, except for the event "paid".
        String policy =
                """
                {"retry": {"initialDelay": "PT1H", "maxDelay": "PT1H", "giveUpAfter": "PT0S"},
                 "events": {"paid": {"retry": {"giveUpAfter": "P1D"}}}}
                """;
        var events = node.getBean(EventRepositoryService.class)
                .createDeployment()
                .addChannelDefinition(
                        "orders.channel",
                        Models.channel(
                                "orders",
                                "completed-sub",
                                policy,
                                "{\"jsonField\": \"type\"}",
                                ", \"receiverDelegateExpression\": \"${lookup}\""));
        Stream.of("paid", "cancelled").forEach(key -> events.addEventDefinition(key + ".event", Models.event(key)));
        events.deploy();
    }

    @AfterAll
    void stop() {
        node.close();
        app.close();
    }

    @Test
    void anExceptionIsAFailureOfTheProcess() {
        FAILING.add("cancelled own");

        InboxMessage parked = send("cancelled", "own", "PARKED");

        assertThat(parked.reason()).isEqualTo("PROCESS_FAILED");
        assertThat(parked.error()).contains("The customer service is down");
    }

    @Test
    void aRollbackWithoutAnExceptionIsAFailureOfTheProcess() {
        assertThat(send("cancelled", "swallowed", "PARKED").reason()).isEqualTo("PROCESS_FAILED");
    }

    @Test
    void aFailureForAnOlderMessageIsRecordedOnThatMessage() {
        InboxMessage older = send("cancelled", "older", "WAITING");
        runtime.startProcessInstanceByKey("order", "older");
        FAILING.add("cancelled older");

        InboxMessage newer = send("paid", "older", "DONE");

        assertThat(newer.error()).isNull();
        assertThat(stored(older.messageId()).reason()).isEqualTo("PROCESS_FAILED");
        assertThat(stored(older.messageId()).error()).contains("The customer service is down");
    }

    /** The look-up contains the snippet of {@code docs/look-up.md}. */
    @Test
    void anAmbiguousMatchIsParkedAtOnce_andARetryDeliversItOnceTheSurplusInstanceIsGone() {
        String kept = runtime.startProcessInstanceByKey("order", "twice").getId();
        String surplus = runtime.startProcessInstanceByKey("order", "twice").getId();

        InboxMessage parked = send("paid", "twice", "PARKED");
        assertThat(parked.reason()).isEqualTo("PROCESS_FAILED");
        assertThat(parked.error()).contains("2 executions wait for this message");

        runtime.deleteProcessInstance(surplus, "started twice");
        operator.retry(parked.seen(), "operator");
        inbox.awaitState(parked.messageId(), "DONE");
        assertThat(runtime.getActiveActivityIds(kept)).containsExactly("bill");
    }

    private InboxMessage send(String event, String order, String state) {
        String id = app.server.publish("replies", "{\"type\": \"%s\", \"auftragId\": \"%s\"}".formatted(event, order));
        inbox.awaitState(id, state);
        return stored(id);
    }

    private InboxMessage stored(String messageId) {
        InboxFilter all = InboxFilter.UNFINISHED.withStates(List.of(MessageState.values()));
        return operator.find(all, 0, 100).messages().stream()
                .filter(message -> message.messageId().equals(messageId))
                .findFirst()
                .orElseThrow();
    }
}

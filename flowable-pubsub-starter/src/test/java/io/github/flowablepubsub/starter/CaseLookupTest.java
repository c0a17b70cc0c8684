package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.server.TestInbox;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.flowable.cmmn.api.CmmnRepositoryService;
import org.flowable.cmmn.api.CmmnRuntimeService;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** Tests a look-up whose action calls the case engine, under Spring Boot with an app engine. */
@EnabledIf("io.github.flowablepubsub.starter.CaseStarterTest#isThere")
@Tag("one-transaction")
class CaseLookupTest {

    private static final String CASE =
            """
            <definitions xmlns="http://www.omg.org/spec/CMMN/20151109/MODEL"
                         xmlns:flowable="http://flowable.org/cmmn" targetNamespace="claim">
              <case id="claim">
                <casePlanModel id="plan">
                  <planItem id="i-bill" definitionRef="bill"/>
                  <planItem id="i-review" definitionRef="review"/>
                  <task id="bill" flowable:type="java" flowable:expression="${billing.book()}"/>
                  <humanTask id="review"/>
                </casePlanModel>
              </case>
            </definitions>
            """;

    public static final class Billing {
        final AtomicBoolean down = new AtomicBoolean(true);

        public void book() {
            if (down.get()) {
                throw new IllegalStateException("Billing is down");
            }
        }
    }

    static class Beans {
        @Bean
        Billing billing() {
            return new Billing();
        }

        @Bean
        ReceiverLookup claims(ApplicationContext app) {
            return message -> Optional.of(Delivery.withoutInstance(() -> {
                try {
                    app.getBean(CmmnRuntimeService.class)
                            .createCaseInstanceBuilder()
                            .caseDefinitionKey("claim")
                            .start();
                } catch (RuntimeException e) {
                    // Many listeners only log here.
                }
            }));
        }
    }

    @Test
    void aCaughtFailureOfACaseRollsTheDeliveryBack() {
        try (TestApp app = new TestApp();
                ConfigurableApplicationContext node = app.run(
                        Beans.class,
                        "--flowable.check-process-definitions=false",
                        "--flowable.eventregistry.deploy-resources=false",
                        "--flowable.cmmn.deploy-resources=false")) {
            node.getBean(CmmnRepositoryService.class)
                    .createDeployment()
                    .addString("claim.cmmn", CASE)
                    .deploy();
            node.getBean(EventRepositoryService.class)
                    .createDeployment()
                    .addEventDefinition("filed.event", Models.event("filed"))
                    .addChannelDefinition(
                            "claims.channel",
                            Models.channel(
                                    "claims",
                                    "completed-sub",
                                    "{\"retry\": {\"giveUpAfter\": \"PT0S\"}}",
                                    "{\"fixedValue\": \"filed\"}",
                                    ", \"receiverDelegateExpression\": \"${claims}\""))
                    .deploy();
            var cases = node.getBean(CmmnRuntimeService.class).createCaseInstanceQuery();
            var operator = node.getBean(PubSubInboxService.class);
            TestInbox inbox = new TestInbox(app.server, node.getBean(DataSource.class));

            String id = app.server.publish("replies", "{\"auftragId\": \"7\"}");

            assertThat(inbox.awaitOutcome(id).state()).isEqualTo("PARKED");
            InboxMessage parked =
                    operator.find(InboxFilter.UNFINISHED, 0, 1).messages().get(0);
            assertThat(parked.error()).contains("${claims} caught", "Billing is down");
            assertThat(cases.count()).isZero();

            node.getBean(Billing.class).down.set(false);
            operator.retry(parked.seen(), "operator");
            inbox.awaitState(id, "DONE");
            assertThat(cases.count()).isEqualTo(1);
        }
    }
}

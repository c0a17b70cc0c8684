package io.github.flowablepubsub.instances;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.correlation.CaseTest;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.lab.CaseLab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.FailedJob;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.Timeline;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

@EnabledIf("io.github.flowablepubsub.correlation.CaseTest#isThere")
class CaseOrdersTest {
    @Test
    void aCaseIsOverdue_andItsTimelineNamesThePlanItem() {
        try (CaseLab lab = new CaseLab(Map.of())) {
            lab.server.createTopic("cases");
            lab.server.createSubscription("cases-sub", "cases");
            lab.node.deployEvents(Map.of(
                    "c.channel",
                    Models.channel("cases-sub", "{\"expectWithin\": \"PT0.001S\"}"),
                    "e.event",
                    Models.event("auftragAbgeschlossen")));
            lab.deployCase(CaseTest.waiting("delivery", "auftragAbgeschlossen", "<humanTask id=\"danach\"/>"));
            String instance = lab.startCase("delivery", "A-1");
            PubSubInboxService inbox = lab.node.pubsub.inbox();
            await().until(() -> inbox.overdue(10).total() == 1);
            WaitingInstance wait = inbox.search("A-1").waiting().get(0);
            assertThat(wait.businessKey()).isEqualTo("Auftrag A-1");
            assertThat(wait.correlationKey()).isEqualTo("A-1");

            lab.inbox.messageInState(lab.server.publish("cases", Models.completion("A-1", 1)), "DONE");
            assertThat(inbox.search("Auftrag A-1").entries())
                    .anyMatch(entry -> entry instanceof Timeline.Delivered delivered
                            && delivered.instance().equals(instance)
                            && wait.activity().equals(delivered.activity()));
        }
    }

    @Test
    void aFailedJobOfACaseIsListedAndRetried() {
        Queue<String> stock = new ConcurrentLinkedQueue<>();
        try (CaseLab lab = new CaseLab(Map.of("stock", stock))) {
            lab.deployCase(
                    """
                    <definitions xmlns="http://www.omg.org/spec/CMMN/20151109/MODEL"
                        xmlns:flowable="http://flowable.org/cmmn" targetNamespace="test">
                      <case id="picking" name="Picking"><casePlanModel id="plan">
                        <planItem id="i-pick" definitionRef="pick"/>
                        <task id="pick" name="Pick it" flowable:async="true" flowable:type="java" flowable:expression="${stock.remove()}"/>
                      </casePlanModel></case>
                    </definitions>
                    """);
            lab.runJobs();
            String instance = lab.startCase("picking", "A-2");
            PubSubInboxService inbox = lab.node.pubsub.inbox();
            Timeline failing = await().atMost(Duration.ofSeconds(30))
                    .until(() -> inbox.search(instance), found -> !found.failedJobs()
                            .isEmpty());
            assertThat(failing.instances()).extracting(Timeline.Instance::name).containsExactly("Picking");
            assertThat(inbox.progress(instance)).isEmpty();
            FailedJob job = failing.failedJobs().get(0);
            assertThat(job)
                    .extracting(FailedJob::activityName, FailedJob::exception)
                    .containsExactly("Pick it", "java.util.NoSuchElementException");

            stock.add("parcel");
            assertThat(inbox.retryJob(instance, job.job(), "erika", null)).isTrue();
            await().atMost(Duration.ofSeconds(30)).until(() -> lab.cases("picking") == 0);
        }
    }
}

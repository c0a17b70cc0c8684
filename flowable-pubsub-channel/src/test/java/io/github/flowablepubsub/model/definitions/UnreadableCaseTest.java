package io.github.flowablepubsub.model.definitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.delivery.correlation.CaseTest;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.model.definitions.Stalls.Counts;
import io.github.flowablepubsub.operations.FailedJobs;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.store.StoredDefinition.Kind;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.flowable.cmmn.api.CmmnManagementService;
import org.flowable.cmmn.engine.CmmnEngineConfiguration;
import org.flowable.cmmn.engine.configurator.CmmnEngineConfigurator;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.flowable.common.engine.impl.persistence.StrongUuidGenerator;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Like {@link UnreadableDefinitionsContract}, for a case that waits and has a dead-lettered job. */
@Tag("extended")
@Tag("nothing-stops-the-rest")
@EnabledIf("io.github.flowablepubsub.delivery.correlation.CaseTest#isThere")
class UnreadableCaseTest {

    private static final String BOOK_ITEM = "<planItem id='bookItem' definitionRef='book'/>";
    private static final String BOOK = "<task id='book' flowable:async='true'/>";

    @ParameterizedTest
    @CsvSource({"GARBLED, claim.cmmn", "MISSING, claim.cmmn", "GARBLED, neighbour.cmmn"})
    void anUnreadableCaseHidesNoStall_andItsOwnCount(Damage damage, String file) {
        try (Lab lab = Lab.start(TestDatabase.H2.create(), Map.of(), settings -> settings, Cases::addEngine);
                LogLines log = new LogLines()) {
            lab.node.pubsub.stop();
            lab.channel("replies", "{\"expectWithin\": \"PT1H\"}");
            lab.node.deployEvents(Stalls.OUTBOUND);
            lab.node.deployProcess(Stalls.model("healthy", "${true}"));
            Stalls healthy = new Stalls(lab, "healthy");
            String claim = Cases.stallAClaim(lab);
            damage.toCaseFile(lab.database, file);

            try (Node node = lab.anotherNode()) {
                PubSubInboxService inbox = node.pubsub.inbox();
                await().atMost(Duration.ofSeconds(60))
                        .untilAsserted(() -> assertThat(Counts.on(node)).isEqualTo(new Counts(2, 1, 1, 2, 1, 1, 1, 2)));
                assertThat(inbox.overdue(10).instances()).hasSize(2);
                assertThat(inbox.failedJobs(10).groups())
                        .extracting(FailedJobs.Group::process)
                        .containsOnly("healthy", "claim");
                assertThat(inbox.checkModels())
                        .noneMatch(finding -> finding.definitionKey().equals("claim"));

                Timeline page = inbox.search("C-1");
                assertThat(page.instances()).extracting(Timeline.Instance::id).containsExactly(claim);
                assertThat(page.failedJobs()).hasSize(1);
                assertThat(page.waiting()).hasSize(1);
                assertThat(inbox.variables(claim).toString()).contains("auftragId");

                InboxTable.Row kept = lab.complete("replies", "C-1", "PARKED");
                assertThat(inbox.diagnose(kept.id())).isPresent();
                assertThat(inbox.timeline(kept.id()).instances()).hasSize(1);
                UnreadableDefinitionsContract.assertThatPreviewsNameTheReceiver(
                        inbox, kept, "C-1", "of the case claim can't be read");
                lab.complete("replies", healthy.startWaiting("answered"), "DONE");

                assertThat(log.about("of the case claim can't be read")).hasSize(1);
                assertThat(LatestDefinitionsContract.names(LatestDefinitions.all(node.registry(), Kind.CASE)))
                        .containsExactly("claim@:2", "neighbour@:2");
            }
        }
    }

    /** A class of its own, because the tests are also discovered without a CMMN engine. */
    private static final class Cases {

        static void addEngine(ProcessEngineConfigurationImpl engine) {
            CmmnEngineConfiguration cmmn = new CmmnEngineConfiguration();
            cmmn.setDisableEventRegistry(true);
            cmmn.setDisableIdmEngine(true);
            cmmn.setIdGenerator(new StrongUuidGenerator());
            engine.setIdGenerator(new StrongUuidGenerator());
            engine.setAsyncExecutorActivate(false);
            engine.addConfigurator(new CmmnEngineConfigurator().setCmmnEngineConfiguration(cmmn));
        }

        static String stallAClaim(Lab lab) {
            CmmnEngineConfiguration cmmn = (CmmnEngineConfiguration) Objects.requireNonNull(lab.node
                    .engine
                    .getProcessEngineConfiguration()
                    .getEngineConfigurations()
                    .get(EngineConfigurationConstants.KEY_CMMN_ENGINE_CONFIG));
            String next = "<humanTask id='afterwards'/>";
            for (int version = 1; version <= 2; version++) {
                cmmn.getCmmnRepositoryService()
                        .createDeployment()
                        .addString(
                                "claim.cmmn",
                                CaseTest.waiting("claim", "orderCompleted", next + BOOK)
                                        .replace("<sentry ", BOOK_ITEM + "<sentry "))
                        .addString("neighbour.cmmn", CaseTest.waiting("neighbour", "orderCompleted", next))
                        .deploy();
            }
            String claim = cmmn.getCmmnRuntimeService()
                    .createCaseInstanceBuilder()
                    .caseDefinitionKey("claim")
                    .businessKey("C-1")
                    .variable("auftragId", "C-1")
                    .start()
                    .getId();
            CmmnManagementService jobs = cmmn.getCmmnManagementService();
            jobs.moveJobToDeadLetterJob(
                    jobs.createJobQuery().caseInstanceId(claim).singleResult().getId());
            lab.database.update("update ACT_RU_EVENT_SUBSCR set CREATED_ = timestamp '2020-01-01 00:00:00'");
            return claim;
        }
    }
}

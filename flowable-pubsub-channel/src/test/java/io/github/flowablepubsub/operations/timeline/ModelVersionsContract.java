package io.github.flowablepubsub.operations.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.FailedJobs;
import io.github.flowablepubsub.operations.ModelVersion;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.Timeline;
import java.util.List;
import java.util.Map;
import org.flowable.engine.ManagementService;
import org.flowable.engine.impl.dynamic.DynamicUserTaskBuilder;
import org.junit.jupiter.api.Test;

/** Tests the model versions in timelines and lists. The lab needs the channel {@code completions}. */
interface ModelVersionsContract {
    Lab lab();

    @Test
    default void versionsFollowDeploymentsAndMigrations() {
        String first = startOnNewVersion("versioned", "");
        assertVersion(first, 1, 1);
        String second = startOnNewVersion("versioned", "");
        startOnNewVersion("versioned", "");
        assertVersion(second, 2, 3);

        lab().node
                .engine
                .getProcessMigrationService()
                .createProcessInstanceMigrationBuilder()
                .migrateToProcessDefinition("versioned", 3)
                .migrate(second);

        assertVersion(first, 1, 3);
        assertVersion(second, 3, 3);
        lab().node.engine.getRuntimeService().deleteProcessInstance(first, "cancelled");
        assertThat(inbox().search(first).instances().get(0).version()).isNull();
    }

    @Test
    default void versionsAreCountedPerTenant() {
        String shared = startOnNewVersion("perTenant", "");
        String north = startOnNewVersion("perTenant", "north");
        String south = startOnNewVersion("perTenant", "south");
        startOnNewVersion("perTenant", "south");

        assertThat(List.of(shared, north, south))
                .extracting(
                        instance -> inbox().search(instance).instances().get(0).version())
                .containsExactly(new ModelVersion(1, 1), new ModelVersion(1, 1), new ModelVersion(1, 2));
    }

    @Test
    default void versionsOfDerivedDefinitionsAreThoseOfTheirOrigins() {
        String instance = startOnNewVersion("derived", "");

        lab().node
                .engine
                .getDynamicBpmnService()
                .injectUserTaskInProcessInstance(instance, new DynamicUserTaskBuilder().id("injected"));

        assertVersion(instance, 1, 1);
    }

    @Test
    default void versionsOfFailedJobsAreListedForTheGroupAndEachInstance() {
        String model = Models.chain(
                "failingVersions",
                "<manualTask id=\"versionedStep\" flowable:async=\"true\"/>",
                Models.catchEvent("wait"));
        lab().node.deployProcess(model);
        String older = lab().startOrder("failingVersions", "failing-1");
        lab().node.deployProcess(model);
        String newer = lab().startOrder("failingVersions", "failing-2");
        ManagementService jobs = lab().node.engine.getManagementService();
        jobs.createJobQuery()
                .elementId("versionedStep")
                .list()
                .forEach(job -> jobs.moveJobToDeadLetterJob(job.getId()));

        FailedJobs.Group group = inbox().failedJobs(100).groups().stream()
                .filter(each -> "versionedStep".equals(each.example().activity()))
                .findFirst()
                .orElseThrow();

        assertThat(group.versions()).containsExactly(new ModelVersion(1, 2), new ModelVersion(2, 2));
        assertThat(inbox().failedJobsOf(group.id(), 10).versions())
                .isEqualTo(Map.of(older, new ModelVersion(1, 2), newer, new ModelVersion(2, 2)));
    }

    private String startOnNewVersion(String key, String tenant) {
        String model = Models.process(key, Models.catchEvent("wait"), "");
        var repository = lab().node.engine.getRepositoryService();
        String deployment = repository
                .createDeployment()
                .tenantId(tenant)
                .addString(key + ".bpmn20.xml", model)
                .deploy()
                .getId();
        String definition = repository
                .createProcessDefinitionQuery()
                .deploymentId(deployment)
                .singleResult()
                .getId();
        return lab().node
                .engine
                .getRuntimeService()
                .startProcessInstanceById(definition, Map.of("auftragId", definition))
                .getId();
    }

    private void assertVersion(String instance, int number, int latest) {
        ModelVersion expected = new ModelVersion(number, latest);
        assertThat(inbox().search(instance).instances())
                .extracting(Timeline.Instance::version)
                .containsExactly(expected);
        assertThat(inbox().waiting(1000).versions()).containsEntry(instance, expected);
    }

    private PubSubInboxService inbox() {
        return lab().node.pubsub.inbox();
    }
}

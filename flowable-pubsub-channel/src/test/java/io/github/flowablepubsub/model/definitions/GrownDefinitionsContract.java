package io.github.flowablepubsub.model.definitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.CountedSource;
import io.github.flowablepubsub.lab.CountedSource.Counted;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.modelcheck.IgnoredFindings;
import io.github.flowablepubsub.modelcheck.ModelCheckMode;
import io.github.flowablepubsub.modelcheck.deployments.ModelCheck;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.flowable.engine.ManagementService;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that ten times the versions or tenants cost at most twelve times as much. Only the statements about definitions
 * count, so that the constant cost of the others hides nothing.
 */
@Tag("flat-cost")
abstract class GrownDefinitionsContract {

    private static final int VERSIONS = 10;
    private static final String CALL = "<callActivity id=\"bill\" calledElement=\"billing\" flowable:async=\"true\"/>";

    private final Database database = kind().create();
    private final CountedSource counted = new CountedSource(kind(), database.pool());
    private final Lab lab = Lab.start(
                    database, Map.of(), settings -> settings.setSweepInterval(Duration.ofHours(1)), engine -> {
                        engine.setDataSource(counted.source());
                        engine.setAsyncExecutorActivate(false);
                    })
            .channel("replies", "{}");
    private int orders;

    private record Costs(long poll, long overview, long delivery, long flowablesLookup) {}

    abstract TestDatabase kind();

    @AfterEach
    void close() {
        lab.close();
    }

    @Test
    void tenTimesTheVersions() {
        deploy("");
        assertLinear(factor -> addOlderVersions(factor * VERSIONS));
    }

    @Test
    void tenTimesTheTenants() {
        deploy("");
        assertLinear(factor -> {
            IntStream.range(factor == 1 ? 1 : 2, 2 * factor).forEach(number -> deploy("tenant" + number));
            addOlderVersions(VERSIONS);
        });
    }

    private void assertLinear(IntConsumer growTo) {
        deadLetterAJob();
        lab.startOrder("order-fulfilment", "waiting");
        growTo.accept(1);
        Costs small = measure();
        growTo.accept(10);
        Costs large = measure();

        SoftAssertions.assertSoftly(softly -> {
            softly.assertThat(large.poll()).as("the model poll").isBetween(1L, 12 * small.poll());
            softly.assertThat(large.overview()).as("the overview").isBetween(1L, 12 * small.overview());
            softly.assertThat(large.delivery()).as("a delivery").isBetween(1L, 12 * small.delivery());
            softly.assertThat(large.delivery())
                    .as("a delivery, against Flowable's look-up by key")
                    .isLessThanOrEqualTo(large.flowablesLookup());
        });
    }

    private void deploy(String tenant) {
        lab.node
                .engine
                .getRepositoryService()
                .createDeployment()
                .tenantId(tenant)
                .addString("order.bpmn20.xml", Models.PROCESS)
                .addString("caller.bpmn20.xml", Models.chain("caller", CALL))
                .addString("billing.bpmn20.xml", Models.chain("billing", Models.catchEvent("wait")))
                .addString("completed.event", Models.EVENT)
                .addString("out.channel", Models.outbound("out", "{}"))
                .deploy();
    }

    /** The job counts only because of the process that it calls, so the overview must find that one's latest version. */
    private void deadLetterAJob() {
        ManagementService jobs = lab.node.engine.getManagementService();
        lab.startOrder("caller", "failed");
        jobs.moveJobToDeadLetterJob(jobs.createJobQuery().singleResult().getId());
    }

    /** Gives each deployed definition this number of versions. The older ones are rows without a file. */
    private void addOlderVersions(int versions) {
        String numbers = IntStream.range(1, versions)
                .mapToObj(number -> "select " + number + " N_")
                .collect(Collectors.joining(" union all "));
        for (String table : List.of("ACT_RE_PROCDEF", "FLW_EVENT_DEFINITION", "FLW_CHANNEL_DEFINITION")) {
            String more = table.contains("CHANNEL") ? ", TYPE_, IMPLEMENTATION_, CREATE_TIME_" : "";
            database.update("delete from " + table + " where DEPLOYMENT_ID_ = 'older'");
            database.update("update " + table + " set VERSION_ = VERSION_ + 1000");
            database.update(
                    """
                    insert into %1$s (ID_, VERSION_, DEPLOYMENT_ID_, KEY_, TENANT_ID_, RESOURCE_NAME_%2$s)
                    select concat(ID_, '-', N_), N_, 'older', KEY_, TENANT_ID_, RESOURCE_NAME_%2$s
                    from %1$s, (%3$s) numbers
                    where ID_ in (select max(ID_) from %1$s group by KEY_, TENANT_ID_)"""
                            .formatted(table, more, numbers));
            database.run(
                    (kind() == TestDatabase.POSTGRES ? "analyze " : "analyze table ") + table,
                    statement -> statement.execute());
        }
    }

    private Costs measure() {
        var engine = (ProcessEngineConfigurationImpl) lab.node.engine.getProcessEngineConfiguration();
        ModelCheck check = new ModelCheck(
                engine,
                lab.node.registry(),
                () -> false,
                ModelCheckMode.WARN,
                IgnoredFindings.NONE,
                InstantSource.system());
        // The first round loads the models, which a node does once.
        overview();
        deliver();
        String own = Thread.currentThread().getName();
        return new Costs(
                CountedSource.total(statements(own::equals, check::update)),
                CountedSource.total(statements(own::equals, this::overview)),
                costliestOfADelivery(),
                CountedSource.total(
                        statements(own::equals, () -> lab.node.events().getEventModelByKey("orderCompleted"))));
    }

    /** A slow delivery looks its event up again after a second, so the test compares one look-up, and not their sum. */
    private long costliestOfADelivery() {
        return statements(thread -> thread.matches("pubsub-(store|relay).*"), this::deliver).stream()
                .mapToLong(Counted::cost)
                .max()
                .orElseThrow();
    }

    private List<Counted> statements(Predicate<String> threads, Runnable action) {
        counted.begin(threads);
        action.run();
        return counted.end().stream()
                .filter(statement -> statement.sql().matches("(?i).*from (ACT_RE_PROCDEF|FLW_\\w+_DEFINITION)\\b.*"))
                .toList();
    }

    private void overview() {
        PubSubInboxService inbox = lab.node.pubsub.inbox();
        assertThat(inbox.failedJobs(20).groups()).hasSize(1);
        assertThat(inbox.waiting(200).instances()).hasSize(1);
        assertThat(inbox.sends(50).channels()).hasSize(1);
        assertThat(inbox.lateJobs(20).groups()).isEmpty();
        assertThat(inbox.suspended(10)).isNotNull();
    }

    private void deliver() {
        String order = "A-" + orders++;
        lab.startOrder("order-fulfilment", order);
        lab.complete("replies", order, "DONE");
    }
}

package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.StatementCost;
import io.github.flowablepubsub.store.EngineMapper;
import io.github.flowablepubsub.store.InboxFixture;
import io.github.flowablepubsub.store.VariableValue;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Measures how many PostgreSQL buffer pages are read to find the receiver of a BPMN message, with few and with many
 * waiting instances.
 */
@Tag("flat-cost")
@Tag("extended")
class MessageCostTest {

    private static final int FEW = 20;
    private static final int MANY = 500;

    /** The allowed cost increase in PostgreSQL buffers, since more rows make the indexes deeper. */
    private static final int GROWTH = 20;

    @Test
    void theDocumentedIndexKeepsTheCostOfFindingAReceiverIndependentOfTheInstanceCount() {
        try (InboxFixture fixture = new InboxFixture(TestDatabase.POSTGRES)) {
            fixture.node.deployProcess(
                    Models.withMessage("p", Models.chainOf(Models.catchMessage("w"), Models.userTask("t"))));
            StatementCost cost = new StatementCost(fixture);
            String instance = start(fixture, 0, FEW);
            long few = lookUp(cost);
            long wakeUp = wakeUp(cost, instance);
            start(fixture, FEW, MANY);
            fixture.inbox.sql("analyze");
            long many = lookUp(cost);
            long wakeUpAmongMany = wakeUp(cost, instance);
            fixture.inbox.sql(Manual.block("docs/deployment.md", "sql: variable index, postgres"));
            fixture.inbox.sql("analyze");
            long indexed = lookUp(cost);
            System.out.printf(
                    "Look-up of a plain message: %d buffers with %d instances, %d with %d, %d with the index; wake-up %d, %d%n",
                    few, FEW, many, MANY, indexed, wakeUp, wakeUpAmongMany);
            assertThat(many).as("reads what there is").isGreaterThan(few).isLessThan(20L * MANY);
            assertThat(indexed).isLessThan(few + GROWTH);
            assertThat(wakeUpAmongMany).isLessThan(wakeUp + GROWTH);
        }
    }

    private static String start(InboxFixture fixture, int from, int to) {
        String last = "";
        for (int i = from; i < to; i++) {
            last = fixture.node
                    .engine
                    .getRuntimeService()
                    .startProcessInstanceByKey("p", Map.of("auftragId", "k" + i, "other", "x" + i))
                    .getId();
        }
        return last;
    }

    private static long lookUp(StatementCost cost) {
        Map<String, @Nullable Object> parameters = new HashMap<>(
                Map.of("messageName", Models.MESSAGE, "processDefinitionKey", "p", "variable", "auftragId"));
        parameters.put("value", VariableValue.of("k7"));
        parameters.put("tenantId", null);
        return cost.of(EngineMapper.class, "receivers", parameters);
    }

    private static long wakeUp(StatementCost cost, String instance) {
        return cost.of(EngineMapper.class, "variables", Map.of("many", List.of(instance)));
    }
}

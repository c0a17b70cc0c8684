package io.github.flowablepubsub.delivery.correlation;

import static io.github.flowablepubsub.lab.Models.catchEvent;
import static io.github.flowablepubsub.lab.Models.chainOf;
import static io.github.flowablepubsub.lab.Models.flow;
import static io.github.flowablepubsub.lab.Models.userTask;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.CountedSource;
import io.github.flowablepubsub.lab.CountedSource.Counted;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Rivals;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("flat-cost")
class InstanceOrderCostTest {

    private final Database database = TestDatabase.H2.create();
    private final CountedSource counted = new CountedSource(TestDatabase.H2, database.pool());

    @Test
    void aModelWithOneWaitAtATimeCostsNoStatementAndAnotherCostsOne() {
        try (Lab lab =
                Lab.start(database, Map.of(), settings -> settings, engine -> engine.setDataSource(counted.source()))) {
            Rivals orders = new Rivals(lab, "order");
            orders.channel(orders.pay);
            String payment = catchEvent("payment", orders.pay);
            String timer = "<intermediateCatchEvent id=\"late\"><timerEventDefinition><timeDuration>P1D</timeDuration>"
                    + "</timerEventDefinition></intermediateCatchEvent>" + flow("either", "late");

            lab.deployWithMessage(orders.name, chainOf(payment, catchEvent("shipment", "shipped")));
            assertThat(statementsForOrder(lab, orders, "1"))
                    .as("two waits in sequence")
                    .isEmpty();

            lab.deployWithMessage(
                    orders.name,
                    chainOf(
                                    "<eventBasedGateway id=\"either\"/>",
                                    payment,
                                    catchEvent("shipment", "shipped"),
                                    userTask("done"))
                            + timer);
            assertThat(statementsForOrder(lab, orders, "2")).as("a deadline").isEmpty();

            orders.gateway(payment);
            assertThat(statementsForOrder(lab, orders, "3"))
                    .as("two waits at once")
                    .hasSize(1);
        }
    }

    /** Returns the statements of a payment's way that search for older messages, or keep what that search needs. */
    private List<Counted> statementsForOrder(Lab lab, Rivals orders, String order) {
        orders.start(order);
        counted.begin(thread -> thread.startsWith("pubsub-store") || thread.startsWith("pubsub-relay"));
        lab.inbox.messageInState(orders.publish(orders.pay, order), "DONE");
        List<Counted> all = counted.end();
        assertThat(all)
                .anyMatch(statement -> statement.is("insert into FLW_PUBSUB_INBOX"))
                .anyMatch(statement -> statement.is("STATE_ = 'DONE', ATTEMPTS_"));
        return all.stream()
                .filter(statement -> statement.is("ROOT_PROC_INST_ID_ in")
                        || statement.is("e.ROOT_PROC_INST_ID_ =")
                        || statement.is("FLW_PUBSUB_MATCH_KEY")
                        || statement.is("set AWAITED_")
                        || statement.is("YIELDS_TO_ in"))
                .toList();
    }
}

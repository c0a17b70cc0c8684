package io.github.flowablepubsub.starter.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.starter.transactions.ShopApp.Setup;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;

/** The engine's transaction manager keeps no synchronizations, so Spring neither shares nor returns a connection. */
@Tag("extended")
@Tag("slow")
@DisabledIf(
        value = "io.github.flowablepubsub.starter.transactions.ShopApp#hasAppEngine",
        disabledReason = "Under this manager, the app engine leaks connections while it is built")
class BrokersManagerTest extends CommandsContract {
    BrokersManagerTest() {
        super(TestDatabase.POSTGRES, Setup.BROKERS_MANAGER);
    }

    @Test
    void moreOrdersThanThePoolHasConnectionsAreBooked() {
        List<String> orders = IntStream.range(0, 20).mapToObj(i -> "order" + i).toList();
        orders.forEach(each -> shop.startProcess("order", each));

        orders.stream().map(shop::pay).toList().forEach(payment -> shop.inbox.messageInState(payment, "DONE"));

        assertThat(orders).allSatisfy(each -> assertThat(shop.bookings(each)).isOne());
    }
}

package io.github.flowablepubsub.starter.transactions;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.starter.fixtures.HealthView;
import io.github.flowablepubsub.starter.transactions.ShopApp.Setup;
import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** The engine's pool hands out connections with auto-commit off. */
@Tag("extended")
@Tag("slow")
@Tag("safe-before-ack")
@ExtendWith(OutputCaptureExtension.class)
class AutoCommitOffTest {

    private static final String CAUSE = "auto-commit off";
    private static final String FIX = "Switch auto-commit on";

    @Test
    void withoutAManagerNothingIsConsumedUntilTheAdviceIsFollowed(CapturedOutput log) {
        try (ShopApp shop = new ShopApp(TestDatabase.POSTGRES, Setup.PRIMARYS_MANAGER)) {
            shop.startProcess("order", "4711");

            shop.restart(Setup.PRIMARYS_MANAGER, false);
            String payment = shop.pay("4711");

            assertThat(shop.bean(PubSubEngineConfigurator.class).runtime().consumers())
                    .isEmpty();
            assertThat(log.getAll()).containsOnlyOnce(CAUSE).contains(FIX);
            assertThat(health(shop).status()).isEqualTo("DOWN");
            assertThat(health(shop).details().get("warnings")).asString().contains(CAUSE, FIX);

            shop.restart(Setup.PRIMARYS_MANAGER, true);

            shop.inbox.messageInState(payment, "DONE");
            assertThat(shop.bookings("4711")).isOne();
        }
    }

    @Test
    void withAManagerThePaymentIsBooked(CapturedOutput log) {
        try (ShopApp shop = new ShopApp(TestDatabase.POSTGRES, Setup.ONE_DATA_SOURCE)) {
            shop.restart(Setup.ONE_DATA_SOURCE, false);
            shop.startProcess("order", "4711");

            shop.inbox.messageInState(shop.pay("4711"), "DONE");

            assertThat(shop.bookings("4711")).isOne();
            assertThat(log).doesNotContain(CAUSE);
            eventually("health to be UP", () -> health(shop).status().equals("UP"));
        }
    }

    private static HealthView health(ShopApp shop) {
        return new HealthView(shop.context().getBean("flowablePubSubHealthIndicator"));
    }
}

package io.github.flowablepubsub.starter.transactions;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.starter.transactions.ShopApp.Event;
import io.github.flowablepubsub.starter.transactions.ShopApp.Setup;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The app calls Flowable in and after transactions of its primary database, which is not the engine's. */
abstract class TwoDatabasesContract extends CommandsContract {

    TwoDatabasesContract(TestDatabase kind, Setup setup) {
        super(kind, setup);
    }

    @Test
    void commandsCommitWithTheAppsTransaction() {
        shop.inTransaction(() -> {
            String instance = shop.startProcess("order", order);
            shop.runtime().setVariable(instance, "checked", true);
            shop.startProcess("parcel", order);
            assertThat(shop.instances(order)).isZero();
        });

        shop.awaitSend(order);
        shop.inbox.messageInState(shop.pay(order), "DONE");
        assertThat(shop.bookings(order)).isOne();
    }

    @Test
    void commandsRollBackWithTheAppsTransaction() {
        assertThatThrownBy(() -> shop.inTransaction(() -> {
                    shop.startProcess("parcel", order);
                    throw new IllegalStateException("out of stock");
                }))
                .hasMessage("out of stock");

        assertThat(shop.instances(order)).isZero();
    }

    @Test
    void aCaughtFailureUndoesOnlyItsCommand() {
        shop.inTransaction(() -> {
            shop.sql().update("insert into BOOKING values (?)", order);
            startTwoOrdersBetweenFailures();
        });

        assertThat(shop.instances(order)).isEqualTo(2);
        assertThat(shop.bookings(order)).isOne();
    }

    @Test
    void theAppLearnsOfAFailedCommit() {
        Thread caller = Thread.currentThread();
        shop.interceptor = call -> {
            if (Thread.currentThread().equals(caller) && !call.done() && call.isCommitOf("insert into act_ru_job")) {
                throw new SQLException("Refused by the test", "40001");
            }
        };

        assertThatThrownBy(() -> shop.inTransaction(() -> shop.startProcess("parcel", order)))
                .hasRootCauseMessage("Refused by the test");

        assertThat(shop.instances(order)).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCommandInAfterCommitIsStoredAndSends(boolean calledFlowableBefore) {
        shop.inTransaction(() -> {
            if (calledFlowableBefore) {
                shop.startProcess("checked", "earlier");
            }
            afterCommit(() -> shop.startProcess("parcel", order));
        });

        assertThat(shop.instances(order)).isOne();
        shop.awaitSend(order);
    }

    @Test
    void aFailedCommandInAfterCommitUndoesOnlyItself() {
        shop.inTransaction(() -> afterCommit(this::startTwoOrdersBetweenFailures));

        assertThat(shop.instances(order)).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCommandInATransactionalEventListenerIsStoredAndSends(boolean calledFlowableBefore) {
        String payment = shop.pay(order);
        shop.inbox.messageInState(payment, "WAITING");

        shop.inTransaction(() -> {
            if (calledFlowableBefore) {
                shop.startProcess("checked", "earlier");
            }
            shop.context().publishEvent(new Event(() -> {
                shop.startProcess("order", order);
                shop.startProcess("parcel", order);
            }));
        });

        assertThat(shop.instances(order)).isEqualTo(2);
        shop.awaitSend(order);
        shop.inbox.messageInState(payment, "DONE");
        assertThat(shop.bookings(order)).isOne();
    }

    @Test
    void aFailedCommandInATransactionalEventListenerUndoesOnlyItself() {
        shop.inTransaction(() -> shop.context().publishEvent(new Event(this::startTwoOrdersBetweenFailures)));

        assertThat(shop.instances(order)).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"order", "job"})
    void aProcessThatATransactionalStepStartsSends(String process) {
        shop.whileBooking = booked -> {
            shop.inTransaction(() -> shop.startProcess("parcel", booked));
            // Gives an executor that was notified too early the time to miss the job.
            Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(500));
        };

        shop.startProcess(process, order);
        if (process.equals("order")) {
            shop.pay(order);
        }

        shop.awaitSend(order);
        eventually("the booking", () -> shop.bookings(order) == 1);
        assertThat(shop.sent).containsOnlyOnce(order);
    }

    private void startTwoOrdersBetweenFailures() {
        for (int i = 0; i < 2; i++) {
            failAfterAWrite(processEngine(), order);
            shop.startProcess("checked", order);
        }
    }

    private static void afterCommit(Runnable code) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                code.run();
            }
        });
    }
}

package io.github.flowablepubsub.starter.transactions;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.starter.transactions.ShopApp.Setup;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The engine has a second data source, and no transaction manager for it. */
abstract class PrimarysManagerContract extends TwoDatabasesContract {

    PrimarysManagerContract(TestDatabase kind) {
        super(kind, Setup.PRIMARYS_MANAGER);
    }

    /** The delivery holds the variable's row and waits for the order's, and the clerk does the opposite. */
    @Test
    void aDeadlockAcrossBothDatabasesEnds() {
        shop.primary.update("create table ORDERS as select 0 as CHANGES");
        Runnable changeOrder = () -> shop.sql().update("update ORDERS set CHANGES = CHANGES + 1");
        String instance = shop.startProcess("order", order);
        shop.runtime().setVariable(instance, "note", "new");
        AtomicBoolean flushed = new AtomicBoolean();
        shop.whileBooking = booked -> {
            shop.runtime().setVariable(instance, "note", "paid");
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean readOnly) {
                    flushed.set(true);
                    changeOrder.run();
                }
            });
        };
        Runnable setNote = () -> shop.runtime().setVariable(instance, "note", "checked");

        var clerk = CompletableFuture.runAsync(() -> shop.inTransaction(() -> {
            changeOrder.run();
            shop.pay(order);
            eventually("the delivery's flush", flushed::get);
            setNote.run();
        }));

        assertThat(clerk.handle((none, failure) -> failure))
                .succeedsWithin(Duration.ofSeconds(90))
                .asString()
                .containsIgnoringCase("lock")
                .containsIgnoringCase("timeout");
        eventually(
                "the delivery",
                () -> shop.runtime().getActiveActivityIds(instance).contains("done"));
        shop.inTransaction(() -> {
            changeOrder.run();
            setNote.run();
        });
        assertThat(shop.bookings(order)).isOne();
        assertThat(shop.primary.strings("select CHANGES from ORDERS")).containsExactly("2");
        assertThat(shop.runtime().getVariable(instance, "note")).isEqualTo("checked");
    }
}

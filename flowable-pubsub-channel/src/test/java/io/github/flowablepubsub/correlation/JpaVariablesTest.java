package io.github.flowablepubsub.correlation;

import static io.github.flowablepubsub.lab.Lab.eventually;

import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import java.util.Map;
import java.util.Optional;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a step's changes to JPA variables are kept where Flowable, not Spring, manages the JPA transaction. */
@Tag("extended")
@Tag("one-transaction")
class JpaVariablesTest {

    @Entity(name = "Invoice")
    public static class Invoice {
        @Id
        public long id;

        public int bookings;
    }

    private RuntimeService runtime;

    @ParameterizedTest
    @CsvSource({"broadcast, 20", "broadcast, 21", "look-up, 3"})
    void everyReceiversChangeIsKept(String channel, int receivers) {
        Database database = TestDatabase.H2.create();
        Configuration hibernate =
                new Configuration().addAnnotatedClass(Invoice.class).setProperty("hibernate.hbm2ddl.auto", "create");
        hibernate.getProperties().put("hibernate.connection.datasource", database.source());
        JavaDelegate book = execution -> execution.getVariable("invoice", Invoice.class).bookings++;
        ReceiverLookup lookup = message -> Optional.of(Delivery.withoutInstance(() -> runtime.createExecutionQuery()
                .activityId("wait")
                .list()
                .forEach(token -> runtime.trigger(token.getId()))));
        try (EntityManagerFactory jpa = hibernate.buildSessionFactory();
                Lab lab = Lab.start(
                        database,
                        Map.of("book", book, "lookup", lookup),
                        settings -> settings,
                        engine -> engine.setJpaEntityManagerFactory(jpa)
                                .setJpaHandleTransaction(true)
                                .setJpaCloseEntityManager(true))) {
            runtime = lab.node.engine.getRuntimeService();
            lab.node.deployProcess(Models.chain("order", Models.catchEvent("wait"), Models.service("book", "book")));
            lab.server.createSubscription("orders", lab.server.createTopic("orders"));
            lab.node.deployEvents(Map.of(
                    "orders.channel",
                    channel.equals("broadcast")
                            ? Models.channel("orders", "{\"cardinality\": \"all\"}")
                            : Models.channel(
                                    "orders",
                                    "orders",
                                    "{}",
                                    Lab.FIXED,
                                    ", \"receiverDelegateExpression\": \"${lookup}\"")));
            for (int id = 1; id <= receivers; id++) {
                database.update("insert into Invoice (id, bookings) values (" + id + ", 0)");
                Invoice invoice = new Invoice();
                invoice.id = id;
                lab.startProcess("order", Map.of("auftragId", "7", "invoice", invoice));
            }

            lab.complete("orders", "7", "DONE");

            eventually(
                    "the JPA commit, which follows the engine's",
                    () -> database.count("Invoice", "bookings = 1") == receivers);
        }
    }
}

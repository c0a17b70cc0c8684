package io.github.flowablepubsub.delivery.correlation;

import static io.github.flowablepubsub.lab.Lab.eventually;

import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.OneToMany;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import javax.sql.DataSource;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that changes to JPA variables are kept where Flowable, not Spring, manages the JPA transaction. */
@Tag("extended")
@Tag("one-transaction")
class JpaVariablesTest {

    @Entity(name = "Invoice")
    public static class Invoice {
        @Id
        public long id;

        public int bookings;

        @OneToMany(cascade = CascadeType.ALL)
        public List<LineItem> items = new ArrayList<>();
    }

    @Entity(name = "LineItem")
    public static class LineItem {
        @Id
        @GeneratedValue
        public Long id;

        @Column(nullable = false)
        public String article;
    }

    private final Database database = TestDatabase.H2.create();
    private RuntimeService runtime;

    static EntityManagerFactory entities(DataSource source) {
        Configuration hibernate = new Configuration()
                .addAnnotatedClass(Invoice.class)
                .addAnnotatedClass(LineItem.class)
                .setProperty("hibernate.hbm2ddl.auto", "create");
        hibernate.getProperties().put("hibernate.connection.datasource", source);
        return hibernate.buildSessionFactory();
    }

    /** Returns a factory method of {@link Delivery} by its name. */
    static BiFunction<String, Runnable, Delivery> method(String name) {
        return name.equals("toInstance")
                ? Delivery::toInstance
                : (instance, action) -> Delivery.withoutInstance(action);
    }

    /** The entity can't be flushed while the start runs, because its line item is not complete. */
    static void addLineItemAroundAStart(RuntimeService runtime, String order) {
        LineItem item = new LineItem();
        runtime.getVariable(order, "invoice", Invoice.class).items.add(item);
        runtime.startProcessInstanceByKey("order", Map.of("auftragId", "next"));
        item.article = "screws";
    }

    private Lab start(EntityManagerFactory jpa, String channel, ReceiverLookup lookup) {
        JavaDelegate book = execution -> execution.getVariable("invoice", Invoice.class).bookings++;
        Lab lab = Lab.start(
                database,
                Map.of("book", book, "lookup", lookup),
                settings -> settings,
                engine -> engine.setJpaEntityManagerFactory(jpa)
                        .setJpaHandleTransaction(true)
                        .setJpaCloseEntityManager(true));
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
        return lab;
    }

    private String startOrder(Lab lab, int id) {
        database.update("insert into Invoice (id, bookings) values (" + id + ", 0)");
        Invoice invoice = new Invoice();
        invoice.id = id;
        return lab.startProcess("order", Map.of("auftragId", "7", "invoice", invoice));
    }

    @Test
    void anEntityMayBeIncompleteDuringAnotherCall() {
        AtomicReference<Delivery> delivery = new AtomicReference<>();
        try (EntityManagerFactory jpa = entities(database.source());
                Lab lab = start(jpa, "look-up", message -> Optional.of(delivery.get()))) {
            String order = startOrder(lab, 1);
            for (String name : List.of("toInstance", "withoutInstance")) {
                delivery.set(method(name).apply(order, () -> addLineItemAroundAStart(runtime, order)));
                long before = database.count("LineItem", "article = 'screws'");

                lab.complete("orders", name, "DONE");

                eventually("the JPA commit", () -> database.count("LineItem", "article = 'screws'") == before + 1);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"broadcast, 20", "broadcast, 21", "look-up, 3"})
    void everyReceiversChangeIsKept(String channel, int receivers) {
        ReceiverLookup lookup = message -> Optional.of(Delivery.withoutInstance(() -> runtime.createExecutionQuery()
                .activityId("wait")
                .list()
                .forEach(token -> runtime.trigger(token.getId()))));
        try (EntityManagerFactory jpa = entities(database.source());
                Lab lab = start(jpa, channel, lookup)) {
            for (int id = 1; id <= receivers; id++) {
                startOrder(lab, id);
            }

            lab.complete("orders", "7", "DONE");

            eventually(
                    "the JPA commit, which follows the engine's",
                    () -> database.count("Invoice", "bookings = 1") == receivers);
        }
    }
}

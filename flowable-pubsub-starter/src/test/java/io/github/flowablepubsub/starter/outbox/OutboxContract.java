package io.github.flowablepubsub.starter.outbox;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NESTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import com.zaxxer.hikari.HikariDataSource;
import io.github.flowablepubsub.crash.ChildNode;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.starter.outbox.Shop.Way;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Under Spring Boot, an event without a job is published if and only if its transaction commits. */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class OutboxContract {
    private PubSubServer server;
    private Database engine;
    private Database app;
    private Shop shop;

    abstract Database appDatabase(Database engine);

    @BeforeAll
    void start() {
        server = PubSubServer.start();
        server.createTopic(Shop.TOPIC);
        engine = TestDatabase.POSTGRES.create();
        app = appDatabase(engine);
        shop = new Shop(engine, app, server.endpoint());
        shop.deploy();
    }

    @AfterAll
    void stop() {
        shop.close();
        server.close();
    }

    private List<String> published(String order) {
        return server.published(Shop.TOPIC).stream()
                .filter(message -> message.getOrderingKey().equals(order))
                .map(message -> message.getData().toStringUtf8().replaceAll(".*\"text\":\"(\\w+)\".*", "$1"))
                .toList();
    }

    private long rows() {
        return engine.count("FLW_PUBSUB_OUTBOX", "1 = 1");
    }

    private List<String> publishedInTheEnd(String order) {
        eventually("an empty outbox", () -> rows() == 0);
        return published(order);
    }

    private long instances(String order) {
        return engine.count("ACT_RU_EXECUTION", "BUSINESS_KEY_ = '" + order + "'");
    }

    private static String text(Way way) {
        return way.name().toLowerCase(Locale.ROOT);
    }

    @ParameterizedTest
    @MethodSource("io.github.flowablepubsub.starter.outbox.Situation#all")
    void exactlyTheCommittedEventsArePublishedWhenTheCallReturns(Situation situation) {
        String order = situation.order("alive");

        situation.play(shop, "alive");

        assertThat(published(order)).isEqualTo(situation.expected());
        assertThat(publishedInTheEnd(order)).isEqualTo(situation.expected());
        assertThat(instances(order)).isEqualTo(situation.expected().contains("task") ? 1 : 0);
    }

    @Test
    @Tag("slow")
    void anotherNodePublishesWhatAKilledNodeHasCommitted() {
        List<Situation> situations = DoomedShop.SITUATIONS;
        long committed =
                situations.stream().mapToLong(one -> one.expected().size()).sum();
        long rolledBack =
                situations.stream().filter(one -> one.expected().isEmpty()).count();
        eventually("an empty outbox", () -> rows() == 0);

        try (ChildNode child = ChildNode.start("doomed", "512m", DoomedShop.class, engine.url(), app.url())) {
            child.awaitSignals("started", 1);
            child.awaitSignals("ended", (int) rolledBack);
            eventually("the commits", () -> rows() == committed);
            child.kill();
        }
        situations.forEach(
                one -> assertThat(published(one.order(DoomedShop.PREFIX))).isEmpty());
        engine.update("update FLW_PUBSUB_OUTBOX set NEXT_ATTEMPT_ = NEXT_ATTEMPT_ - 60000000"); // the leases end

        situations.forEach(one -> assertThat(publishedInTheEnd(one.order(DoomedShop.PREFIX)))
                .as("%s", one)
                .isEqualTo(one.expected()));
    }

    @Test
    void aSavepointUndoesOnlyTheSendsAfterIt() {
        shop.inTransaction(outer -> {
            shop.send(Way.REGISTRY, "partly");
            shop.transaction(PROPAGATION_NESTED).executeWithoutResult(inner -> {
                shop.send(Way.TASK, "partly");
                inner.setRollbackOnly();
            });
            shop.send(Way.REGISTRY, "partly");
        });

        assertThat(publishedInTheEnd("partly")).containsExactly("registry", "registry");
        assertThat(instances("partly")).isZero();
    }

    /** Flowable stores the instance in the step's transaction, whatever Spring has begun in between. */
    @Test
    void aTasksEventSharesTheFateOfItsInstance() {
        TransactionTemplate inner = shop.transaction(PROPAGATION_REQUIRES_NEW);

        assertThatThrownBy(() -> shop.inStep("undone", () -> {
                    inner.executeWithoutResult(any -> shop.send(Way.TASK, "undone"));
                    throw new IllegalStateException("declined");
                }))
                .hasMessage("declined");
        shop.inStep(
                "kept",
                () -> inner.executeWithoutResult(status -> {
                    shop.send(Way.TASK, "kept");
                    status.setRollbackOnly();
                }));

        assertThat(instances("undone")).isZero();
        assertThat(publishedInTheEnd("undone")).isEmpty();
        assertThat(instances("kept")).isOne();
        assertThat(published("kept")).containsExactly("task");
    }

    @Test
    void aStepsOwnSendIsRolledBackWithTheStep() {
        assertThatThrownBy(() -> shop.inStep("step", () -> {
                    shop.send(Way.REGISTRY, "step");
                    throw new IllegalStateException("declined");
                }))
                .hasMessage("declined");
        assertThat(publishedInTheEnd("step")).isEmpty();

        shop.inStep("step", () -> shop.send(Way.REGISTRY, "step"));
        assertThat(published("step")).containsExactly("registry");
    }

    @Test
    void aReadOnlyTransactionPublishesAtOnce() {
        TransactionTemplate reading = shop.transaction(PROPAGATION_REQUIRED);
        reading.setReadOnly(true);

        reading.executeWithoutResult(any -> {
            shop.send(Way.REGISTRY, "reading");
            assertThat(published("reading")).containsExactly("registry");
        });
    }

    @ParameterizedTest
    @EnumSource
    void aSendAfterTheCommitIsPublishedOnce_behindThoseBeforeIt(Way way) {
        shop.inTransaction(any -> {
            shop.send(Way.TASK, "listener" + way);
            shop.context.publishEvent(new Shop.AfterCommit(() -> shop.send(way, "listener" + way)));
        });
        shop.inTransaction(any -> afterCommit(() -> shop.send(way, "callback" + way)));

        assertThat(publishedInTheEnd("listener" + way)).containsExactly("task", text(way));
        assertThat(published("callback" + way)).containsExactly(text(way));
    }

    @Test
    void aCallbackThatThrowsAfterTheCommitLosesNoEvent() {
        assertThatThrownBy(() -> shop.inTransaction(any -> {
                    afterCommit(() -> {
                        throw new IllegalStateException("too late");
                    });
                    shop.send(Way.TASK, "thrown");
                }))
                .hasMessage("too late");

        assertThat(publishedInTheEnd("thrown")).containsExactly("task");
    }

    private static void afterCommit(Runnable work) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                work.run();
            }
        });
    }

    @Test
    void theLastFreeConnectionIsEnough() throws SQLException {
        HikariDataSource pool =
                shop.node.engine.getProcessEngineConfiguration().getDataSource().unwrap(HikariDataSource.class);
        List<Connection> taken = new ArrayList<>();
        try {
            while (taken.size() < pool.getMaximumPoolSize() - 1) {
                taken.add(pool.getConnection());
            }
            shop.inTransaction(any -> List.of(Way.values()).forEach(way -> shop.send(way, "scarce")));
            shop.send(Way.TASK, "scarce");

            assertThat(published("scarce")).containsExactly("task", "registry", "task");
            assertThat(publishedInTheEnd("scarce")).hasSize(3);
        } finally {
            for (Connection connection : taken) {
                connection.close();
            }
        }
    }
}

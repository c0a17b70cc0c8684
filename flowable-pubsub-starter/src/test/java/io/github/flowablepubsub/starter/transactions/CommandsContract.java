package io.github.flowablepubsub.starter.transactions;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.starter.fixtures.HealthView;
import io.github.flowablepubsub.starter.transactions.ShopApp.Setup;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.flowable.common.spring.SpringEngineConfiguration;
import org.flowable.engine.ProcessEngine;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.util.ClassUtils;

/** Each of Flowable's commands commits as a whole, however the app has set up its transaction manager. */
@Tag("one-transaction")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class CommandsContract {

    private final TestDatabase kind;
    private final Setup setup;
    ShopApp shop;
    String order;

    CommandsContract(TestDatabase kind, Setup setup) {
        this.kind = kind;
        this.setup = setup;
    }

    @BeforeAll
    void start() {
        shop = new ShopApp(kind, setup);
    }

    @BeforeEach
    void newOrder() {
        order = UUID.randomUUID().toString();
    }

    @AfterEach
    void noConnectionIsLeaked() {
        shop.interceptor = call -> {};
        shop.whileBooking = booked -> {};
        shop.awaitIdlePool();
    }

    @AfterAll
    void stop() {
        shop.close();
    }

    @Test
    void aPaymentDoesNotMeetAHalfWrittenWait() {
        String instance = shop.startProcess("checked", order);
        String token = shop.runtime()
                .createExecutionQuery()
                .parentId(instance)
                .singleResult()
                .getId();
        CountDownLatch halfWritten = new CountDownLatch(1);
        CountDownLatch proceed = new CountDownLatch(1);
        shop.interceptor = call -> {
            if (call.done() && call.isStatement("insert into act_ru_event_subscr") && halfWritten.getCount() == 1) {
                halfWritten.countDown();
                Uninterruptibles.awaitUninterruptibly(proceed);
            }
        };
        var check = CompletableFuture.runAsync(() -> shop.runtime().trigger(token));
        eventually("the subscription's insert", () -> halfWritten.getCount() == 0);

        String payment = shop.pay(order);
        try {
            eventually("a delivery attempt", () -> !shop.inbox
                    .rows("MESSAGE_ID_ = '" + payment + "' and STATE_ <> 'OPEN'")
                    .isEmpty());
        } finally {
            proceed.countDown();
        }

        assertThat(check).succeedsWithin(Duration.ofMinutes(1));
        shop.inbox.messageInState(payment, "DONE");
        assertThat(shop.bookings(order)).isOne();
        assertThat(shop.runtime().getActiveActivityIds(instance)).containsExactly("done");
    }

    @Test
    void aFailedCommandOfAnyEngineLeavesNothing() {
        assertThat(engines().stream().anyMatch(engine -> engine.getEngineCfgKey()
                        .equals(EngineConfigurationConstants.KEY_CMMN_ENGINE_CONFIG)))
                .isEqualTo(ClassUtils.isPresent("org.flowable.cmmn.spring.SpringCmmnEngineConfiguration", null));

        engines().forEach(engine -> failAfterAWrite(engine, order));

        assertThat(shop.instances(order)).isZero();
    }

    @Test
    void aProcessSends() {
        shop.startProcess("parcel", order);

        shop.awaitSend(order);
    }

    @Test
    void healthHasNoWarningAboutTransactions() {
        HealthView health = new HealthView(shop.context().getBean("flowablePubSubHealthIndicator"));

        assertThat(health.details()).asString().doesNotContain("transaction");
    }

    @Test
    void onlyADeliveryBesideAnotherDatabaseGetsALockTimeout() {
        assumeTrue(kind == TestDatabase.POSTGRES, "the other databases have a timeout by default");
        var pool = new JdbcTemplate(processEngine().getDataSource());
        var timeout = new CompletableFuture<String>();
        shop.whileBooking = booked -> timeout.complete(new JdbcTemplate(new SingleConnectionDataSource(
                        Context.getCommandContext()
                                .getSession(DbSqlSession.class)
                                .getSqlSession()
                                .getConnection(),
                        true))
                .queryForObject("show lock_timeout", String.class));
        shop.startProcess("order", order);

        shop.inbox.messageInState(shop.pay(order), "DONE");

        assertThat(timeout).isCompletedWithValue(setup == Setup.ONE_DATA_SOURCE ? "0" : "30s");
        assertThat(pool.queryForObject("show lock_timeout", String.class)).isEqualTo("0");
    }

    AbstractEngineConfiguration processEngine() {
        return shop.bean(ProcessEngine.class).getProcessEngineConfiguration();
    }

    List<AbstractEngineConfiguration> engines() {
        return processEngine().getEngineConfigurations().values().stream()
                .filter(SpringEngineConfiguration.class::isInstance)
                .toList();
    }

    /** Runs a command that writes an instance to the database, and then fails. */
    void failAfterAWrite(AbstractEngineConfiguration engine, String key) {
        assertThatThrownBy(() -> engine.getCommandExecutor().execute(command -> {
                    shop.startProcess("checked", key);
                    command.getSession(DbSqlSession.class).flush();
                    throw new IllegalStateException("after the write");
                }))
                .hasStackTraceContaining("after the write");
    }
}

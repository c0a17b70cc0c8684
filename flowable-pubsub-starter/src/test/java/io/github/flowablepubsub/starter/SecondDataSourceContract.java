package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.lab.CommitBarrier;
import io.github.flowablepubsub.lab.InterceptedDataSource;
import io.github.flowablepubsub.lab.InterceptedDataSource.Call;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.starter.fixtures.SecondDataSource;
import io.github.flowablepubsub.starter.fixtures.SpringBootHost;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.flowable.common.engine.impl.cfg.TransactionState;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.engine.TaskService;
import org.flowable.engine.delegate.DelegateExecution;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The engine has a data source of its own, while Spring's transaction manager serves the app's primary one. */
@Tag("one-transaction")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class SecondDataSourceContract {

    private static final String SIGNAL = "<signalEventDefinition flowable:signalExpression='${signal}'/>";

    private final TestDatabase kind;
    private final Database primary = TestDatabase.H2.create();
    private final Refusals ofEngine = new Refusals();
    private final Refusals ofPrimary = new Refusals();
    private final DataSource primarySource = InterceptedDataSource.wrap(primary.source(), ofPrimary);
    private final Multiset<String> steps = ConcurrentHashMultiset.create();
    private final List<Long> seenAfterCommit = new CopyOnWriteArrayList<>();
    private final List<Integer> writesBeforeFlush = new CopyOnWriteArrayList<>();
    private final CommitBarrier barrier = new CommitBarrier();
    private Lab lab;

    SecondDataSourceContract(TestDatabase kind) {
        this.kind = kind;
    }

    /** Fails the next calls that match. */
    private static final class Refusals implements InterceptedDataSource.Interceptor {
        private final AtomicInteger left = new AtomicInteger();
        private volatile Predicate<Call> which = call -> false;

        void refuse(int times, Predicate<Call> calls) {
            left.set(times);
            which = calls;
        }

        @Override
        public void on(Call call) throws SQLException {
            if (!call.done() && which.test(call) && left.getAndDecrement() > 0) {
                throw new SQLException("Refused by the test", "40001");
            }
        }
    }

    @BeforeAll
    void start() {
        primary.update("create table BOOKING (ORDER_ID varchar(40))");
        Database database = kind.create();
        Map<Object, Object> beans = Map.of(
                SpringBootHost.PRIMARY,
                primarySource,
                "book",
                (JavaDelegate) this::book,
                "barrier",
                barrier,
                "change",
                (JavaDelegate) execution -> changeAsJpaDoes(),
                "look",
                (JavaDelegate) this::lookAfterCommit);
        lab = Lab.start(
                database,
                beans,
                settings -> settings,
                engine -> engine.setDataSource(InterceptedDataSource.wrap(database.source(), ofEngine)));
        lab.channel("payments", "{}");
        lab.channel("direct", "{\"ack\": \"afterCorrelation\"}");
        lab.node.deployProcess(Models.chain(
                "order", Models.catchEvent("paid"), Models.service("book", "book"), Models.userTask("ship")));
    }

    private void book(DelegateExecution execution) {
        String order = execution.getVariable("auftragId", String.class);
        steps.add(order);
        new JdbcTemplate(primarySource).update("insert into BOOKING values (?)", order);
    }

    private void changeAsJpaDoes() {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void flush() {
                writesBeforeFlush.add(steps.count("Flowable's write"));
            }
        });
    }

    /** Counts the instance's tasks on another connection, in each kind of callback. */
    private void lookAfterCommit(DelegateExecution execution) {
        String ofInstance = "PROC_INST_ID_ = '" + execution.getProcessInstanceId() + "'";
        Runnable look = () -> seenAfterCommit.add(lab.database.count("ACT_RU_TASK", ofInstance));
        Context.getTransactionContext().addTransactionListener(TransactionState.COMMITTED, context -> look.run());
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public int getOrder() {
                return HIGHEST_PRECEDENCE;
            }

            @Override
            public void afterCommit() {
                look.run();
            }
        });
    }

    @AfterEach
    void everyConnectionCameBackAsItWas() {
        barrier.open();
        ofEngine.refuse(0, call -> false);
        steps.clear();
        var proxy = (DelegatingDataSource)
                lab.node.engine.getProcessEngineConfiguration().getDataSource();
        assertThat(((SecondDataSource) proxy.getTargetDataSource()).leftOpen()).isZero();
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @Test
    void everyOrderGoesOnAlthoughTheDatabaseRefusesFiveOfFlowablesWrites() {
        List<String> orders = keys("refused", 20);
        List<String> instances =
                orders.stream().map(order -> lab.startOrder("order", order)).toList();
        ofEngine.refuse(5, call -> call.isStatement("insert into act_ru_task"));

        payAll(orders);

        assertThat(ofEngine.left).hasValueLessThan(0);
        assertThat(instances).allSatisfy(id -> assertThat(lab.tasks(id)).isOne());
        assertThat(orders).allSatisfy(order -> assertThat(bookings(order)).isOne());
    }

    @Test
    void twoNodesBookEachStartMessageOfABacklogOnce() {
        lab.node.deployEvents(Map.of("placed.event", Models.event("placed")));
        lab.channel("starts", "{}", "{\"fixedValue\": \"placed\"}");
        lab.node.deployProcess(Models.definitions(
                "started",
                """
                        <startEvent id="placed">
                          <extensionElements>
                            <flowable:eventType>placed</flowable:eventType>
                            <flowable:eventOutParameter source="auftragId" target="auftragId"/>
                          </extensionElements>
                        </startEvent>
                        """
                        + Models.service("book", "book")
                        + Models.flow("placed", "book")));
        List<String> orders = keys("backlog", 200);

        try (Node other = lab.anotherNode()) {
            var inbox = other.pubsub.inbox();
            var channel = new ChannelId("starts", "");
            Lab.eventually("the channel", () -> inbox.inboundChannels().contains(channel));
            inbox.pause(channel, ChannelPause.Scope.DELIVERY, "test", "a backlog");
            Lab.eventually("the pause", () -> !lab.node.pubsub.pausedChannels().isEmpty());
            orders.forEach(order -> lab.publish("starts", Models.completion(order, 1)));
            Lab.eventually("the backlog", () -> rowsOfStarts("1 = 1") == 200);
            inbox.resume(channel, "test", null);
            Lab.eventually("the deliveries", () -> rowsOfStarts("STATE_ = 'DONE'") == 200);
        }

        assertThat(steps).containsExactlyInAnyOrderElementsOf(orders);
        assertThat(lab.database.count("ACT_HI_PROCINST", "START_ACT_ID_ = 'placed'"))
                .isEqualTo(200);
    }

    @Test
    void anOrderEndsIfAClerkWinsTheRaceAtItsJoin() {
        lab.node.deployProcess(Models.definitions(
                "joined",
                Models.chainOf(
                                "<parallelGateway id=\"fork\"/>",
                                Models.catchEvent("paid"),
                                Models.service("hold", "barrier"),
                                "<parallelGateway id=\"join\"/>")
                        + Models.userTask("pack")
                        + Models.flow("fork", "pack")
                        + Models.flow("pack", "join")));
        String instance = lab.startOrder("joined", "joined");
        TaskService tasks = lab.node.engine.getTaskService();
        barrier.close();
        String payment = lab.publish("payments", Models.completion("joined", 1));
        Lab.eventually("the delivery to reach its flush", () -> barrier.arrivals() == 1);

        tasks.complete(tasks.createTaskQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId());
        barrier.open();

        lab.inbox.messageInState(payment, "DONE");
        Lab.eventually(
                "the order to end", () -> lab.database.count("ACT_RU_EXECUTION", "ID_ = '" + instance + "'") == 0);
        assertThat(barrier.calls()).isEqualTo(2);
    }

    @Test
    void aSignalEndsABranchOfAnotherInstance() {
        String signal = "<intermediateThrowEvent id=\"throw\">" + SIGNAL + "</intermediateThrowEvent>";
        String branch = "<intermediateCatchEvent id='catch'>" + SIGNAL + "</intermediateCatchEvent>"
                + Models.flow("start", "catch");
        lab.node
                .deployProcess(Models.chain("sender", Models.catchEvent("paid"), signal))
                .deployProcess(Models.definitions("hearer", Models.chainOf(Models.userTask("ship")) + branch));
        String hearer = lab.startProcess("hearer", Map.of("signal", "stop"));
        lab.startProcess("sender", Map.of("auftragId", "sender", "signal", "stop"));

        lab.complete("payments", "sender", "DONE");

        assertThat(lab.node.engine.getRuntimeService().getActiveActivityIds(hearer))
                .containsExactly("ship");
    }

    @Test
    void callbacksAfterTheCommitSeeTheEnginesRows() {
        lab.node.deployProcess(Models.chain(
                "watched", Models.catchEvent("paid"), Models.service("look", "look"), Models.userTask("ship")));
        lab.startOrder("watched", "watched");

        lab.complete("payments", "watched", "DONE");

        Lab.eventually("both callbacks", () -> seenAfterCommit.size() == 2);
        assertThat(seenAfterCommit).containsOnly(1L);
    }

    /** A clerk who holds the order's row in the primary database must not wait for the delivery's locks. */
    @Test
    void pendingChangesOfThePrimaryDatabaseAreWrittenBeforeFlowableLocksItsRows() {
        lab.node.deployProcess(Models.chain(
                "pending", Models.catchEvent("paid"), Models.service("change", "change"), Models.userTask("ship")));
        lab.startOrder("pending", "pending");
        ofEngine.refuse(0, call -> call.isStatement("update act_ru_execution") && steps.add("Flowable's write"));

        lab.complete("payments", "pending", "DONE");

        assertThat(writesBeforeFlush).containsExactly(0);
        assertThat(steps).contains("Flowable's write");
    }

    @Test
    void aBookingThatThePrimaryDatabaseRefusesAtItsCommitIsRetried() {
        String instance = lab.startOrder("order", "primary");
        ofPrimary.refuse(1, call -> call.isCommitOf("insert into booking"));

        lab.complete("payments", "primary", "DONE");

        assertThat(steps.count("primary")).isEqualTo(2);
        assertThat(bookings("primary")).isOne();
        assertThat(lab.tasks(instance)).isOne();
    }

    /** The manual names this limit: the two databases commit one after the other. */
    @Test
    void aFailedCommitOfTheEngineIsNotAckedAndRepeatsTheBooking() {
        String instance = lab.startOrder("order", "engine");
        ofEngine.refuse(1, call -> call.isCommitOf("insert into act_ru_task"));

        lab.complete("direct", "engine", "DONE");

        assertThat(lab.tasks(instance)).isOne();
        assertThat(bookings("engine")).isEqualTo(2);
    }

    private long rowsOfStarts(String where) {
        return lab.database.count("FLW_PUBSUB_INBOX", "CHANNEL_KEY_ = 'starts' and " + where);
    }

    private long bookings(String order) {
        return primary.count("BOOKING", "ORDER_ID = '" + order + "'");
    }

    private void payAll(List<String> orders) {
        orders.stream()
                .map(order -> lab.publish("payments", Models.completion(order, 1)))
                .toList()
                .forEach(message -> lab.inbox.messageInState(message, "DONE"));
    }

    private static List<String> keys(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }
}

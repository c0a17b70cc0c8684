package compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.flowablepubsub.server.PubSubServer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.flowable.engine.ManagementService;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.RuntimeService;
import org.flowable.job.api.Job;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Checks that the app delivers, buffers, parks and sends messages. The test process sends an invoice event for each
 * order completion that it receives.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AppTest {

    private final PubSubServer pubSub = PubSubServer.start();
    ConfigurableApplicationContext app;
    private RuntimeService runtime;

    /** Returns additional command-line arguments for the app, such as its database URL. */
    Stream<String> arguments() throws Exception {
        // H2 2.2 can cache a result from just before a commit, and give it to every later poll (h2database#3894).
        return Stream.of("--spring.datasource.url=jdbc:h2:mem:app;DB_CLOSE_DELAY=-1;OPTIMIZE_REUSE_RESULTS=FALSE");
    }

    @BeforeAll
    void start() throws Exception {
        pubSub.createTopic("invoices");
        pubSub.createTopic("completions");
        pubSub.createSubscription("completions-sub", "completions");
        Stream<String> emulator = Stream.of("--flowable.pubsub.emulator-host=" + pubSub.endpoint());
        app = SpringApplication.run(
                App.class, Stream.concat(emulator, arguments()).toArray(String[]::new));
        runtime = app.getBean(ProcessEngine.class).getRuntimeService();
    }

    @AfterAll
    void stop() {
        if (app != null) {
            app.close();
        }
        pubSub.close();
    }

    @Test
    void aMessageTriggersTheWaitingInstance() {
        startOrder("A-1");

        awaitState(complete("A-1"), "DONE");

        awaitOneInvoice("A-1");
    }

    @Test
    void anEarlyMessageWaitsForItsInstance() {
        String message = complete("A-2");
        awaitState(message, "WAITING");

        startOrder("A-2");

        awaitState(message, "DONE");
        awaitOneInvoice("A-2");
    }

    @Test
    void aParkedMessageIsRetriedThroughItsDeadLetterJob() {
        startOrder("A-3");
        String twin = startOrder("A-3");
        String message = complete("A-3");
        awaitState(message, "PARKED");
        runtime.deleteProcessInstance(twin, "started twice");

        // Retries the dead-letter job, as the Move button of Flowable's Admin UI does.
        ManagementService jobs = app.getBean(ProcessEngine.class).getManagementService();
        Job parked = jobs.createDeadLetterJobQuery().singleResult();
        jobs.moveDeadLetterJobToExecutableJob(parked.getId(), 3);

        awaitState(message, "DONE");
        awaitOneInvoice("A-3");
        assertEquals(0, jobs.createDeadLetterJobQuery().count());
    }

    String startOrder(String order) {
        return runtime.startProcessInstanceByKey("order", order, Map.of("orderId", order))
                .getId();
    }

    long instances(String order) {
        return runtime.createProcessInstanceQuery()
                .processInstanceBusinessKey(order)
                .count();
    }

    private String complete(String order) {
        return pubSub.publish("completions", "{\"orderId\": \"" + order + "\"}");
    }

    private void awaitState(String message, String state) {
        JdbcTemplate sql = app.getBean(JdbcTemplate.class);
        await("the message is " + state, () -> sql.queryForList(
                        "select STATE_ from FLW_PUBSUB_INBOX where MESSAGE_ID_ = ?", String.class, message)
                .equals(List.of(state)));
    }

    private void awaitOneInvoice(String order) {
        await("the instance has ended", () -> instances(order) == 0);
        assertEquals(
                1,
                pubSub.published("invoices").stream()
                        .filter(invoice -> invoice.getData().toStringUtf8().contains(order))
                        .count());
    }

    private static void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what).atMost(Duration.ofMinutes(1)).until(condition);
    }
}

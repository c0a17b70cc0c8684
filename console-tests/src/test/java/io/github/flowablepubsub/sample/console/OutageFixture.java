package io.github.flowablepubsub.sample.console;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import io.github.flowablepubsub.sample.browser.Browser;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.job.api.FlowableUnrecoverableJobException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.util.FileSystemUtils;

/** The console behind a {@link FaultyNetwork}, on a PostgreSQL server that the test can stop and start. */
abstract class OutageFixture extends ConsoleFixture {

    private static final String MODELS =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="shop">
              <process id="payment">
                <startEvent id="paid"><extensionElements>
                  <flowable:eventType>paid</flowable:eventType>
                  <flowable:eventOutParameter source="id" target="id"/>
                </extensionElements></startEvent>
                <sequenceFlow sourceRef="paid" targetRef="book"/>
                <serviceTask id="book" flowable:delegateExpression="${book}"/>
              </process>
              <process id="shipment">
                <startEvent id="ordered"/>
                <sequenceFlow sourceRef="ordered" targetRef="await"/>
                <intermediateCatchEvent id="await"><extensionElements>
                  <flowable:eventType>shipped</flowable:eventType>
                  <flowable:eventCorrelationParameter name="id" value="${id}"/>
                </extensionElements></intermediateCatchEvent>
                <sequenceFlow sourceRef="ordered" targetRef="label"/>
                <serviceTask id="label" flowable:async="true" flowable:expression="${true}"/>
              </process>
            </definitions>
            """;

    private static final String EVENT =
            """
            {"key": "%s", "payload": [{"name": "id", "type": "string", "correlationParameter": true}]}
            """;

    private static final String CHANNEL =
            """
            {"key": "%1$s", "channelType": "inbound", "type": "pubsub", "subscription": "%1$s-sub",
             "channelEventKeyDetection": {"fixedValue": "%1$s"}}
            """;

    /** The error text of a booking, by the first letter of its id. It may quote the id as {@code %s}. */
    final Map<String, String> errorTexts = new ConcurrentHashMap<>();

    JdbcTemplate sql;

    private FaultyNetwork proxy;
    private Path data;
    private EmbeddedPostgres postgres;
    private int port;
    private boolean running;

    @BeforeAll
    final void startAll() throws IOException {
        assumeTrue(Browser.isInstalled(), "chromium and chromedriver are on the PATH");
        data = Files.createTempDirectory("console-postgres");
        startDatabase();
        JavaDelegate book = execution -> {
            String id = execution.getVariable("id", String.class);
            String text = errorTexts.get(id.substring(0, 1));
            if (text != null) {
                throw new FlowableUnrecoverableJobException(text.formatted(id));
            }
            boolean rounding = id.startsWith("R");
            throw new FlowableUnrecoverableJobException(
                    "Not booked", rounding ? new ArithmeticException("Rounding") : new IllegalStateException("Closed"));
        };
        start(
                withoutStory(Map.of("book", book)),
                "--spring.datasource.hikari.jdbc-url=" + postgres.getJdbcUrl("postgres", "postgres"),
                "--spring.datasource.driver-class-name=org.postgresql.Driver",
                "--spring.datasource.username=postgres",
                "--flowable.eventregistry.deploy-resources=false",
                "--flowable.check-process-definitions=false",
                "--flowable.async-executor-activate=false",
                "--logging.level.root=OFF");
        sql = app.getBean(JdbcTemplate.class);
        var shop = app.getBean(RepositoryService.class).createDeployment().addString("shop.bpmn", MODELS);
        for (String key : List.of("paid", "shipped")) {
            server.createSubscription(key + "-sub", server.createTopic(key));
            shop.addString(key + ".event", EVENT.formatted(key)).addString(key + ".channel", CHANNEL.formatted(key));
        }
        shop.deploy();
        soon().until(() -> inbox.inboundChannels().size() == 2);
        proxy = new FaultyNetwork(host());
        page = page.replace(host(), proxy.host());
    }

    @BeforeEach
    final void reset() throws IOException {
        onPost(post -> FaultyNetwork.Fault.NONE);
        errorTexts.clear();
        browser.open("about:blank");
        startDatabase();
        awaitDatabase();
        connectionTimeout(30_000);
        RuntimeService runtime = app.getBean(RuntimeService.class);
        runtime.createProcessInstanceQuery().list().forEach(each -> runtime.deleteProcessInstance(each.getId(), ""));
        List.of("FLW_PUBSUB_INBOX", "FLW_PUBSUB_AUDIT", "ACT_RU_DEADLETTER_JOB")
                .forEach(table -> sql.update("delete from " + table));
        browser.open(page);
        browser.textWith("Problems");
    }

    @AfterAll
    final void stopAll() throws IOException {
        if (data != null) {
            proxy.close();
            startDatabase();
            app.close();
            stopDatabase();
            FileSystemUtils.deleteRecursively(data);
        }
    }

    final synchronized void startDatabase() {
        try {
            if (!running) {
                postgres = EmbeddedPostgres.builder()
                        .setDataDirectory(data)
                        .setCleanDataDirectory(false)
                        .setPort(port)
                        .start();
                port = postgres.getPort();
                running = true;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    final synchronized void stopDatabase() {
        try {
            postgres.close();
            running = false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until the application's pool has replaced its dead connections. */
    final void awaitDatabase() {
        evictConnections();
        soon().ignoreExceptionsInstanceOf(DataAccessException.class).until(() -> rows("DONE") >= 0);
    }

    /** Empties the pool, so that the next request waits for a connection instead of failing on a dead one. */
    final void evictConnections() {
        app.getBean(HikariDataSource.class).getHikariPoolMXBean().softEvictConnections();
    }

    final void connectionTimeout(long millis) {
        app.getBean(HikariDataSource.class).getHikariConfigMXBean().setConnectionTimeout(millis);
    }

    /** Chooses the fault of each further POST by its number, from 1. The function may block to delay the request. */
    final void onPost(IntFunction<FaultyNetwork.Fault> faults) {
        AtomicInteger posts = new AtomicInteger();
        proxy.beforePost = () -> proxy.fault = faults.apply(posts.incrementAndGet());
    }

    final void publishUnreadable(int messages) {
        park(IntStream.range(0, messages).mapToObj(i -> "not JSON " + i).toList());
    }

    /** Publishes payments whose booking fails, with one cause for the prefix R, and another for all others. */
    final void publishFailing(String prefix, int messages) {
        park(IntStream.range(0, messages)
                .mapToObj(i -> "{\"id\": \"" + prefix + "-" + i + "\"}")
                .toList());
    }

    private void park(List<String> bodies) {
        int before = rows("PARKED");
        bodies.forEach(body -> server.publish("paid", body));
        soon().until(() -> rows("PARKED") == before + bodies.size());
    }

    final int rows(String state) {
        return count("FLW_PUBSUB_INBOX where STATE_ = '" + state + "'");
    }

    final int count(String from) {
        return Objects.requireNonNull(sql.queryForObject("select count(*) from " + from, Integer.class));
    }

    /** Has the view refresh now instead of within 15 seconds, as a return to its tab does. */
    final void returnToTheTab() {
        browser.run("document.dispatchEvent(new Event('visibilitychange'))");
    }
}

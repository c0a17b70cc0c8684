package io.github.flowablepubsub.sample.billing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.lab.Manual;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.h2.tools.Server;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Tests that the long-running step shown in docs/modelling.md survives a node crash. */
@Tag("extended")
@Tag("slow")
class LongStepTest {

    private static final int POSITIONS = 3200;

    @ParameterizedTest
    @ValueSource(strings = {"job", "worker"})
    void anInvoiceIsWrittenOnceEvenIfTheNodeIsKilledHalfwayThroughTheStep(String kind) throws Exception {
        String database = "mem:billing-" + kind;
        JdbcClient jdbc = JdbcClient.create(new DriverManagerDataSource("jdbc:h2:" + database + ";DB_CLOSE_DELAY=-1"));
        jdbc.sql(Manual.block("docs/modelling.md", "sql: invoice lines")).update();
        BillingNode survivor = new BillingNode("jdbc:h2:" + database, Integer.MAX_VALUE);
        survivor.engine
                .getRepositoryService()
                .createDeployment()
                .addString(
                        "p.bpmn20.xml",
                        """
                <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"
                    xmlns:flowable="http://flowable.org/bpmn" targetNamespace="t">
                  <process id="billing">
                    <startEvent id="start"/><sequenceFlow sourceRef="start" targetRef="createInvoice"/>
                    %s
                  </process>
                </definitions>"""
                                .formatted(Manual.block("docs/modelling.md", "file: " + kind + ".bpmn")))
                .deploy();
        survivor.engine
                .getRuntimeService()
                .startProcessInstanceByKey("billing", Map.of("orderId", "4711", "lineItems", POSITIONS));

        Server server = Server.createTcpServer("-tcpPort", "0").start();
        Process killed = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        BillingNode.class.getName(),
                        "jdbc:h2:tcp://127.0.0.1:" + server.getPort() + "/" + database)
                .redirectErrorStream(true)
                .redirectOutput(
                        Redirect.appendTo(Path.of("target", "billing-node.log").toFile()))
                .start();
        assertThat(killed.waitFor()).isEqualTo(1);
        server.stop();
        assertThat(positions(jdbc)).isEqualTo(3 * 500);

        Thread worker = new Thread(() -> {
            try {
                survivor.run();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        worker.start();
        await().atMost(Duration.ofMinutes(1))
                .until(() -> survivor.engine
                                .getRuntimeService()
                                .createProcessInstanceQuery()
                                .count()
                        == 0);
        worker.interrupt();
        worker.join();
        survivor.engine.close();
        assertThat(positions(jdbc)).isEqualTo(POSITIONS);
        assertThat(survivor.commits).hasValue(4);
    }

    private static int positions(JdbcClient jdbc) {
        return jdbc.sql("select count(*) from invoice_line")
                .query(Integer.class)
                .single();
    }
}

package io.github.flowablepubsub.engine.cancellation;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.github.flowablepubsub.engine.cancellation.JobChanges.Work;
import io.github.flowablepubsub.events.EventPublisher;
import io.github.flowablepubsub.events.Measures;
import io.github.flowablepubsub.lab.Instances;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class CancellationReporterTest {
    private final CancellationReporter reporter =
            new CancellationReporter(new EventPublisher(List.of(), Measures.NONE));

    @Test
    void eachSummaryNamesItsOwnInstances_upToTheLimit() {
        try (LogLines log = new LogLines()) {
            cancel(1, 215);
            reporter.summarize();
            cancel(301, 311);
            reporter.summarize();
            reporter.summarize();

            String named = IntStream.rangeClosed(11, 210).mapToObj(n -> "i" + n).collect(Collectors.joining(", "));
            assertThat(log.about("more jobs of activity announce"))
                    .satisfiesExactly(
                            first -> assertThat(first)
                                    .startsWith("WARN 205 more")
                                    .contains("up to 200: " + named + "."),
                            second ->
                                    assertThat(second).startsWith("WARN 1 more").contains("up to 200: i311."));
        }
    }

    @Test
    void theLoggerHasItsDocumentedName() {
        Logger documented = (Logger) LoggerFactory.getLogger("io.github.flowablepubsub.instances.CancelledJobs");
        documented.setLevel(Level.OFF);
        try (LogLines log = new LogLines()) {
            cancel(1, 11);
            documented.setLevel(Level.DEBUG);
            cancel(12, 12);

            assertThat(log.about("announce"))
                    .singleElement()
                    .asString()
                    .startsWith("DEBUG Send cancelled")
                    .contains("i12");
        } finally {
            documented.setLevel(null);
        }
    }

    @Test
    void aStoppingNodeLogsItsSummary() {
        try (Lab lab = Lab.start(
                        TestDatabase.H2.create(),
                        Map.of(),
                        settings -> settings.setSweepInterval(Duration.ofHours(1)),
                        engine -> engine.setAsyncExecutorActivate(false));
                LogLines log = new LogLines()) {
            lab.node.deployEvents(Map.of("out.channel", Models.outbound("out", "{}")));
            lab.node.deployProcess(Models.chain("order", Models.sendTask("announce", "orderCompleted", "out", "")));
            List<String> instances = IntStream.range(0, 11)
                    .mapToObj(n -> lab.startOrder("order", "A-" + n))
                    .toList();
            Instances.deleteAll(lab.node.engine);

            lab.node.pubsub.stop();

            assertThat(log.about("announce").stream()
                            .filter(line -> line.startsWith("WARN"))
                            .flatMap(line -> Stream.of(line.split("[ ,.]+"))))
                    .containsAll(instances);
        }
    }

    private void cancel(int first, int last) {
        IntStream.rangeClosed(first, last)
                .forEach(n -> reporter.report(new Work("i" + n, "announce", "shipped"), null));
    }
}

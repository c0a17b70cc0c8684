package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import brave.Span;
import brave.Tracing;
import brave.handler.MutableSpan;
import brave.handler.SpanHandler;
import brave.propagation.TraceContext;
import com.google.protobuf.ByteString;
import io.github.flowablepubsub.starter.fixtures.CloudApp;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import io.micrometer.observation.ObservationHandler.FirstMatchingCompositeObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.brave.bridge.BraveBaggageManager;
import io.micrometer.tracing.brave.bridge.BraveCurrentTraceContext;
import io.micrometer.tracing.brave.bridge.BravePropagator;
import io.micrometer.tracing.brave.bridge.BraveTracer;
import io.micrometer.tracing.brave.bridge.W3CPropagation;
import io.micrometer.tracing.handler.DefaultTracingObservationHandler;
import io.micrometer.tracing.handler.PropagatingReceiverTracingObservationHandler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The publisher's trace continues through the inbox into the process that the message triggers. */
@Tag("extended")
class TracingTest {

    private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
    private static final String PARENT = "00f067aa0ba902b7";

    private static final List<MutableSpan> spans = new CopyOnWriteArrayList<>();
    private static final List<String> current = new CopyOnWriteArrayList<>();

    @Configuration(proxyBeanMethods = false)
    static class Traced {

        private final Tracing brave = Tracing.newBuilder()
                .propagationFactory(new W3CPropagation())
                .traceId128Bit(true)
                .addSpanHandler(new SpanHandler() {
                    @Override
                    public boolean end(TraceContext context, MutableSpan span, Cause cause) {
                        return spans.add(span);
                    }
                })
                .build();

        private final Tracer tracer = new BraveTracer(
                brave.tracer(), new BraveCurrentTraceContext(brave.currentTraceContext()), new BraveBaggageManager());

        @Bean
        ObservationRegistry observationRegistry() {
            ObservationRegistry registry = ObservationRegistry.create();
            registry.observationConfig()
                    .observationHandler(new FirstMatchingCompositeObservationHandler(
                            new PropagatingReceiverTracingObservationHandler<>(tracer, new BravePropagator(brave)),
                            new DefaultTracingObservationHandler(tracer)));
            return registry;
        }

        /** Returns the bean that the test process calls to record the current trace id. */
        @Bean
        Step step() {
            return () -> current.add(
                    Objects.requireNonNull(tracer.currentSpan()).context().traceId());
        }
    }

    /** The type of the bean that the test process calls from an expression. */
    @FunctionalInterface
    public interface Step {
        boolean run();
    }

    private static final String PROCESS =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"
                xmlns:flowable="http://flowable.org/bpmn" targetNamespace="test">
              <process id="trace"><startEvent id="s"/><endEvent id="e"/>
                <intermediateCatchEvent id="w"><extensionElements>
                  <flowable:eventType>orderCompleted</flowable:eventType>
                  <flowable:eventCorrelationParameter name="auftragId" value="${auftragId}"/>
                </extensionElements></intermediateCatchEvent>
                <serviceTask id="t" flowable:expression="${step.run()}"/>
                <sequenceFlow sourceRef="s" targetRef="w"/><sequenceFlow sourceRef="w" targetRef="t"/>
                <sequenceFlow sourceRef="t" targetRef="e"/></process>
            </definitions>
            """;

    @Test
    void thePublishersTraceContinuesInTheProcess() {
        try (TestApp testApp = new TestApp();
                ConfigurableApplicationContext app = testApp.run(Traced.class)) {
            app.getBean(RepositoryService.class)
                    .createDeployment()
                    .addString("p.bpmn20.xml", PROCESS)
                    .deploy();
            RuntimeService processes = app.getBean(RuntimeService.class);
            int told = 0;
            for (String attribute : List.of("traceparent", "googclient_traceparent")) {
                spans.clear();
                processes.startProcessInstanceByKey("trace", Map.of("auftragId", attribute));
                String id = testApp.server.publish(
                        "replies",
                        ByteString.copyFromUtf8("{\"auftragId\": \"" + attribute + "\"}"),
                        Map.of(attribute, "00-" + TRACE + "-" + PARENT + "-01"),
                        "customer-1");
                await().atMost(Duration.ofSeconds(60)).until(() -> !spans.isEmpty());
                assertThat(spans.get(0)).satisfies(span -> {
                    assertThat(span.traceId()).isEqualTo(TRACE);
                    assertThat(span.parentId()).isEqualTo(PARENT);
                    assertThat(span.kind()).isEqualTo(Span.Kind.CONSUMER);
                    assertThat(span.name()).isEqualTo("orderReplies process");
                    assertThat(span.error()).isNull();
                    assertThat(span.tags())
                            .containsEntry("messaging.system", "gcp_pubsub")
                            .containsEntry("messaging.operation.name", "process")
                            .containsEntry("messaging.operation.type", "process")
                            .containsEntry("messaging.destination.subscription.name", "completed-sub")
                            .containsEntry("messaging.gcp_pubsub.message.ordering_key", "customer-1")
                            .containsEntry("messaging.message.id", id);
                });
                told++;
                assertThat(current)
                        .as("the process's step runs in it")
                        .hasSize(told)
                        .containsOnly(TRACE);
            }
            assertThatSendsNameTheirTopic(testApp, new CloudApp(app));
        }
    }

    private static void assertThatSendsNameTheirTopic(TestApp testApp, CloudApp app) {
        spans.clear();
        app.outbound("invoices", ", \"orderingKey\": {\"fixedValue\": \"all\"}");
        testApp.server.createTopic("invoices");
        app.send("invoices");
        testApp.server.deleteTopic("invoices");
        assertThatThrownBy(() -> app.send("invoices")).hasStackTraceContaining("NOT_FOUND");

        assertThat(spans).hasSize(2).allSatisfy(span -> {
            assertThat(span.name()).isEqualTo("invoices publish");
            assertThat(span.tags())
                    .containsEntry("messaging.system", "gcp_pubsub")
                    .containsEntry("messaging.operation.name", "send")
                    .containsEntry("messaging.operation.type", "send")
                    .containsEntry("messaging.destination.name", "invoices")
                    .containsEntry("messaging.gcp_pubsub.message.ordering_key", "all");
        });
        assertThat(spans.get(0).tags()).doesNotContainKey("error.type");
        assertThat(spans.get(1).tag("error.type")).endsWith("PublishException");
    }

    @Test
    void withoutAnObservationRegistryNoTracingBeanIsCreated() {
        try (TestApp testApp = new TestApp();
                ConfigurableApplicationContext app = testApp.run()) {
            assertThat(app.getBeanNamesForType(io.github.flowablepubsub.events.Tracing.class))
                    .isEmpty();
        }
    }
}

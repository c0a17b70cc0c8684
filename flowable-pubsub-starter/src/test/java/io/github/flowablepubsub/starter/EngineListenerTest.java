package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.events.FlowablePubSubEvent;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.flowable.common.engine.api.delegate.event.AbstractFlowableEventListener;
import org.flowable.common.engine.api.delegate.event.FlowableEngineEventType;
import org.flowable.common.engine.api.delegate.event.FlowableEvent;
import org.flowable.common.engine.api.delegate.event.FlowableEventType;
import org.flowable.engine.RuntimeService;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Tests global engine listeners that assume every event type is a {@code FlowableEngineEventType}. */
@ExtendWith(OutputCaptureExtension.class)
class EngineListenerTest {

    private static final int MESSAGES = 5;

    private static class Listener extends AbstractFlowableEventListener {

        private final boolean failOnException;
        private final Consumer<FlowableEvent> action;

        Listener(boolean failOnException, Consumer<FlowableEvent> action) {
            this.failOnException = failOnException;
            this.action = action;
        }

        @Override
        public void onEvent(FlowableEvent event) {
            action.accept(event);
        }

        @Override
        public boolean isFailOnException() {
            return failOnException;
        }
    }

    @Test
    void eachFailingListenerIsLoggedOnce_andOtherListenersGetEveryEvent(CapturedOutput log) {
        List<FlowableEngineEventType> engineTypes = new CopyOnWriteArrayList<>();
        List<FlowableEventType> global = new CopyOnWriteArrayList<>();
        List<FlowableEventType> typed = new CopyOnWriteArrayList<>();
        Consumer<FlowableEvent> casts = event -> engineTypes.add((FlowableEngineEventType) event.getType());
        FlowableEventType delivered = FlowablePubSubEvent.Type.PUBSUB_MESSAGE_DELIVERED;
        try (TestApp testApp = new TestApp();
                var app = testApp.run()) {
            RuntimeService runtime = app.getBean(RuntimeService.class);
            runtime.addEventListener(new Listener(false, casts));
            runtime.addEventListener(new Listener(true, casts) {});
            runtime.addEventListener(new Listener(true, event -> global.add(event.getType())));
            runtime.addEventListener(new Listener(true, event -> typed.add(event.getType())) {
                @Override
                public List<FlowableEventType> getTypes() {
                    return List.of(delivered);
                }
            });

            IntStream.range(0, MESSAGES).forEach(order -> {
                runtime.startProcessInstanceByKey("order-fulfilment", Map.of("auftragId", "A" + order));
                testApp.server.publish("replies", "{\"auftragId\": \"A" + order + "\"}");
            });

            await().untilAsserted(() -> assertThat(typed).hasSize(MESSAGES));
        }
        assertThat(global).filteredOn(delivered::equals).hasSize(MESSAGES);
        assertThat(engineTypes).contains(FlowableEngineEventType.TASK_CREATED);
        assertThat(log.getAll().lines().filter(line -> line.startsWith("java.lang.ClassCastException")))
                .hasSize(2);
        assertThat(log).contains(Listener.class.getName(), "instanceof");
    }
}

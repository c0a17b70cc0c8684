package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.cfg.StandaloneProcessEngineConfiguration;
import org.flowable.eventregistry.api.runtime.EventPayloadInstance;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.event.FlowableEventRegistryEvent;
import org.flowable.eventregistry.impl.runtime.EventInstanceImpl;
import org.flowable.eventregistry.impl.runtime.EventPayloadInstanceImpl;
import org.flowable.eventregistry.model.EventModel;

/** The ordering rule on stock Flowable, on one thread: after each step, the oldest message that has a receiver is delivered. */
final class SequentialReference implements AutoCloseable {
    private final ProcessEngine engine;
    private final EventRegistryEngineConfiguration registry;
    private final List<String> events = new ArrayList<>();
    private final List<String> states = new ArrayList<>();
    private String order = "";

    SequentialReference(List<String> eventKeys, JavaDelegate trace) {
        ProcessEngineConfigurationImpl configuration = new StandaloneProcessEngineConfiguration();
        TestDatabase.H2.create().configure(configuration);
        configuration.setDatabaseSchemaUpdate("true");
        configuration.setEngineName("reference");
        configuration.setEnableConfiguratorServiceLoader(false);
        configuration.setBeans(new HashMap<>(Map.of("trace", trace)));
        engine = configuration.buildProcessEngine();
        registry = (EventRegistryEngineConfiguration)
                configuration.getEngineConfigurations().get(EngineConfigurationConstants.KEY_EVENT_REGISTRY_CONFIG);
        for (String event : eventKeys) {
            registry.getEventRepositoryService()
                    .createDeployment()
                    .addEventDefinition(event + ".event", Models.event(event))
                    .deploy();
            deploy(GeneratedModel.called(event));
        }
    }

    /** Begins a case, whose process has the order's id as its key. */
    void begin(String newOrder, String bpmn) {
        order = newOrder;
        events.clear();
        states.clear();
        deploy(bpmn);
    }

    void start() {
        engine.getRuntimeService().startProcessInstanceByKey(order, Map.of("auftragId", order));
        deliverAll();
    }

    void publish(String event) {
        events.add(event);
        states.add("WAITING");
        deliverAll();
    }

    /** The state of each message, oldest first. */
    List<String> states() {
        return List.copyOf(states);
    }

    private void deliverAll() {
        for (int i = 0; i < events.size(); i++) {
            long receivers = states.get(i).equals("WAITING") ? receivers(events.get(i)) : 0;
            if (receivers > 1) {
                states.set(i, "PARKED");
            } else if (receivers == 1) {
                states.set(i, "DONE");
                deliver(i);
                deliverAll();
                return;
            }
        }
    }

    private long receivers(String event) {
        return engine.getRuntimeService()
                .createEventSubscriptionQuery()
                .eventType(event)
                .configuration(registry.getEventRegistry().generateKey(Map.of("auftragId", order)))
                .count();
    }

    private void deliver(int index) {
        EventModel model = registry.getEventRepositoryService().getEventModelByKey(events.get(index));
        List<EventPayloadInstance> payload = List.of(
                new EventPayloadInstanceImpl(model.getPayload("auftragId"), order),
                new EventPayloadInstanceImpl(model.getPayload("text"), "m" + index));
        registry.getEventRegistry()
                .sendEventToConsumers(new FlowableEventRegistryEvent(new EventInstanceImpl(model.getKey(), payload)));
    }

    private void deploy(String bpmn) {
        engine.getRepositoryService()
                .createDeployment()
                .addString("p.bpmn20.xml", bpmn)
                .deploy();
    }

    @Override
    public void close() {
        engine.close();
    }
}

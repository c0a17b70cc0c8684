package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.delivery.correlation.CaseTest;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.Database;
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

/**
 * A single-threaded reference implementation of message ordering, on Flowable without the plugin. Whenever a message is
 * published or an instance starts, it delivers the messages that have a receiver, oldest first.
 */
final class SequentialReference implements AutoCloseable {
    final Database database;
    final ProcessEngine engine;
    private final EventRegistryEngineConfiguration registry;
    private final List<String> events = new ArrayList<>();
    private final List<String> states = new ArrayList<>();
    private String order = "";

    SequentialReference(List<String> eventKeys, JavaDelegate trace) {
        this(TestDatabase.H2.create(), eventKeys, trace);
    }

    SequentialReference(Database database, List<String> eventKeys, JavaDelegate trace) {
        this.database = database;
        ProcessEngineConfigurationImpl configuration = new StandaloneProcessEngineConfiguration();
        database.configure(configuration);
        Engines.configure(configuration);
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

    /**
     * Forgets the previous test case's messages and deploys the process. The order id is also the process definition
     * key.
     */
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
            long receivers = states.get(i).equals("WAITING") ? receivers(events.get(i), order) : 0;
            if (receivers > 1) {
                states.set(i, "PARKED");
            } else if (receivers == 1) {
                states.set(i, "DONE");
                deliver(events.get(i), order, "m" + i);
                deliverAll();
                return;
            }
        }
    }

    /**
     * Returns whether a process or case would receive this event now. An unavailable case listener would not, although
     * it has an event subscription.
     */
    boolean takes(String event, String key) {
        String hash = registry.getEventRegistry().generateKey(Map.of("auftragId", key));
        String available = CaseTest.isThere()
                ? " and not exists (select 1 from ACT_CMMN_RU_PLAN_ITEM_INST i where i.ID_ = s.SUB_SCOPE_ID_ and i.STATE_ = 'unavailable')"
                : "";
        return database.count(
                        "ACT_RU_EVENT_SUBSCR s",
                        "EVENT_TYPE_ = '" + event + "' and CONFIGURATION_ = '" + hash + "'" + available)
                > 0;
    }

    private long receivers(String event, String key) {
        return engine.getRuntimeService()
                .createEventSubscriptionQuery()
                .eventType(event)
                .configuration(registry.getEventRegistry().generateKey(Map.of("auftragId", key)))
                .count();
    }

    /** Passes an event to Flowable's own consumers. */
    void deliver(String event, String key, String text) {
        EventModel model = registry.getEventRepositoryService().getEventModelByKey(event);
        List<EventPayloadInstance> payload = List.of(
                new EventPayloadInstanceImpl(model.getPayload("auftragId"), key),
                new EventPayloadInstanceImpl(model.getPayload("text"), text));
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

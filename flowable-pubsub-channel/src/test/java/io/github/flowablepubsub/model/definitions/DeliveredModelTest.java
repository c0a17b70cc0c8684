package io.github.flowablepubsub.model.definitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.parser.EventDefinitionParse;
import org.flowable.eventregistry.impl.parser.EventDefinitionParseFactory;
import org.flowable.eventregistry.impl.persistence.deploy.Deployer;
import org.flowable.eventregistry.impl.persistence.deploy.EventDefinitionCacheEntry;
import org.flowable.eventregistry.impl.persistence.entity.EventDefinitionEntity;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** A delivery uses the model that Flowable has of an event, even where that differs from the event's file. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DeliveredModelTest {

    private static final String WITH_PLACEHOLDER = Models.EVENT.replace("auftragId", "@key@");

    private Lab lab;
    private EventRegistryEngineConfiguration registry;

    @BeforeAll
    void start() {
        lab = Lab.start(TestDatabase.H2).channel("replies", "{}");
        lab.node.deployProcess(Models.chain("order", Models.catchEvent("wait"), Models.userTask("ship")));
        registry = lab.node.registry();
    }

    @AfterAll
    void close() {
        lab.close();
    }

    @Test
    void theAppsDeployerMayChangeIt() {
        var cache = registry.getEventDefinitionCache();
        Deployer resolving = deployment -> {
            for (EventDefinitionEntity event : Objects.requireNonNullElse(
                    deployment.getDeployedArtifacts(EventDefinitionEntity.class), List.<EventDefinitionEntity>of())) {
                String json = cache.get(event.getId()).getEventDefinitionJson();
                cache.add(event.getId(), new EventDefinitionCacheEntry(event, json.replace("@key@", "auftragId")));
            }
        };
        registry.getDeploymentManager().getDeployers().add(resolving);
        try {
            assertThatAMessageIsDelivered(WITH_PLACEHOLDER, "deployer");
        } finally {
            registry.getDeploymentManager().getDeployers().remove(resolving);
        }
    }

    @Test
    void theAppsParserMayChangeIt() {
        EventDefinitionParseFactory stock = registry.getEventParseFactory();
        useParser(new EventDefinitionParseFactory() {
            @Override
            public EventDefinitionParse createParse() {
                return new EventDefinitionParse() {
                    @Override
                    public EventDefinitionParse execute(EventRegistryEngineConfiguration engine) {
                        super.execute(engine);
                        eventModel = engine.getEventJsonConverter().convertToEventModel(Models.EVENT);
                        return this;
                    }
                };
            }
        });
        try {
            assertThatAMessageIsDelivered("{\"key\": \"orderCompleted\"}", "parser");
        } finally {
            useParser(stock);
        }
    }

    private void useParser(EventDefinitionParseFactory parser) {
        registry.setEventParseFactory(parser);
        registry.getEventDeployer().getExParsedDeploymentBuilderFactory().setEventParseFactory(parser);
    }

    @Test
    void theFullPayloadIsNoCorrelationParameter() {
        String event =
                """
                {"key": "orderCompleted", "payload": [
                   {"name": "whole", "type": "json", "isFullPayload": true}, {"name": "completedItems", "type": "integer"}],
                 "correlationParameters": [{"name": "auftragId", "type": "string"}, {"name": "whole", "type": "json"}]}
                """;

        assertThatAMessageIsDelivered(event, "full");
    }

    private void assertThatAMessageIsDelivered(String event, String order) {
        lab.node.deployEvents(Map.of("e.event", event));
        registry.getEventDefinitionCache().clear(); // as after a restart
        String instance = lab.startOrder("order", order);
        byte[] body = Models.completion(order, 7).getBytes(StandardCharsets.UTF_8);

        assertThat(lab.node
                        .pubsub
                        .inbox()
                        .preview(new ChannelId("replies", ""), body, Map.of())
                        .correlationKey())
                .isEqualTo(order);
        lab.complete("replies", order, "DONE");
        assertThat(lab.tasks(instance)).isEqualTo(1);
    }
}

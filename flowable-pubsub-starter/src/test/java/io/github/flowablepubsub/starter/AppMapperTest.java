package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import java.util.List;
import java.util.function.Consumer;
import org.flowable.eventregistry.api.EventRegistry;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.flowable.eventregistry.impl.runtime.EventInstanceImpl;
import org.flowable.eventregistry.impl.runtime.EventPayloadInstanceImpl;
import org.flowable.eventregistry.model.EventPayload;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Bean;

/** The app's mapper is a bean of Jackson 2, which Flowable 8 does not give to its engines. */
class AppMapperTest {

    public record Card(String holder, String number) {}

    @JsonIgnoreProperties("number")
    interface WithoutNumber {}

    static class Beans {
        @Bean
        ObjectMapper mapper() {
            return new ObjectMapper().addMixIn(Card.class, WithoutNumber.class);
        }
    }

    @Test
    void aFieldThatAMixInHidesIsNeverPublished() {
        try (TestApp app = new TestApp();
                var context = app.run(Beans.class)) {
            app.server.createTopic("cards");
            EventRepositoryService repository = context.getBean(EventRepositoryService.class);
            repository
                    .createDeployment()
                    .addChannelDefinition(
                            "cards.channel",
                            """
                            {"key": "cards", "channelType": "outbound", "type": "pubsub", "topic": "cards"}""")
                    .deploy();
            Consumer<Object> send = value -> context.getBean(EventRegistry.class)
                    .sendEventOutbound(
                            new EventInstanceImpl(
                                    "added",
                                    List.of(new EventPayloadInstanceImpl(new EventPayload("cards", "json"), value))),
                            List.of(repository.getChannelModelByKey("cards")));
            List<Card> cards = List.of(new Card("Erika", "4111"));

            assertThatThrownBy(() -> send.accept(cards)).hasMessageContainingAll("Card", "mix-in", "WithoutNumber");
            send.accept(context.getBean("mapper", ObjectMapper.class).valueToTree(cards));

            assertThat(app.server.published("cards"))
                    .map(message -> message.getData().toStringUtf8())
                    .containsExactly("{\"cards\":[{\"holder\":\"Erika\"}]}");
        }
    }
}

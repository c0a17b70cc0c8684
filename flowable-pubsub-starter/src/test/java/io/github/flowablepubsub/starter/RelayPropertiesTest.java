package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

/** Checks the values that a program reads from {@link PubSubProperties#relay()}. */
class RelayPropertiesTest {

    @Test
    void withoutPropertiesTheRecordFixesNoNumberOfThreads() {
        assertThat(bind(Map.of()))
                .isEqualTo(new PubSubProperties.Relay(
                        true, null, Duration.ofSeconds(5), Duration.ofMinutes(1), Duration.ZERO));
    }

    @Test
    void anotherRelayPropertyLeavesTheThreadsAlone() {
        assertThat(bind(Map.of("flowable.pubsub.relay.enabled", "false")))
                .isEqualTo(new PubSubProperties.Relay(
                        false, null, Duration.ofSeconds(5), Duration.ofMinutes(1), Duration.ZERO));
    }

    @Test
    void theRecordHasTheNumberOfThreadsThatIsSet() {
        assertThat(bind(Map.of("flowable.pubsub.relay.threads", "9")))
                .isEqualTo(new PubSubProperties.Relay(
                        true, 9, Duration.ofSeconds(5), Duration.ofMinutes(1), Duration.ZERO));
    }

    private static PubSubProperties.Relay bind(Map<String, String> properties) {
        return new Binder(new MapConfigurationPropertySource(properties))
                .bindOrCreate("flowable.pubsub", PubSubProperties.class)
                .relay();
    }
}

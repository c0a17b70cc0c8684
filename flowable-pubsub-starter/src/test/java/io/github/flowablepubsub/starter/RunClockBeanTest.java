package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.server.PubSubTopic;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.test.annotation.DirtiesContext;

/** Tests the manual's way to give an app the test kit's clock. The channel's tests check that it follows a run. */
@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.NONE)
@PubSubTopic
@DirtiesContext
class RunClockBeanTest {

    @Configuration
    static class App {
        @Bean
        Clock clock() {
            return Clock.fixed(Instant.EPOCH, ZoneOffset.UTC);
        }
    }

    @TestConfiguration
    static class RunTime {
        @Bean
        @Primary
        Clock runClock(PubSubServer pubSub) {
            return pubSub.clock();
        }
    }

    @Test
    void theAppGetsTheServersClock(@Autowired Clock clock) {
        Instant before = Instant.now();

        assertThat(clock.instant()).isBetween(before, Instant.now());
        assertThat(Manual.read(
                        "flowable-pubsub-starter/src/test/java/io/github/flowablepubsub/starter/RunClockBeanTest.java"))
                .containsIgnoringWhitespaces(Manual.block("docs/interleavings.md", "java: run clock"));
    }
}

package io.github.flowablepubsub.sample;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Settings of the sample; {@code application.yml} has the defaults.
 *
 * @param orders short name of the topic that orders are published to, and of the service provider's subscription;
 *     created when they are missing
 * @param largeOrders short name of the topic, and of its subscription, for orders that are files; created when they are
 *     missing
 * @param topic short name of the topic that the service provider publishes to; created when it is missing
 * @param subscription short name of the channel's subscription; created when it is missing
 * @param timeToLive how long a completion may wait for its order; used by the channel file
 * @param deadline the story has failed when it has not ended by then
 * @param leaveAmbiguous the story leaves one order with a double token, its completion parked, for whoever wants to
 *     repair it; by default unless {@code exit} is set
 * @param user who may view the inbox and repair it
 * @param password of this user; when blank, one is generated at each start and printed
 * @param exit stop after the story; exit code 1 when something did not end as it should
 */
@ConfigurationProperties("sample")
public record SampleProperties(
        String orders,
        String largeOrders,
        String topic,
        String subscription,
        Duration timeToLive,
        Duration deadline,
        @Nullable Boolean leaveAmbiguous,
        String user,
        String password,
        boolean exit) {

    /** Describes the settings without revealing the password. */
    @Override
    public String toString() {
        return "user " + user;
    }
}

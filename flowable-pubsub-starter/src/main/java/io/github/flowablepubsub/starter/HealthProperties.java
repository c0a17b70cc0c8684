package io.github.flowablepubsub.starter;

import java.time.Duration;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties {@code flowable.pubsub.health.*}: which problems of consumers and of the inbox table the health
 * contributor lists as warnings, and which status each gives.
 *
 * @param consumerStatus health status while a channel can't receive messages; UP for an app whose readiness must
 *     not depend on Pub/Sub
 * @param parkedAbove number of parked messages above which health shows a warning; -1 for never
 * @param parkedStatus health status while that warning about parked messages is shown: UP, DOWN, OUT_OF_SERVICE or a
 *     status that the app defines
 * @param oldestOpen how long an open message may be due before health shows a warning; 0 for never
 * @param oldestOpenStatus health status while that warning about an open message is shown
 * @param oldestWaiting how long a message may wait for a receiver before health shows a warning; 0 for never
 * @param oldestWaitingStatus health status while that warning about a waiting message is shown
 */
public record HealthProperties(
        @DefaultValue("DOWN") String consumerStatus,
        @DefaultValue("0") long parkedAbove,
        @DefaultValue("UP") String parkedStatus,
        @DefaultValue("10m") Duration oldestOpen,
        @DefaultValue("UP") String oldestOpenStatus,
        @DefaultValue("1h") Duration oldestWaiting,
        @DefaultValue("UP") String oldestWaitingStatus) {

    private static final Pattern STATUS = Pattern.compile("[A-Z][A-Z_]*");

    /**
     * Creates the health properties and validates them.
     *
     * @throws IllegalArgumentException if a value is out of range; the message names the property and what is allowed
     */
    public HealthProperties {
        requireStatus("consumer-status", consumerStatus);
        require(parkedAbove >= -1, "parked-above", parkedAbove, "-1 (never) or a number of messages");
        requireStatus("parked-status", parkedStatus);
        require(!oldestOpen.isNegative(), "oldest-open", oldestOpen, "0 (never) or a duration");
        requireStatus("oldest-open-status", oldestOpenStatus);
        require(!oldestWaiting.isNegative(), "oldest-waiting", oldestWaiting, "0 (never) or a duration");
        requireStatus("oldest-waiting-status", oldestWaitingStatus);
    }

    private static void requireStatus(String property, String status) {
        require(
                STATUS.matcher(status).matches(),
                property,
                status,
                "UP, DOWN, OUT_OF_SERVICE or a status of the app's own");
    }

    private static void require(boolean allowed, String property, Object value, String what) {
        if (!allowed) {
            throw new IllegalArgumentException(
                    "flowable.pubsub.health." + property + " is " + value + ", allowed: " + what);
        }
    }
}

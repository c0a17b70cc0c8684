package io.github.flowablepubsub.subscriber;

import com.google.api.gax.rpc.ApiException;
import com.google.api.gax.rpc.PermissionDeniedException;
import com.google.cloud.pubsub.v1.SubscriptionAdminClient;
import com.google.cloud.pubsub.v1.TopicAdminClient;
import com.google.common.collect.Comparators;
import com.google.iam.v1.GetIamPolicyRequest;
import com.google.iam.v1.Policy;
import com.google.pubsub.v1.Subscription;
import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.ChannelOptions;
import io.github.flowablepubsub.channel.ChannelPolicy.Ack;
import io.github.flowablepubsub.channel.KeySource;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.connection.Connections;
import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.connection.SchemaAccess;
import io.github.flowablepubsub.support.Backoff;
import io.github.flowablepubsub.support.DurationText;
import io.github.flowablepubsub.support.LogLimit;
import io.github.flowablepubsub.support.Threads;
import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares a channel with the settings of its Pub/Sub subscription. Each finding describes a mismatch and how to fix
 * it. Consumption does not depend on this check. Thread safe.
 */
final class SubscriptionCheck {

    private static final Logger log = LoggerFactory.getLogger(SubscriptionCheck.class);

    /** Pub/Sub's default expiration period for an inactive subscription. Only a shorter period is reported. */
    private static final Duration EXPIRATION = Duration.ofDays(31);

    private static final String PUBSUB = "@gcp-sa-pubsub.iam.gserviceaccount.com";

    private static final int BIGTABLE_CONFIG = 27;

    private static final Duration INTERVAL = Duration.ofMinutes(10);
    /**
     * The delay before the Pub/Sub subscription is checked again, if the last check failed or found that no message can
     * arrive.
     */
    private static final Duration RETRY = Duration.ofMinutes(1);

    private final String name;
    private final Connections connections;
    private final LogLimit<String> uncheckedRoles = LogLimit.once();
    private volatile List<String> findings = List.of();
    private volatile @Nullable String fatalFinding;

    /** Until the subscription has been read, the policy that the manual's set-up script gives it. */
    private volatile Backoff retryPolicy = Backoff.doubling(Duration.ofSeconds(10), Duration.ofMinutes(10));

    private volatile Instant next = Instant.MAX;

    SubscriptionCheck(String name, Connections connections) {
        this.name = name;
        this.connections = connections;
    }

    boolean isDue() {
        return Instant.now().isAfter(next);
    }

    /** Returns why no new message can ever arrive, even if pulling succeeds; null if no such problem is known. */
    @Nullable
    String fatalFinding() {
        return fatalFinding;
    }

    /** Returns how long Pub/Sub waits before it sends a nacked message again. */
    Backoff retryPolicy() {
        return retryPolicy;
    }

    /** Reads the Pub/Sub subscription's settings on a new thread, and logs any new mismatch with the channel. */
    void start(RegisteredChannel channel) {
        next = Instant.now().plus(INTERVAL);
        Threads.named("pubsub-check-" + channel.id().key())
                .newThread(() -> run(channel))
                .start();
    }

    private synchronized void run(RegisteredChannel channel) {
        try {
            compare(channel);
            if (fatalFinding != null) {
                next = Instant.now().plus(RETRY);
            }
        } catch (PermissionDeniedException e) {
            String finding =
                    "not checked: this app may not read the subscription's settings. Allow it: gcloud pubsub subscriptions add-iam-policy-binding "
                            + name + " --member=serviceAccount:APP --role=roles/pubsub.viewer";
            if (!findings.contains(finding)) {
                log.warn("Subscription {} of channel {} is {}", name, channel.id(), finding);
            }
            fatalFinding = null;
            findings = List.of(finding);
        } catch (IOException | RuntimeException | Error e) {
            // DEBUG is enough: the consumer hits the same failure, and logs it.
            log.debug("Can't read the settings of subscription {} (channel {})", name, channel.id(), e);
            next = Instant.now().plus(RETRY);
            if (findings.isEmpty()) {
                findings = List.of("not checked: reading the subscription's settings failed with "
                        + Status.fromThrowable(e).getCode() + ", and is retried every minute");
            }
        }
    }

    private void compare(RegisteredChannel channel) throws IOException {
        PubSubConnection connection =
                connections.inbound(channel.id().key(), channel.config().connection());
        try (SubscriptionAdminClient client = connection.subscriptions()) {
            Subscription subscription = client.getSubscription(name);
            var policy = subscription.getRetryPolicy();
            retryPolicy = Backoff.doubling(
                    Duration.ofSeconds(policy.getMinimumBackoff().getSeconds()),
                    Duration.ofSeconds(policy.getMaximumBackoff().getSeconds()));
            connections.ownership().reached(name);
            connections.ownership().setRetention(name, replayable(subscription));
            List<String> found = findings(channel.config(), subscription);
            if (subscription.hasDeadLetterPolicy()) {
                found.addAll(missingRoles(subscription, client, connection));
            }
            SchemaAccess.finding(channel, subscription.getTopic(), connection).ifPresent(found::add);
            found.stream()
                    .filter(finding -> !findings.contains(finding))
                    .forEach(finding ->
                            log.warn("Subscription {} does not fit channel {}: {}", name, channel.id(), finding));
            fatalFinding = whyNothingArrives(subscription);
            findings = List.copyOf(found);
        }
    }

    /** Returns for how long a seek can replay an acked message. */
    static Duration replayable(Subscription subscription) {
        long own = subscription.getRetainAckedMessages()
                ? subscription.getMessageRetentionDuration().getSeconds()
                : 0;
        return Duration.ofSeconds(
                Math.max(own, subscription.getTopicMessageRetentionDuration().getSeconds()));
    }

    static @Nullable String whyNothingArrives(Subscription subscription) {
        if (subscription.getDetached()) {
            return "it is detached from its topic, which can't be undone. Create a new subscription";
        }
        if (subscription.getTopic().equals("_deleted-topic_")) {
            return "its topic was deleted, so no new message can arrive, even from a new topic of the same name. Create the topic, then a new subscription";
        }
        if (!subscription.getPushConfig().getPushEndpoint().isEmpty()) {
            return "it is a push subscription, and the channel pulls. Create a pull subscription on the same topic";
        }
        if (!subscription.getBigqueryConfig().getTable().isEmpty()
                || !subscription.getCloudStorageConfig().getBucket().isEmpty()
                || exportsToBigtable(subscription)) {
            return "it is an export subscription for BigQuery, Bigtable or Cloud Storage. Create a pull subscription on the same topic";
        }
        return null;
    }

    /** Detects a Bigtable export by its Protobuf field number, because older client libraries don't know the field. */
    private static boolean exportsToBigtable(Subscription subscription) {
        return subscription.getUnknownFields().hasField(BIGTABLE_CONFIG)
                || subscription.getAllFields().keySet().stream()
                        .anyMatch(field -> field.getNumber() == BIGTABLE_CONFIG);
    }

    List<String> findings() {
        return findings;
    }

    static List<String> findings(ChannelConfig channel, Subscription subscription) {
        String update = "gcloud pubsub subscriptions update " + subscription.getName() + " ";
        List<String> findings = new ArrayList<>();
        Optional.ofNullable(whyNothingArrives(subscription)).ifPresent(findings::add);
        boolean direct = channel.policy().ack() == Ack.AFTER_CORRELATION;
        if (direct && !subscription.hasRetryPolicy()) {
            findings.add(
                    "with policy.ack afterCorrelation a message that is not delivered comes back at once, again and"
                            + " again, as there is no retry policy. Set one: " + update
                            + "--min-retry-delay=10s --max-retry-delay=600s");
        }
        if (direct && !subscription.hasDeadLetterPolicy()) {
            findings.add("with policy.ack afterCorrelation a message that is never delivered is lost when its retention"
                    + " ends, as there is no dead-letter topic. Set one: " + update
                    + "--dead-letter-topic=TOPIC --max-delivery-attempts=20");
        }
        Duration retention =
                Duration.ofSeconds(subscription.getMessageRetentionDuration().getSeconds());
        Duration window = channel.policy().deduplication().window();
        if (Comparators.max(window, replayable(subscription)).compareTo(retention) < 0) {
            findings.add("it keeps messages for " + DurationText.of(retention) + " and policy.deduplication.window is "
                    + DurationText.of(window)
                    + ", so a redelivery after that is taken for a new message. Set the window to "
                    + DurationText.of(retention)
                    + " in the channel file");
        }
        if (ChannelOptions.of(channel).order().type() == KeySource.Type.ORDERING_KEY
                && !subscription.getEnableMessageOrdering()) {
            findings.add(
                    "policy.order is orderingKey, but the subscription does not preserve ordering. That can't be changed:"
                            + " create another one with --enable-message-ordering");
        }
        if (subscription.getEnableExactlyOnceDelivery()) {
            findings.add("exactly-once delivery costs throughput, and brings nothing: the channel recognises what comes"
                    + " again. Switch it off: " + update + "--no-enable-exactly-once-delivery");
        }
        Duration expiration =
                Duration.ofSeconds(subscription.getExpirationPolicy().getTtl().getSeconds());
        if (!expiration.isZero() && expiration.compareTo(EXPIRATION) < 0) {
            findings.add("Pub/Sub deletes it, with its messages, when no app consumes it for "
                    + DurationText.of(expiration) + ". Keep it: " + update + "--expiration-period=never");
        }
        return findings;
    }

    /**
     * Checks the two IAM roles that Pub/Sub's service agent needs for dead-lettering, and returns a warning for each
     * missing role. Without these roles, Pub/Sub keeps redelivering a message instead of dead-lettering it.
     */
    private List<String> missingRoles(
            Subscription subscription, SubscriptionAdminClient client, PubSubConnection connection) throws IOException {
        String topic = subscription.getDeadLetterPolicy().getDeadLetterTopic();
        String member = " --member=serviceAccount:service-PROJECT_NUMBER" + PUBSUB + " --role=";
        List<String> findings = new ArrayList<>();
        try (TopicAdminClient topics = connection.publisher()) {
            if (isMissing("roles/pubsub.publisher", topics.getIamPolicy(request(topic)))) {
                findings.add("Pub/Sub may not publish to the dead-letter topic, unless the project allows it. Allow it:"
                        + " gcloud pubsub topics add-iam-policy-binding " + topic + member + "roles/pubsub.publisher");
            }
            if (isMissing("roles/pubsub.subscriber", client.getIamPolicy(request(subscription.getName())))) {
                findings.add(
                        "Pub/Sub may not take messages out for the dead-letter topic, unless the project allows it."
                                + " Allow it: gcloud pubsub subscriptions add-iam-policy-binding "
                                + subscription.getName() + member
                                + "roles/pubsub.subscriber");
            }
        } catch (PermissionDeniedException e) {
            // Don't report this as a problem: the roles recommended for the application do not allow reading IAM
            // policies.
            if (uncheckedRoles.allows(name)) {
                log.info(
                        "The dead-letter permissions of subscription {} are not checked: that needs roles/iam.securityReviewer",
                        name);
            }
        } catch (ApiException e) {
            log.debug("Can't read who may use {} and {}", topic, subscription.getName(), e);
        }
        return findings;
    }

    private static GetIamPolicyRequest request(String resource) {
        return GetIamPolicyRequest.newBuilder().setResource(resource).build();
    }

    private static boolean isMissing(String role, Policy policy) {
        return policy.getBindingsList().stream()
                .noneMatch(binding -> binding.getRole().equals(role)
                        && binding.getMembersList().stream().anyMatch(member -> member.endsWith(PUBSUB)));
    }
}

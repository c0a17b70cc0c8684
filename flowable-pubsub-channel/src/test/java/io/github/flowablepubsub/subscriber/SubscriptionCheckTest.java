package io.github.flowablepubsub.subscriber;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.cloud.pubsub.v1.TopicAdminClient;
import com.google.iam.v1.Binding;
import com.google.iam.v1.Policy;
import com.google.iam.v1.SetIamPolicyRequest;
import com.google.protobuf.util.Durations;
import com.google.pubsub.v1.BigtableConfig;
import com.google.pubsub.v1.Subscription;
import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.ChannelConfigReader;
import io.github.flowablepubsub.channel.PubSubInboundChannelModel;
import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.server.SubscriptionOptions;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests the warnings about Pub/Sub subscription settings that do not suit the channel. Each mismatch is logged once.
 * Settings that can't be read cause no warning.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SubscriptionCheckTest {

    private static final String ACK = "{\"ack\": \"afterCorrelation\"}";

    private final Lab lab = Lab.start(TestDatabase.H2);

    @AfterAll
    void stop() {
        lab.close();
    }

    /** Runs the deployment, waits for the subscription check, and returns the warnings about this channel. */
    private List<String> warnings(String key, Runnable deployment) {
        try (LogLines lines = new LogLines()) {
            deployment.run();
            Lab.eventually("consumes", () -> lines.all().stream()
                    .anyMatch(line -> line.contains("Channel " + key + " consumes")));
            Lab.eventually("checked", () -> Thread.getAllStackTraces().keySet().stream()
                    .noneMatch(thread -> thread.getName().equals("pubsub-check-" + key)));
            return lines.all().stream()
                    .filter(line -> line.startsWith("WARN") && line.contains("does not fit channel " + key))
                    .toList();
        }
    }

    private List<String> warnings(String key, String policy, SubscriptionOptions options) {
        return warnings(key, () -> lab.channel(key, policy, Lab.FIXED, options));
    }

    @Test
    void aChannelThatAcksAfterCorrelationWarnsOfAMissingRetryPolicyAndDeadLetterTopic() {
        assertThat(warnings("blank", ACK, SubscriptionOptions.DEFAULT))
                .hasSize(2)
                .anyMatch(line -> line.contains("no retry policy"))
                .anyMatch(line -> line.contains("no dead-letter topic"))
                .allMatch(line ->
                        line.contains("gcloud pubsub subscriptions update projects/sample/subscriptions/blank-sub"));
        assertThat(lab.node.pubsub.consumers())
                .filteredOn(consumer -> consumer.channel().key().equals("blank"))
                .singleElement()
                .satisfies(consumer -> assertThat(consumer.findings()).hasSize(2));
    }

    /** Without the publisher and subscriber roles, Pub/Sub silently keeps redelivering instead of dead-lettering. */
    @Test
    void aChannelWarnsIfPubSubLacksThePublisherAndSubscriberRolesForDeadLettering() throws IOException {
        String topic = lab.server.createTopic("dead");
        SubscriptionOptions complete = SubscriptionOptions.DEFAULT
                .withRetryPolicy(Duration.ofSeconds(10))
                .withDeadLetterTopic("dead", 5);
        assertThat(warnings("without", ACK, complete))
                .hasSize(2)
                .anyMatch(line -> line.contains("gcloud pubsub topics add-iam-policy-binding " + topic))
                .anyMatch(line -> line.contains("gcloud pubsub subscriptions add-iam-policy-binding"));
        allow(topic, "roles/pubsub.publisher");
        allow("projects/sample/subscriptions/whole-sub", "roles/pubsub.subscriber");
        assertThat(warnings("whole", ACK, complete)).isEmpty();
    }

    private void allow(String resource, String role) throws IOException {
        PubSubConnection connection = new PubSubConnection("sample", lab.server.endpoint(), null, null);
        try (TopicAdminClient client = connection.publisher()) {
            Binding binding = Binding.newBuilder()
                    .setRole(role)
                    .addMembers("serviceAccount:service-1@gcp-sa-pubsub.iam.gserviceaccount.com")
                    .build();
            client.setIamPolicy(SetIamPolicyRequest.newBuilder()
                    .setResource(resource)
                    .setPolicy(Policy.newBuilder().addBindings(binding))
                    .build());
        }
    }

    @Test
    void aSubscriptionThatExportsToBigtableIsReportedAsUnusable() {
        Subscription export = Subscription.newBuilder()
                .setBigtableConfig(BigtableConfig.newBuilder().setTable("projects/p/instances/i/tables/t"))
                .build();

        assertThat(SubscriptionCheck.whyNothingArrives(export)).contains("Bigtable", "Create a pull subscription");
        assertThat(SubscriptionCheck.whyNothingArrives(Subscription.getDefaultInstance()))
                .isNull();
    }

    @Test
    void aChannelThatAcksAfterStoringDoesNotWarnOfAMissingRetryPolicyOrDeadLetterTopic() {
        assertThat(warnings("warehouse", "{}", SubscriptionOptions.DEFAULT)).isEmpty();
    }

    @Test
    void aChannelWarnsIfItsDeduplicationWindowIsShorterThanPubSubsMessageRetention() {
        assertThat(warnings("window", "{\"deduplication\": {\"window\": \"P6D\"}}", SubscriptionOptions.DEFAULT))
                .singleElement()
                .satisfies(line -> assertThat(line).contains("7 days", "policy.deduplication.window is 6 days"));
    }

    /** {@code ReplayTest} follows this time to a seek. The test server has no topic retention. */
    @Test
    void aTopicsRetentionMakesAckedMessagesReplayable() {
        Subscription.Builder subscription =
                Subscription.newBuilder().setMessageRetentionDuration(Durations.fromDays(7));
        assertThat(SubscriptionCheck.replayable(subscription.build())).isZero();

        subscription.setTopicMessageRetentionDuration(Durations.fromDays(31));
        assertThat(SubscriptionCheck.replayable(subscription.build())).hasDays(31);
    }

    /** Calls the check directly, because the test server does not support some of these subscription settings. */
    @Test
    void unsuitableSubscriptionSettingsAreReported() {
        ChannelConfig ordered = new ChannelConfigReader(text -> text, Map.of())
                .read(new PubSubInboundChannelModel(Map.of(
                        "key", "k",
                        "channelType", "inbound",
                        "type", "pubsub",
                        "subscription", "s",
                        "eventKeyAttribute", "type",
                        "policy", Map.of("order", "orderingKey"))));
        Subscription.Builder subscription =
                Subscription.newBuilder().setName("s").setEnableMessageOrdering(true);
        assertThat(SubscriptionCheck.findings(ordered, subscription.build())).isEmpty();
        subscription.setEnableMessageOrdering(false).setEnableExactlyOnceDelivery(true);
        subscription.getExpirationPolicyBuilder().getTtlBuilder().setSeconds(86400);
        assertThat(SubscriptionCheck.findings(ordered, subscription.build()))
                .hasSize(3)
                .anyMatch(finding -> finding.contains("--enable-message-ordering"))
                .anyMatch(finding -> finding.contains("--no-enable-exactly-once-delivery"))
                .anyMatch(finding -> finding.contains("--expiration-period=never"));
    }

    @Test
    void theCheckLeavesReportingAMissingSubscriptionToTheConsumer() {
        assertThat(warnings(
                        "gone",
                        () -> lab.node.deployEvents(
                                Map.of("gone.channel", Models.channel("gone", "gone-sub", ACK, Lab.FIXED, "")))))
                .isEmpty();
    }
}

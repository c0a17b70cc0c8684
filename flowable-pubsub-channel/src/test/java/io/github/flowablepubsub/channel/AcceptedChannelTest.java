package io.github.flowablepubsub.channel;

import static io.github.flowablepubsub.channel.ChannelFiles.DETECTION;
import static io.github.flowablepubsub.channel.ChannelFiles.KEY;
import static io.github.flowablepubsub.channel.ChannelFiles.SUBSCRIPTION;
import static io.github.flowablepubsub.channel.ChannelFiles.file;
import static io.github.flowablepubsub.channel.ChannelFiles.fileWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.channel.ChannelConfig.BpmnMessageTarget;
import io.github.flowablepubsub.channel.ChannelConfig.ConsumerSettings;
import io.github.flowablepubsub.channel.ChannelPolicy.Ack;
import io.github.flowablepubsub.channel.ChannelPolicy.BufferPolicy;
import io.github.flowablepubsub.channel.ChannelPolicy.Cardinality;
import io.github.flowablepubsub.channel.ChannelPolicy.DeduplicationPolicy;
import io.github.flowablepubsub.channel.ChannelPolicy.OnNoMatch;
import io.github.flowablepubsub.channel.ChannelPolicy.ParkingPolicy;
import io.github.flowablepubsub.channel.ChannelPolicy.RetentionPolicy;
import io.github.flowablepubsub.channel.ChannelPolicy.RetryPolicy;
import io.github.flowablepubsub.lab.Models;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AcceptedChannelTest {

    static final String FULL = file(
            """
            'key': 'orders', 'name': 'Orders', 'description': 'All of them', 'category': 'shop',
            'subscription': 'projects/my-project/subscriptions/orders-sub',
            'deserializerType': 'json',
            'deserializerDelegateExpression': '${deserializer}',
            'eventFilterDelegateExpression': '${filter}',
            'payloadExtractorDelegateExpression': '#{extractor}',
            'eventTransformerDelegateExpression': '${transformer}',
            'channelEventKeyDetection': {'jsonPointerExpression': '/event/type'},
            'channelEventTenantIdDetection': {'delegateExpression': '${tenantDetector}'},
            'correlation': {'messageName': 'Order done', 'processDefinitionKey': 'order-process', 'variable': 'orderId'},
            'messageIdOutputName': 'messageId', 'deliveryAttemptOutputName': 'attempt',
            'orderingKeyOutputName': null,
            'extension': {'anything': [1, {'deep': true}]},
            'policy': {
              'ack': 'afterStore', 'cardinality': 'all', 'order': 'parameter:orderId',
              'deduplication': {'key': 'payload:eventId', 'window': 'P14D'},
              'buffer': {'timeToLive': 'P3D', 'timeToLiveAttribute': 'ttl', 'alarmAfter': 'PT0S'},
              'retry': {'initialDelay': 'PT2S', 'multiplier': 1.5, 'maxDelay': 'PT10M', 'giveUpAfter': 'PT12H'},
              'parking': {'onNoMatch': 'discard', 'deadLetterJob': false},
              'retention': {'payload': 'PT6H'},
              'events': {'order.late': {'cardinality': 'one', 'buffer': {'timeToLive': 'PT0S', 'alarmAfter': 'PT2H'},
                                        'retry': {'giveUpAfter': 'PT1H'}, 'parking': {'onNoMatch': 'park', 'deadLetterJob': true}},
                         'order.same': {}}
            },
            'consumer': {'parallelPullCount': 4, 'maxOutstandingMessages': 500, 'maxOutstandingBytes': '20MB',
                         'maxAckExtension': 'PT30M'}""");

    private final ChannelFiles files = new ChannelFiles();

    @Test
    void everyOptionOfAChannelFileIsParsedIntoTheChannelConfig() {
        PubSubInboundChannelModel model = files.deploy(FULL);

        ChannelConfig channel = files.parse(FULL);
        assertThat(channel.subscription()).isEqualTo("projects/my-project/subscriptions/orders-sub");
        assertThat(channel.consumer())
                .isEqualTo(new ConsumerSettings(
                        4, 500, new ByteSize(20 * 1024 * 1024), Duration.ofMinutes(30), 0, 0, Models.DEFAULT_LIMITS));
        assertThat(channel.correlation())
                .isEqualTo(new BpmnMessageTarget("Order done", Map.of(), "order-process", "orderId", false));
        assertThat(channel.messageIdOutputName()).isEqualTo("messageId");
        assertThat(channel.orderingKeyOutputName()).isNull();
        assertThat(channel.extension()).isEqualTo(Map.of("anything", List.of(1, Map.of("deep", true))));
        ChannelPolicy policy = channel.policy();
        assertThat(policy)
                .isEqualTo(new ChannelPolicy(
                        Ack.AFTER_STORE,
                        Cardinality.ALL,
                        "parameter:orderId",
                        new DeduplicationPolicy("payload:eventId", Duration.ofDays(14), ChannelPolicy.OnConflict.PARK),
                        new BufferPolicy(Duration.ofDays(3), "ttl", Duration.ZERO),
                        new RetryPolicy(Duration.ofSeconds(2), 1.5, Duration.ofMinutes(10), Duration.ofHours(12)),
                        new ParkingPolicy(
                                OnNoMatch.DISCARD,
                                false,
                                false,
                                OnNoMatch.DISCARD,
                                ChannelPolicy.LaterMessages.CONTINUE,
                                ChannelPolicy.OnLeftover.PARK),
                        new RetentionPolicy(Duration.ofHours(6)),
                        policy.events(),
                        null));
        ChannelPolicy late = channel.policy("order.late");
        assertThat(late)
                .isEqualTo(new ChannelPolicy(
                        Ack.AFTER_STORE,
                        Cardinality.ONE,
                        policy.order(),
                        policy.deduplication(),
                        new BufferPolicy(Duration.ZERO, "ttl", Duration.ofHours(2)),
                        new RetryPolicy(Duration.ofSeconds(2), 1.5, Duration.ofMinutes(10), Duration.ofHours(1)),
                        new ParkingPolicy(
                                OnNoMatch.PARK,
                                true,
                                false,
                                OnNoMatch.PARK,
                                ChannelPolicy.LaterMessages.CONTINUE,
                                ChannelPolicy.OnLeftover.PARK),
                        policy.retention(),
                        Map.of(),
                        null));
        assertThat(channel.policy("order.same").buffer()).isEqualTo(policy.buffer());
        assertThat(channel.policy("order.other")).isEqualTo(policy);
        assertThat(channel.policy(null)).isEqualTo(policy);
        assertThat(model.getName()).isEqualTo("Orders");
        assertThat(model.getDescription()).isEqualTo("All of them");
        assertThat(model.getCategory()).isEqualTo("shop");
        assertThat(model.getDeserializerDelegateExpression()).isEqualTo("${deserializer}");
        assertThat(model.getEventFilterDelegateExpression()).isEqualTo("${filter}");
        assertThat(model.getPayloadExtractorDelegateExpression()).isEqualTo("#{extractor}");
        assertThat(model.getEventTransformerDelegateExpression()).isEqualTo("${transformer}");
        assertThat(model.getChannelEventKeyDetection().getJsonPointerExpression())
                .isEqualTo("/event/type");
        assertThat(model.getChannelEventTenantIdDetection().getDelegateExpression())
                .isEqualTo("${tenantDetector}");
    }

    @Test
    void aChannelFileMaySetTheAckPolicyToAfterCorrelation() {
        ChannelConfig channel = files.parse(
                fileWith(
                        """
                'policy': {'ack': 'afterCorrelation', 'cardinality': 'one', 'order': 'none',
                           'deduplication': {'key': 'payload:eventId', 'window': 'P14D'}, 'retention': {'payload': 'PT6H'},
                           'buffer': {'timeToLive': null}, 'retry': {}}"""));

        assertThat(channel.policy().ack()).isEqualTo(Ack.AFTER_CORRELATION);
        assertThat(channel.policy().cardinality()).isEqualTo(Cardinality.ONE);
        assertThat(channel.policy().deduplication().window()).isEqualTo(Duration.ofDays(14));
    }

    @Test
    void optionsThatAChannelFileOmitsGetTheirDefaultValues() {
        String minimal = fileWith();

        ChannelConfig channel = files.parse(minimal);
        assertThat(channel.policy())
                .isEqualTo(new ChannelPolicy(
                        Ack.AFTER_STORE,
                        Cardinality.ONE_PER_DEFINITION,
                        "correlationKey",
                        new DeduplicationPolicy("auto", Duration.ofDays(7), ChannelPolicy.OnConflict.PARK),
                        new BufferPolicy(Duration.ofDays(7), null, Duration.ofHours(1)),
                        new RetryPolicy(Duration.ofSeconds(1), 2, Duration.ofMinutes(5), Duration.ofDays(1)),
                        new ParkingPolicy(
                                OnNoMatch.PARK,
                                true,
                                false,
                                OnNoMatch.PARK,
                                ChannelPolicy.LaterMessages.CONTINUE,
                                ChannelPolicy.OnLeftover.PARK),
                        new RetentionPolicy(Duration.ofDays(1)),
                        Map.of(),
                        null));
        assertThat(channel.consumer())
                .isEqualTo(new ConsumerSettings(
                        1, 1000, new ByteSize(100 * 1024 * 1024), Duration.ofHours(1), 0, 0, Models.DEFAULT_LIMITS));
        assertThat(files.deploy(minimal).getDeserializerType()).isEqualTo("json");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'name': null, 'policy': null, 'consumer': null, 'eventKeyAttribute': null",
                "'deserializerType': null",
                "'deserializerType': ''",
                "'eventFilterDelegateExpression': '', 'channelEventTenantIdDetection': null",
                "'policy': {}, 'consumer': {}",
                "'policy': {'retention': null, 'deduplication': {}}",
                "'policy': {'buffer': null, 'retry': {'multiplier': null}, 'ack': null}",
                "'policy': {'deduplication': {'key': null}}",
                "'policy': {'events': null}",
                "'policy': {'events': {'a': null, 'b': null}}",
                "'extension': null",
                "'correlation': null",
                "'messageIdOutputName': null, 'publishTimeOutputName': ''"
            })
    void treatsNullAndEmptyValuesAsUnset(String properties) {
        assertThat(files.parse(fileWith(properties))).isEqualTo(files.parse(fileWith()));
        assertThat(files.deploy(fileWith(properties)).getDeserializerType()).isEqualTo("json");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'channelEventKeyDetection': {'jsonField': 'type'}",
                "'channelEventKeyDetection': {'delegateExpression': '${detector}'}",
                "'channelEventKeyDetection': {'fixedValue': 'a', 'jsonField': null}",
                "'deserializerType': 'xml', 'channelEventKeyDetection': {'xmlXPathExpression': '/order/@type'}",
                "'deserializerType': 'xml', 'channelEventKeyDetection': {'fixedValue': 'a'},"
                        + " 'channelEventTenantIdDetection': {'xPathExpression': '/order/tenant'}",
                "'deserializerType': 'expression', 'deserializerDelegateExpression': '${d}',"
                        + " 'payloadExtractorDelegateExpression': '${p}',"
                        + " 'channelEventKeyDetection': {'delegateExpression': '${detector}'}",
                "'pipelineDelegateExpression': '${pipeline}'",
                "'channelEventKeyDetection': {'fixedValue': 'a'},"
                        + " 'channelEventTenantIdDetection': {'jsonPointerExpression': '/tenant'}"
            })
    void acceptsEveryWayToFindTheEventKey(String properties) {
        assertThat(files.parse(file(KEY, SUBSCRIPTION, properties)).key()).isEqualTo("orders");
    }

    @Test
    void passesTheTenantXPathToFlowable() {
        PubSubInboundChannelModel model = files.deploy(fileWith(
                "'deserializerType': 'xml', 'channelEventTenantIdDetection': {'xPathExpression': '/order/tenant'}"));

        assertThat(model.getChannelEventTenantIdDetection().getxPathExpression())
                .isEqualTo("/order/tenant");
    }

    @ParameterizedTest
    @CsvSource({
        "PT0S, PT0S",
        "P1W, P7D",
        "P1DT2H3M4.5S, P1DT2H3M4.5S",
        "pt30s, PT30S",
        "30s, PT30S",
        "250ms, PT0.25S",
        "7d, P7D",
        "P3650D, P3650D",
        "PT0.001S, PT0.001S"
    })
    void durationOptionsAcceptIso8601OrANumberWithAUnit(String text, Duration expected) {
        ChannelConfig channel = files.parse(fileWith("'policy': {'buffer': {'timeToLive': '" + text + "'}}"));

        assertThat(channel.policy().buffer().timeToLive()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "'100MB', 104857600",
        "'100 MB', 104857600",
        "'100 mb', 104857600",
        "4096, 4096",
        "'4096', 4096",
        "1B, 1",
        "2KB, 2048",
        "3GB, 3221225472",
        "9223372036854775807, 9223372036854775807"
    })
    void byteSizeOptionsAcceptANumberWithOrWithoutAUnit(String text, long expected) {
        String json = text.matches("\\d+") ? text : "'" + text + "'";
        ChannelConfig channel = files.parse(fileWith("'consumer': {'maxOutstandingBytes': " + json + "}"));

        assertThat(channel.consumer().maxOutstandingBytes().bytes()).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"32", "'32'"})
    void integerOptionsAcceptAJsonNumberOrANumericString(String json) {
        ChannelConfig channel = files.parse(fileWith("'consumer': {'parallelPullCount': " + json + "}"));

        assertThat(channel.consumer().parallelPullCount()).isEqualTo(32);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s",
                "orders-sub",
                "Orders_1.2~3+4%5",
                "projects/P/subscriptions/S",
                "projects/example.com:app-1/subscriptions/orders-sub"
            })
    void acceptsShortAndFullyQualifiedSubscriptionNames(String name) {
        ChannelConfig channel = files.parse(file(KEY, DETECTION, "'subscription': '" + name + "'"));

        assertThat(channel.subscription()).isEqualTo(name);
    }
}

package io.github.flowablepubsub.modelcheck;

import static io.github.flowablepubsub.modelcheck.Snippets.event;
import static io.github.flowablepubsub.modelcheck.Snippets.inbound;
import static io.github.flowablepubsub.modelcheck.Snippets.json;
import static io.github.flowablepubsub.modelcheck.Snippets.order;
import static io.github.flowablepubsub.modelcheck.Snippets.waitFor;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.modelcheck.deployments.ExampleMessage;
import io.github.flowablepubsub.modelcheck.deployments.ExampleMessages;
import io.github.flowablepubsub.operations.EditPreview;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a channel can read the example message that the plugin generates and logs for local development. */
class ExampleMessagesTest extends SharedShop {

    private static final String PAID = json(
            """
            {'key': 'paid', 'payload': [{'name': 'orderId', 'type': 'string', 'correlationParameter': true},
              {'name': 'amount', 'type': 'double'}, {'name': 'items', 'type': 'integer'}, {'name': 'gift', 'type': 'boolean'},
              {'name': 'source', 'type': 'string', 'header': true}]}""");

    private static ExampleMessage example(String options) {
        shop.deploy(PAID, event("neverReceived"), order(waitFor("wait")), inbound("in", "," + options));
        return Iterables.getOnlyElement(new ExampleMessages(shop.node.engine).of("in-sub"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'channelEventKeyDetection': {'fixedValue': 'paid'}",
                "'eventKeyAttribute': 'type'",
                "'channelEventKeyDetection': {'jsonField': 'type'}",
                "'channelEventKeyDetection': {'jsonPointerExpression': '/meta/type'}, 'mapping': {'root': '/data'}",
                "'eventKeyAttribute': 'type', 'mapping': {'fields': {'orderId': 'attribute:id', 'amount': '/lines/0/a~1b'}}",
                "'channelEventKeyDetection': {'jsonField': 'type'},"
                        + " 'mapping': {'root': '/data', 'fields': {'orderId': ['/id', '/order_id']}}, 'eventFilter': ["
                        + "{'path': '/type', 'in': ['shipped', 'paid']}, {'path': '/data'}, {'path': '/data/amount'},"
                        + " {'path': '/data/items', 'in': [2]}, {'path': 'attribute:shop'}]",
                "'eventKeyAttribute': 'type', 'deserializerType': 'raw'",
                "'eventKeyAttribute': 'type', 'deserializerType': 'xml'",
                "'deserializerType': 'xml', 'channelEventKeyDetection': {'xmlXPathExpression': '/order/type/text()'},"
                        + " 'mapping': {'fields': {'amount': '/order/total/net'}}"
            })
    void aGeneratedExampleMessageHasAValueForEveryEventField(String options) {
        ExampleMessage example = example(options);

        byte[] body = Objects.requireNonNull(example.body()).getBytes(UTF_8);
        shop.node.pubsub.start();
        EditPreview read = shop.node.pubsub.inbox().preview(new ChannelId("in", ""), body, example.attributes());
        shop.node.pubsub.stop();

        assertThat(read.problem()).as("%s", example).isNull();
        assertThat(read.correlationKey()).isEqualTo("4711");
        assertThat(read.events()).singleElement().satisfies(event -> {
            assertThat(event.key()).isEqualTo("paid");
            assertThat(event.fields()).containsOnlyKeys("orderId", "amount", "items", "gift", "source");
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'deserializerType': 'avro', 'schema': {'resource': 'classpath:schemas/order.avsc'}",
                "'deserializerType': 'xml', 'mapping': {'fields': {'amount': '//line[2]/@net'}}"
            })
    void aGeneratedExampleMessageHasNoBodyForAvroOrForXmlWithXPathMappings(String options) {
        ExampleMessage example = example("'eventKeyAttribute': 'type', " + options);

        assertThat(example.body()).isNull();
        assertThat(example.attributes()).containsEntry("type", "paid");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    # format, whole payload, mapping, body
                    json | false | {}                                                    | {'items':{}}
                    json | false | {'lists': ['items'], 'required': ['items']}           | {'items':[]}
                    json | false | {'lists': ['items'], 'fields': {'items': '/a/lines'}} | {'a':{'lines':[]}}
                    json | true  | {'lists': ['items'], 'required': ['items']}           | []
                    xml  | false | {'lists': ['items'], 'required': ['items']}           | <message><items></items></message>
                    """)
    void aFieldUnderListsIsAnArray(String format, boolean whole, String mapping, String body) {
        shop.deploy(
                json("{'key': 'paid', 'payload': [{'name': 'items', 'type': 'json', 'isFullPayload': %s}]}"
                        .formatted(whole)),
                inbound(
                        "in",
                        ", 'channelEventKeyDetection': {'fixedValue': 'paid'}, 'deserializerType': '%s', 'mapping': %s"
                                .formatted(format, mapping)));

        assertThat(new ExampleMessages(shop.node.engine).of("in-sub"))
                .extracting(ExampleMessage::body)
                .containsExactly(json(body));
    }

    @Test
    void aGeneratedExampleMessageIsMarkedAsAGuessIfEitherOfTwoChannelsCouldCarryItsEvent() {
        ExampleMessages examples = withSecondChannel("'eventKeyAttribute': 'type'");

        assertThat(examples.isGuess("in-sub", "paid")).isTrue();
        assertThat(examples.isGuess("other-sub", "paid")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'eventKeyAttribute': 'type', 'eventFilter': [{'path': 'attribute:type', 'in': ['shipped']}]",
                "'channelEventKeyDetection': {'jsonField': 'type'}, 'eventFilter': [{'path': '/type', 'in': ['shipped']}]"
            })
    void noExampleMessageIsGeneratedForAChannelThatFiltersTheEventOut(String options) {
        ExampleMessages examples = withSecondChannel(options);

        assertThat(examples.of("other-sub")).isEmpty();
        assertThat(examples.isGuess("in-sub", "paid")).isFalse();
    }

    private static ExampleMessages withSecondChannel(String options) {
        shop.deploy(
                PAID,
                order(waitFor("wait")),
                inbound("in", ", 'eventKeyAttribute': 'type'"),
                inbound("other", "," + options));
        return new ExampleMessages(shop.node.engine);
    }
}

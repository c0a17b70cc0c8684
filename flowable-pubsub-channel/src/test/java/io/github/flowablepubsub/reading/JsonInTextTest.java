package io.github.flowablepubsub.reading;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.github.flowablepubsub.channel.pipeline.ReadResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.flowable.eventregistry.api.InboundEventDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the advice for a path that leads into JSON inside a string. */
class JsonInTextTest {

    private static final ReaderLab lab = new ReaderLab();

    private static final String KEY = "orderId:string:key";
    private static final String PATH = "'fields': {'orderId': '/data/message/orderId'}";
    private static final String BODY = "{'data': {'message': '{\\'orderId\\': \\'4711\\'}'}}";

    @AfterAll
    static void stop() {
        lab.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {PATH, PATH + ", 'required': ['orderId']", "'root': '/data/message/order'"})
    void theErrorSaysThatTheValueOnTheWayIsText(String mapping) {
        assertThat(advice("'mapping': {" + mapping + "}", BODY))
                .contains("the value at /data/message is text", "deserializerDelegateExpression")
                .doesNotContain("4711");
    }

    @Test
    void plainTextOnTheWayNeedsAnotherPath() {
        assertThat(advice("'mapping': {" + PATH + "}", "{'data': {'message': 'paid'}}"))
                .endsWith("the value at /data/message is text; fix the publisher or set mapping.fields.orderId");
    }

    @Test
    void anObjectOnTheWayGetsTheUsualAdvice() {
        assertThat(advice("'mapping': {" + PATH + "}", "{'data': {'message': {}}}"))
                .isEqualTo("orderId is not at /data/message/orderId; fix the publisher or set mapping.fields.orderId");
    }

    @Test
    void theAdvisedDeserializerReadsTheField() {
        lab.beans.put("unwrap", (InboundEventDeserializer<Object>) JsonInTextTest::unwrap);

        ReaderLab.Channel channel =
                lab.channel(KEY, "'deserializerDelegateExpression': '${unwrap}', 'mapping': {" + PATH + "}");

        assertThat(channel.read(BODY).values()).containsEntry("orderId", "4711");
    }

    private static String advice(String options, String body) {
        ReaderLab.Result result = lab.channel(KEY, options).read(body);
        return result.reading() instanceof ReadResult.Events read ? read.hint() : result.problem();
    }

    private static Object unwrap(Object body) {
        try {
            String text = body instanceof byte[] bytes ? new String(bytes, UTF_8) : body.toString();
            String message =
                    new ObjectMapper().readTree(text).at("/data/message").asText();
            return FlowableJson.parse("{\"data\": {\"message\": " + message + "}}");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

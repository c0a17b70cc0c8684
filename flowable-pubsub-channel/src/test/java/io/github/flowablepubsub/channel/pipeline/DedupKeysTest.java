package io.github.flowablepubsub.channel.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.channel.DeduplicationKey;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.Keys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.flowable.eventregistry.api.runtime.EventPayloadInstance;
import org.flowable.eventregistry.impl.runtime.EventInstanceImpl;
import org.flowable.eventregistry.impl.runtime.EventPayloadInstanceImpl;
import org.flowable.eventregistry.model.EventPayload;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DedupKeysTest {

    private static final Map<String, String> ATTRIBUTES = Map.of("eventId", "E-1", "blank", " ");

    private static ReadResult event(String tenant, @Nullable Object orderId, @Nullable Object part) {
        List<EventPayloadInstance> payload = new ArrayList<>();
        payload.add(new EventPayloadInstanceImpl(EventPayload.correlation("orderId", "string"), orderId));
        payload.add(new EventPayloadInstanceImpl(EventPayload.correlation("part", "integer"), part));
        return new ReadResult.Events(List.of(new EventInstanceImpl("done", payload, tenant)), null, null, null);
    }

    private static @Nullable String key(String word, ReadResult reading) {
        return MessageKeys.dedupKey(reading, DeduplicationKey.parse(word, false), ATTRIBUTES, () -> "HASH");
    }

    @Test
    void aDeduplicationKeyIsScopedToItsEventAndTenant() {
        ReadResult event = event("", "A-1", 3);
        assertThat(key("none", event)).isNull();
        assertThat(key("payload:orderId", event)).isEqualTo("done/A-1");
        assertThat(key("payload:part", event)).isEqualTo("done/3");
        assertThat(key("correlationKey", event)).isEqualTo("done/orderId=A-1,part=3");
        assertThat(key("payload:orderId", event("t", "A-1", 3))).isEqualTo("t/done/A-1");
        assertThat(key("attribute:eventId", event)).as("whatever the event").isEqualTo("E-1");
        assertThat(key("attribute:eventId", event("t", "A-1", 3))).isEqualTo("t/E-1");
    }

    @Test
    void aMessageHasNoDeduplicationKeyIfTheConfiguredFieldOrAttributeIsMissingOrBlank() {
        assertThat(key("payload:other", event("", "A-1", 3))).isNull();
        assertThat(key("attribute:other", event("", "A-1", 3))).isNull();
        assertThat(key("attribute:blank", event("", "A-1", 3))).isNull();
        assertThat(key("correlationKey", event("", " ", null))).isNull();
        for (Object none : new Object[] {"", " ", "null"}) {
            assertThat(key("payload:orderId", event("", none, 3))).isNull();
        }
        assertThat(key("payload:orderId", event("", null, 3))).isNull();
    }

    @Test
    void theSameValueInDifferentCorrelationParametersGivesDifferentDeduplicationKeys() {
        assertThat(key("correlationKey", event("", "7", null))).isEqualTo("done/orderId=7");
        assertThat(key("correlationKey", event("", null, "7"))).isEqualTo("done/part=7");
    }

    @Test
    void aMessageWithoutAReadableEventGetsADeduplicationKeyOnlyFromAnAttribute() {
        for (ReadResult reading : List.of(
                new ReadResult.Unreadable(ErrorText.of("x")),
                new ReadResult.UnknownEvent("e", ""),
                new ReadResult.Filtered())) {
            assertThat(key("attribute:eventId", reading)).isEqualTo("E-1");
            assertThat(key("payload:orderId", reading)).isNull();
            assertThat(key("correlationKey", reading)).isNull();
        }
    }

    @Test
    void aKeyOfSeveralFieldsNamesThem_andKeepsTheirValuesApart() {
        assertThat(key("payload:part, orderId", event("t", "A-1", 3))).isEqualTo("t/done/orderId=A-1,part=3");
        assertThat(key("payload:orderId,part", event("", "a,part=b", "c")))
                .isNotEqualTo(key("payload:orderId,part", event("", "a", "b,part=c")));
        assertThat(key("payload:orderId,part", event("", "A-1", null))).isNull();
        assertThat(key("payload:orderId,orderId,", event("", "a,b", 3))).isEqualTo("done/a,b");
    }

    @Test
    void aFieldWithACommaInItsNameIsOneField() {
        EventPayloadInstance field = new EventPayloadInstanceImpl(new EventPayload("a,b", "string"), "1");
        ReadResult reading =
                new ReadResult.Events(List.of(new EventInstanceImpl("done", List.of(field), "")), null, null, null);

        assertThat(key("payload:a,b", reading)).isEqualTo("done/1");
    }

    @Test
    void equalContentForAnotherCorrelationKeyIsAnotherEvent() {
        assertThat(key("content", event("t", "A-1", null))).isEqualTo("t/done/content HASH orderId=A-1");
        assertThat(key("content", new ReadResult.UnknownEvent("e", ""))).isNull();
    }

    @Test
    void theIdOfASendCountsBeforeACloudEventsIdWithKafkasPrefix() {
        Map<String, String> both = Map.of("ce_source", "//bank", "ce_id", "1", MessageKeys.EVENT_ID, "7");

        assertThat(MessageKeys.dedupKey(event("", "A-1", 3), DeduplicationKey.parse("auto", false), both, () -> ""))
                .isEqualTo("done/flowable-event-id 7");
    }

    @Test
    void overlongDeduplicationKeysAreShortenedAndStayDistinct() {
        for (String end : new String[] {"a", "b", "\0", "\ud800"}) {
            String key = key("payload:orderId", event("", "x".repeat(100_000) + end, 3));
            assertThat(key).startsWith("done/xxx").hasSizeLessThanOrEqualTo(Keys.MAX_LENGTH);
            assertThat(key).isNotEqualTo(key("payload:orderId", event("", "x".repeat(100_000) + "c", 3)));
        }
    }
}

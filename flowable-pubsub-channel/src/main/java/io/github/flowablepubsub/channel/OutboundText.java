package io.github.flowablepubsub.channel;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.reading.FieldTypes;
import io.github.flowablepubsub.reading.FlowableJson;
import java.math.BigDecimal;
import java.sql.Time;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.TemporalAccessor;
import java.util.Base64;
import java.util.Calendar;
import java.util.Date;
import org.flowable.eventregistry.api.runtime.EventInstance;

/**
 * Turns the values of outbound events into text that other systems can parse: RFC 3339 for times, numbers without an
 * exponent, and Base64 for bytes.
 */
@Internal
public final class OutboundText {

    /**
     * The largest {@code BigDecimal} scale that is written without an exponent. Writing out a number such as
     * 1E+999999999 could fill the heap.
     */
    private static final int MAX_SCALE = 1000;

    private OutboundText() {}

    /** Formats a value for use in a message body, a Pub/Sub attribute or an ordering key. */
    public static String of(Object value) {
        if (value instanceof Double || value instanceof Float || value instanceof BigDecimal) {
            return plainDigits((Number) value);
        } else if (value instanceof java.sql.Date
                || value instanceof Time) { // toString() of these SQL types already gives an ISO date or time
            return value.toString();
        } else if (value instanceof byte[] bytes) {
            return Base64.getEncoder().encodeToString(bytes);
        } else if (value instanceof Date date) {
            return date.toInstant().toString();
        } else if (value instanceof Calendar calendar) {
            return calendar.toInstant().toString();
        } else if (value instanceof OffsetDateTime || value instanceof ZonedDateTime) { // toString omits zero seconds
            return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format((TemporalAccessor) value);
        } else if (value instanceof LocalDateTime time) {
            return DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(time);
        }
        return FlowableJson.unquoted(value).toString();
    }

    /** Formats {@code ce-time}. CloudEvents requires an offset there, so a local time gets the JVM's time zone. */
    private static String ofCloudEventTime(Object value) {
        return of(value instanceof LocalDateTime time ? time.atZone(ZoneId.systemDefault()) : value);
    }

    /**
     * Formats the value of a Pub/Sub attribute. If the event declares a header field with the attribute's name, the
     * value must fit that field's type.
     */
    public static String ofHeader(EventInstance event, String name, Object value, OutboundJson writer) {
        Object zoned = name.equals("ce-time") ? ofCloudEventTime(value) : value;
        return event.getHeaderInstances().stream()
                .filter(header -> header.getDefinitionName().equals(name))
                .findFirst()
                .map(header ->
                        new OutboundValues(event.getEventKey(), writer).text(header.getEventPayloadDefinition(), zoned))
                .orElseGet(() -> of(zoned));
    }

    private static String plainDigits(Number number) {
        String text = number.toString();
        if (number instanceof BigDecimal exact) {
            return Math.abs((long) exact.scale()) > MAX_SCALE ? text : exact.toPlainString();
        }
        // Keeps 5.0 as 5.0, which the receiving systems expect.
        return text.contains("E") ? FieldTypes.plainDigits(number) : text;
    }
}

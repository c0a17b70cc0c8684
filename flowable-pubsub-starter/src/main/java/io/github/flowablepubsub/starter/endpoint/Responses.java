package io.github.flowablepubsub.starter.endpoint;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.operations.Timeline;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.util.ReflectionUtils;

/**
 * Turns response records into maps, lists and text, for {@link OwnJson} to write. Null components are left out.
 */
@Internal
public final class Responses {
    static final int FORBIDDEN = 403;
    static final int CONFLICT = 409;

    /**
     * The names of the response fields that hold correlation keys as the database stores them, possibly with a hash.
     * The response gets a readable form of such keys in {@code keyTexts}.
     */
    private static final Set<String> KEYS = Set.of("correlationKey", "suggestions", "key", "keys", "correlationKeys");

    record Problem(String why) {}

    record Outage(String unavailable, String why, String cause) {}

    record Outcome(String result, @Nullable String why) {}

    private Responses() {}

    static WebEndpointResponse<Object> ok(Record body) {
        return new WebEndpointResponse<>(fields(body));
    }

    static WebEndpointResponse<Object> problem(int status, String why) {
        return new WebEndpointResponse<>(fields(new Problem(why)), status);
    }

    static WebEndpointResponse<Object> databaseUnavailable(String cause) {
        return new WebEndpointResponse<>(
                fields(new Outage("database", "The database is unavailable.", cause)),
                WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE);
    }

    static WebEndpointResponse<Object> done() {
        return ok(new Outcome("done", null));
    }

    static WebEndpointResponse<Object> busy(String why) {
        return new WebEndpointResponse<>(fields(new Outcome("busy", why)), CONFLICT);
    }

    static WebEndpointResponse<Object> refused(String why) {
        return new WebEndpointResponse<>(fields(new Outcome("refused", why)), CONFLICT);
    }

    public static Map<String, Object> fields(Record body) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (body instanceof Timeline.Entry) {
            fields.put("kind", body.getClass().getSimpleName().toUpperCase(Locale.ROOT));
        }
        Map<String, String> keyTexts = new LinkedHashMap<>();
        for (RecordComponent component : body.getClass().getRecordComponents()) {
            Method accessor = component.getAccessor();
            ReflectionUtils.makeAccessible(accessor);
            Object value = ReflectionUtils.invokeMethod(accessor, body);
            if (value != null) {
                fields.put(component.getName(), plain(value));
                if (KEYS.contains(component.getName())) {
                    addReadable(value, keyTexts);
                }
            }
        }
        if (!keyTexts.isEmpty()) {
            fields.put("keyTexts", keyTexts);
        }
        return fields;
    }

    /**
     * Adds a mapping from stored key to display text to {@code keyTexts}, for each correlation key in {@code value}
     * that is stored with a hash. The value may be one key, a collection or a map.
     */
    private static void addReadable(Object value, Map<String, String> keyTexts) {
        if (value instanceof Map<?, ?> keys) {
            addReadable(keys.values(), keyTexts);
        } else if (value instanceof Collection<?> keys) {
            keys.forEach(key -> addReadable(key, keyTexts));
        } else if (value instanceof String key) {
            String readable = Keys.readable(key);
            if (!readable.equals(key)) {
                keyTexts.put(key, readable);
            }
        }
    }

    private static Object plain(Object value) {
        if (value instanceof Record nested) {
            return fields(nested);
        } else if (value instanceof Collection<?> values) {
            return values.stream().map(Responses::plain).toList();
        } else if (value instanceof Map<?, ?> entries) {
            Map<Object, @Nullable Object> copy = new LinkedHashMap<>();
            entries.forEach((key, entry) -> copy.put(key, entry == null ? null : plain(entry)));
            return copy;
        } else if (value instanceof Number || value instanceof Boolean) {
            return value;
        }
        return value.toString();
    }
}

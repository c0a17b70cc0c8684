package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.flowable.engine.impl.util.CommandContextUtil;

/** Recovers correlation values from a correlation key, which is a single value or has the form {@code a=1,b=2}. */
@Internal
public final class KeyParts {

    private KeyParts() {}

    /** Returns the values of a key by their names. A single value that contains "=" looks like one part. */
    static Map<String, String> of(String key) {
        Map<String, String> parts = new LinkedHashMap<>();
        for (String part : key.split(",", -1)) {
            String[] pair = part.split("=", 2);
            if (pair.length == 2) {
                parts.put(pair[0], pair[1]);
            }
        }
        return parts;
    }

    /**
     * Returns the hashes under which an event subscription may store a key: one for each parameter name, with the key as
     * that parameter's value, and one for the key's parts.
     */
    public static List<String> hashes(String key, Collection<String> parameters) {
        List<Map<String, Object>> readings = new ArrayList<>();
        parameters.forEach(name -> readings.add(Map.of(name, key)));
        Map<String, String> parts = of(key);
        if (!parts.isEmpty()) {
            readings.add(Map.copyOf(parts));
        }
        return readings.stream()
                .map(CommandContextUtil.getEventRegistry()::generateKey)
                .toList();
    }
}

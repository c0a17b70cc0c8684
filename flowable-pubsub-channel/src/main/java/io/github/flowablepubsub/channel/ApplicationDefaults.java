package io.github.flowablepubsub.channel;

import com.google.common.collect.Maps;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** @deprecated pass the map to {@code PubSubSettings.setChannelDefaults} */
@Deprecated
public final class ApplicationDefaults {

    public static final ApplicationDefaults NONE = new ApplicationDefaults(Map.of());

    private final Map<String, ?> values;

    private ApplicationDefaults(Map<String, ?> values) {
        this.values = values;
    }

    /** Takes values by path, such as {@code policy.buffer.timeToLive}. They are validated when the configurator is created. */
    public static ApplicationDefaults of(Map<String, ? extends @Nullable Object> properties) {
        return new ApplicationDefaults(Map.copyOf(Maps.filterValues(properties, Objects::nonNull)));
    }

    public Map<String, ?> toMap() {
        return values;
    }
}

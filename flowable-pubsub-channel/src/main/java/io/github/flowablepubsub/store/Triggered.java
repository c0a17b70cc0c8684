package io.github.flowablepubsub.store;

import com.google.gson.Gson;
import io.github.flowablepubsub.Internal;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The receivers that a message triggered or started. They are stored in the message's row when the row is marked
 * {@code DONE}.
 *
 * @param fieldHashes the hashes of the values that a plain BPMN message has set, separated by blanks; null for any other
 *     message
 */
@Internal
public record Triggered(List<Receiver> receivers, @Nullable String fieldHashes) {

    public static final Triggered NONE = new Triggered(List.of());

    /** The maximum number of receivers that are recorded for a message, because a broadcast can have any number. */
    private static final int MAX_RECEIVERS = 20;

    private static final Gson GSON = new Gson();

    /**
     * An instance that got the message.
     *
     * @param definition the id of its process or case definition; null in the rows of earlier releases
     * @param root its topmost caller, or itself; always itself in the rows of earlier releases
     */
    public record Receiver(
            String instance,
            @Nullable String activity,
            @Nullable String definition,
            String root,
            @Nullable String rootDefinition) {

        public static Receiver withoutCaller(String instance, @Nullable String activity, @Nullable String definition) {
            return new Receiver(instance, activity, definition, instance, definition);
        }

        private static Receiver parse(String[] values) {
            return values.length > 3
                    ? new Receiver(values[0], values[1], values[2], values[3], values[4])
                    : withoutCaller(values[0], values[1], values.length > 2 ? values[2] : null);
        }

        private List<@Nullable String> values() {
            return root.equals(instance)
                    ? Arrays.asList(instance, activity, definition)
                    : Arrays.asList(instance, activity, definition, root, rootDefinition);
        }
    }

    public Triggered {
        receivers = receivers.stream().limit(MAX_RECEIVERS).toList();
    }

    public Triggered(List<Receiver> receivers) {
        this(receivers, null);
    }

    public static Triggered parse(@Nullable String json) {
        if (json == null) {
            return NONE;
        }
        return new Triggered(Stream.of(GSON.fromJson(json, String[][].class))
                .map(Receiver::parse)
                .toList());
    }

    /**
     * Returns the JSON for the column {@code TRIGGERED_}: an array of each receiver's components, without the root if
     * it has no caller. Earlier releases read the first two. Returns null if there are no receivers.
     */
    public @Nullable String json() {
        if (receivers.isEmpty()) {
            return null;
        }
        return GSON.toJson(receivers.stream().map(Receiver::values).toList());
    }

    /**
     * Returns the first receiver's instance id, for the indexed column {@code INSTANCE_ID_}; null if there are no
     * receivers.
     */
    public @Nullable String firstInstance() {
        return receivers.isEmpty() ? null : receivers.get(0).instance();
    }
}

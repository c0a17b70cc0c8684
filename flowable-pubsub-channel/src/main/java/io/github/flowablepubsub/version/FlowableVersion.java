package io.github.flowablepubsub.version;

import io.github.flowablepubsub.Internal;
import java.util.Arrays;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.flowable.common.engine.api.FlowableException;
import org.flowable.common.engine.impl.FlowableVersions;

/** Reports which Flowable version is on the class path, and which features that version has. */
@Internal
public final class FlowableVersion {

    // Do not use CURRENT_VERSION: the compiler would inline that constant.
    private static final int[] FOUND = Pattern.compile("\\d+")
            .matcher(FlowableVersions.FLOWABLE_VERSIONS
                    .get(FlowableVersions.FLOWABLE_VERSIONS.size() - 1)
                    .getMainVersion())
            .results()
            .map(MatchResult::group)
            .mapToInt(Integer::parseInt)
            .limit(3)
            .toArray();

    private FlowableVersion() {}

    /** Returns the version, such as {@code 7.0.1}. */
    public static String name() {
        return FOUND[0] + "." + FOUND[1] + "." + FOUND[2];
    }

    /**
     * Rejects an unsupported Flowable version with an error that names the fix, before a linkage error can occur.
     *
     * @throws FlowableException if Flowable is older than 6.8.0
     */
    public static void requireSupported() {
        if (!isAtLeast(6, 8, 0)) {
            throw new FlowableException("The Pub/Sub channel needs Flowable 6.8.0 or later, but found " + name()
                    + ". Upgrade Flowable, or remove flowable-pubsub-channel from the class path.");
        }
    }

    /** Returns whether Flowable has {@code InboundEventFilter}, the type of a channel's filter bean. */
    public static boolean hasEventFilters() {
        return isAtLeast(7, 0, 1);
    }

    /** Returns whether the engine's JSON trees are those of Jackson 3, and not of Jackson 2. */
    public static boolean usesJackson3() {
        return isAtLeast(8, 0, 0);
    }

    /**
     * Returns whether Flowable has {@code JsonPayloadValueTransformer}, and whether Flowable's payload extractors
     * receive the arguments that such a transformer needs.
     */
    public static boolean hasPayloadTransformers() {
        return isAtLeast(8, 0, 0);
    }

    /**
     * Returns whether Flowable locks the instance for an exclusive job that does not know its own lock. Flowable 6.8.0 and
     * 7.0.0 copy the job's empty lock, and so lock nothing.
     */
    public static boolean locksInstanceForJobWithoutLock() {
        return isAtLeast(7, 0, 1) || (isAtLeast(6, 8, 1) && !isAtLeast(7, 0, 0));
    }

    static boolean hasAdditionalSchemaManagers() {
        return isAtLeast(7, 1, 0);
    }

    static boolean hasJobObservations() {
        return isAtLeast(7, 2, 0);
    }

    private static boolean isAtLeast(int... version) {
        return Arrays.compare(FOUND, version) >= 0;
    }
}

package io.github.flowablepubsub.support.version;

import io.github.flowablepubsub.Internal;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.flowable.common.engine.api.FlowableException;
import org.flowable.common.engine.impl.FlowableVersions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports which Flowable version is on the class path, and which features that version has. */
@Internal
public final class FlowableVersion {

    private static final Logger log = LoggerFactory.getLogger(FlowableVersion.class);

    private static final int NEWEST_TESTED_MAJOR = 8;
    private static final int NEWEST_TESTED_MINOR = 0;

    /** Each of an application's engines checks the version, and one warning is enough. */
    private static final AtomicBoolean WARNED = new AtomicBoolean();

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
     * Rejects an unsupported Flowable version with an error that names the fix, before a linkage error can occur. A
     * major or minor version that is newer than the tested ones is accepted, with one warning.
     *
     * @throws FlowableException if Flowable is older than 6.8.0
     */
    public static void requireSupported() {
        if (!isAtLeast(6, 8, 0)) {
            throw new FlowableException("The Pub/Sub channel needs Flowable 6.8.0 or later, but found " + name()
                    + ". Upgrade Flowable, or remove flowable-pubsub-channel from the class path.");
        }
        if (isAtLeast(NEWEST_TESTED_MAJOR, NEWEST_TESTED_MINOR + 1) && !WARNED.getAndSet(true)) {
            log.warn(
                    "The Pub/Sub channel is tested up to Flowable {}.{}, but found {}. It relies on Flowable's internals,"
                            + " which may have changed. Use a release of the channel that supports this version, or test"
                            + " your message flows before production. See docs/versions.md",
                    NEWEST_TESTED_MAJOR,
                    NEWEST_TESTED_MINOR,
                    name());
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

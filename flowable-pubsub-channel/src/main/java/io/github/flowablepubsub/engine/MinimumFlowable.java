package io.github.flowablepubsub.engine;

import java.util.regex.Pattern;
import org.flowable.common.engine.api.FlowableException;
import org.flowable.common.engine.impl.FlowableVersions;

/** Turns the linkage error of an old Flowable into a message that names the fix. */
final class MinimumFlowable {

    private static final Pattern TOO_OLD = Pattern.compile("([56]|7\\.0)\\..*");

    private MinimumFlowable() {}

    static void check() {
        // Do not use CURRENT_VERSION: the compiler would inline that constant.
        var versions = FlowableVersions.FLOWABLE_VERSIONS;
        String version = versions.get(versions.size() - 1).getMainVersion();
        if (TOO_OLD.matcher(version).matches()) {
            throw new FlowableException("The Pub/Sub channel needs Flowable 7.1.0 or later, but found " + version
                    + ". Upgrade Flowable, or remove flowable-pubsub-channel from the class path.");
        }
    }
}

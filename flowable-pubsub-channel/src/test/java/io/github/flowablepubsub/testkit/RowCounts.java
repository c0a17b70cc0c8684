package io.github.flowablepubsub.testkit;

import java.util.Map;
import java.util.TreeMap;

/** Prepares Flowable's row counts per table for a comparison. */
final class RowCounts {

    private RowCounts() {}

    /** Leaves out the tables in which a running node reports on itself, whatever a test does. */
    static Map<String, Long> ofData(Map<String, Long> all) {
        Map<String, Long> counts = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        counts.putAll(all);
        counts.remove("ACT_GE_PROPERTY");
        counts.remove("FLW_PUBSUB_WATERMARK");
        counts.remove("FLW_PUBSUB_RESOURCE");
        return counts;
    }
}

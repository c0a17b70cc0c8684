package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import java.util.List;
import java.util.Set;

/** Finds instances by a key for which Flowable has no index. An ordinary message never needs these statements. */
@Internal
public interface KeyHolderMapper {

    /** Returns the ids of the cases with this business key, among the 10,000 that have ended last. */
    List<String> endedCases(String businessKey, int limit);

    /** Returns the ids of the running instances that have all these values in variables. Scans the variables. */
    List<String> withValues(Set<String> values, int limit);
}

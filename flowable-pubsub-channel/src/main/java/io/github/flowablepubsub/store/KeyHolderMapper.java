package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import java.util.List;
import java.util.Set;
import org.apache.ibatis.annotations.Param;
import org.jspecify.annotations.Nullable;

/** Finds instances by a key for which Flowable has no index. An ordinary message never needs these statements. */
@Internal
public interface KeyHolderMapper {

    /** Returns the ids of the cases with this business key, among the 10,000 that have ended last. */
    List<String> endedCases(String businessKey, int limit);

    /** Returns the ids of the running instances that have all these values in variables. Scans the variables. */
    List<String> withValues(Set<String> values, int limit);

    /** Counts the variables of all running instances, up to the limit. */
    int countVariables(@Param("limit") int limit);

    /** Returns the id of a running instance of any version of a process; null if none runs. */
    @Nullable
    String anyInstanceOf(@Param("process") String process);
}

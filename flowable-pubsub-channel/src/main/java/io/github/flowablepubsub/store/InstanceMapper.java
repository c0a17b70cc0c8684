package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxMessage;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Read-only statements that relate messages to instances. The parameter {@code cases} says whether the CMMN tables
 * exist.
 */
@Internal
public interface InstanceMapper {

    /**
     * All subscriptions of one event at one activity of one definition.
     *
     * @param id identifies the group in other statements
     */
    record WaitGroup(
            String id,
            String eventType,
            @Nullable String messageName,
            @Nullable String processDefinition,
            @Nullable String activity,
            String tenantId,
            Long subscriptions,
            Instant oldest) {}

    /** Selects the subscriptions of some groups that were created up to a point in time. */
    record Cutoff(List<String> groups, Instant createdBy) {}

    /**
     * Counts waiting subscriptions by event, definition, activity and tenant. A null argument does not restrict the
     * result.
     */
    List<WaitGroup> waitGroups(@Nullable List<Cutoff> cutoffs, @Nullable Collection<String> instances);

    record WaitRow(
            String id,
            String group,
            String instance,
            String definition,
            @Nullable String activity,
            @Nullable String businessKey,
            Instant since) {}

    List<WaitRow> waits(
            List<Cutoff> cutoffs, @Nullable Collection<String> instances, boolean cases, boolean newest, int limit);

    /** Asynchronous jobs of one activity in one state. */
    record JobGroup(String id, String state, String definition, String activity, Long jobs) {}

    List<JobGroup> jobGroups(@Nullable Collection<String> instances, @Nullable String job);

    record JobRow(
            String id,
            String group,
            String instance,
            String execution,
            @Nullable String businessKey,
            String tenantId,
            @Nullable Instant since,
            @Nullable Instant due,
            @Nullable String error) {}

    /** Returns the jobs of these groups: dead-lettered ones first, then failing, then pending. */
    List<JobRow> jobs(
            Collection<String> groups, @Nullable Collection<String> instances, @Nullable String job, int limit);

    record InstanceRow(
            String id,
            String definition,
            @Nullable String businessKey,
            @Nullable Instant started,
            @Nullable Instant ended) {}

    /** Tables that hold instances, with their definition and end columns. */
    enum InstanceTable {
        ACT_RU_EXECUTION("PROC_DEF_ID_", "null"),
        ACT_HI_PROCINST("PROC_DEF_ID_", "END_TIME_"),
        ACT_CMMN_RU_CASE_INST("CASE_DEF_ID_", "null"),
        ACT_CMMN_HI_CASE_INST("CASE_DEF_ID_", "END_TIME_");

        public final String definition;
        public final String end;

        InstanceTable(String definition, String end) {
            this.definition = definition;
            this.end = end;
        }
    }

    List<InstanceRow> instances(InstanceTable table, boolean byBusinessKey, Collection<String> values, int limit);

    List<String> subscribers(Collection<String> configurations, int limit);

    /**
     * Finds the instances in which one of these variables has this text. Scans the runtime variables, because the
     * engine has no index on their values.
     */
    List<String> withVariable(Collection<String> names, String value, int limit);

    List<String> variableValues(Collection<String> instances, Collection<String> names);

    /** Correlation keys and business keys that match a prefix pattern. */
    List<String> keysFrom(String prefix, String pattern, int limit);

    /** Indexed columns of the inbox. */
    enum InboxColumn {
        CORRELATION_KEY_,
        INSTANCE_ID_
    }

    /** Returns the messages that have one of these values in the given column, newest first. */
    List<InboxMessage> messagesBy(InboxColumn by, Collection<String> values, int limit);

    List<InboxMessage> messagesWithId(Collection<ChannelId> channels, String messageId);

    record TriggeredRow(Long id, String json) {}

    List<TriggeredRow> triggered(Collection<Long> ids);
}

package io.github.flowablepubsub.operations.instances;

import com.google.common.collect.Lists;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.operations.LateJobs;
import io.github.flowablepubsub.operations.instances.PendingJobQuery.Found;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.ProgressMapper.DefinitionRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Groups the late ones of the pending jobs by process and activity, within a transaction. */
@Internal
public final class LateJobGroups {

    private final InstanceKeys instanceKeys;
    private final List<Found> late;
    private final Map<String, DefinitionRow> definitions;

    /** An activity of all versions of a process or case. */
    private record Step(boolean isCase, String key, String tenant, @Nullable String activity) {}

    public LateJobGroups(InboxSession session, ChannelRegistry channels, List<Found> pending) {
        this.instanceKeys = new InstanceKeys(session.instances(), channels);
        this.late = pending.stream().filter(each -> each.job().late()).toList();
        this.definitions = Definitions.rows(session, Set.copyOf(Lists.transform(late, Found::definition)));
    }

    public LateJobs largest(int limit) {
        Map<Step, List<Found>> groups = new LinkedHashMap<>();
        for (Found found : late) {
            DefinitionRow definition = definitions.get(found.definition());
            if (definition == null) {
                continue; // the definition and its jobs were deleted meanwhile
            }
            Step step = new Step(
                    definition.isCase(),
                    definition.key(),
                    definition.tenant(),
                    found.job().activity());
            groups.computeIfAbsent(step, unused -> new ArrayList<>()).add(found);
        }
        return new LateJobs(
                groups.values().stream()
                        .sorted(Comparator.comparingInt(members -> -members.size()))
                        .limit(limit)
                        .map(this::describe)
                        .toList(),
                groups.size(),
                late.size() < LateJobs.MAX_COUNTED);
    }

    private LateJobs.Group describe(List<Found> members) {
        DefinitionRow definition =
                Objects.requireNonNull(definitions.get(members.get(0).definition()));
        List<Found> listed = members.stream().limit(LateJobs.MAX_LISTED).toList();
        return new LateJobs.Group(
                definition.name(),
                definition.tenant(),
                members.size(),
                listed.stream().map(Found::job).toList(),
                instanceKeys.displayed(listed, found -> found.job().instance(), found -> found.row()
                        .businessKey()));
    }
}

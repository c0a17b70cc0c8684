package io.github.flowablepubsub.operations.instances;

import com.google.common.collect.Lists;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.operations.SuspendedInstances;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.ProgressMapper.SuspendedGroup;
import io.github.flowablepubsub.store.ProgressMapper.SuspendedRow;
import java.util.List;
import java.util.Map;

/** Finds the suspended instances of the processes that use a Pub/Sub channel, within a transaction. */
@Internal
public final class SuspendedQuery {

    private SuspendedQuery() {}

    public static SuspendedInstances find(InboxSession session, ChannelRegistry channels, int limit) {
        PubSubProcesses processes = new PubSubProcesses(channels, new SendQuery(session));
        List<SuspendedGroup> groups = session.progress().suspendedGroups(Definitions.hasCases()).stream()
                .filter(group -> processes.include(group.definition(), group.root()))
                .toList();
        if (groups.isEmpty()) {
            return new SuspendedInstances(0, List.of());
        }
        List<SuspendedRow> rows = session.progress()
                .suspended(Lists.transform(groups, SuspendedGroup::id), Definitions.hasCases(), limit);
        Map<String, String> names = Definitions.names(session, Lists.transform(rows, SuspendedRow::definition));
        Map<String, String> keys = new InstanceKeys(session.instances(), channels)
                .displayed(rows, SuspendedRow::id, SuspendedRow::businessKey);
        return new SuspendedInstances(
                groups.stream().mapToLong(SuspendedGroup::instances).sum(),
                rows.stream()
                        .map(row -> new SuspendedInstances.Instance(
                                row.id(), names.getOrDefault(row.definition(), row.definition()), keys.get(row.id())))
                        .toList());
    }
}

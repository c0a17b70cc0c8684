package io.github.flowablepubsub.operations.timeline;

import com.google.common.base.Strings;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.operations.InstanceVariables;
import io.github.flowablepubsub.operations.LoopItem;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.operations.instances.VariableText;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceMapper.InstanceRow;
import io.github.flowablepubsub.store.InstanceMapper.InstanceTable;
import io.github.flowablepubsub.store.VariableMapper.VariableRow;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.flowable.common.engine.impl.HasVariableTypes;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.variable.api.types.VariableTypes;

/** Lists the variables of one process or case instance, within a transaction. */
@Internal
public final class VariableQuery {

    private VariableQuery() {}

    /** Returns no variables for an unknown instance. */
    public static InstanceVariables find(InboxSession session, ChannelRegistry channels, String id) {
        for (InstanceTable table : TimelineSearch.instanceTables()) {
            List<InstanceRow> found = session.instances().instances(table, false, List.of(id), 1);
            if (!found.isEmpty()) {
                return list(session, channels, table, found.get(0));
            }
        }
        return new InstanceVariables(List.of(), false);
    }

    private static InstanceVariables list(
            InboxSession session, ChannelRegistry channels, InstanceTable table, InstanceRow instance) {
        boolean isCase = table == InstanceTable.ACT_CMMN_RU_CASE_INST || table == InstanceTable.ACT_CMMN_HI_CASE_INST;
        boolean history = table == InstanceTable.ACT_HI_PROCINST || table == InstanceTable.ACT_CMMN_HI_CASE_INST;
        int limit = InstanceVariables.MAX_LISTED;
        List<VariableRow> rows = isCase
                ? session.variables().ofCase(instance.id(), history, limit + 1)
                : session.variables().ofProcess(instance.id(), history, limit + 1);
        VariableTypes types = variableTypes(isCase);
        Definitions definitions = new Definitions();
        List<String> executions = rows.stream()
                .filter(VariableRow::local)
                .flatMap(row -> Stream.ofNullable(row.execution()))
                .toList();
        Map<String, LoopItem> items = executions.isEmpty()
                ? Map.of()
                : items(session, channels, definitions, instance).of(executions);
        List<InstanceVariables.Variable> variables = rows.stream()
                .limit(limit)
                .map(row -> new InstanceVariables.Variable(
                        row.name(),
                        row.type(),
                        VariableText.of(row, types),
                        row.local(),
                        row.activity(),
                        isCase
                                ? Strings.emptyToNull(row.planItemName())
                                : definitions.activityName(instance.definition(), row.activity()),
                        row.local() && row.execution() != null ? items.get(row.execution()) : null))
                .toList();
        return new InstanceVariables(variables, rows.size() > limit);
    }

    private static LoopItems items(
            InboxSession session, ChannelRegistry channels, Definitions definitions, InstanceRow instance) {
        return new LoopItems(session, List.of(new ActivityHistory(session, definitions, instance)), () -> {
            Timeline order = new TimelineSearch(session, channels).byText(instance.id());
            return LoopItems.keysOf(order.entries(), order.waiting(), order.instances());
        });
    }

    private static VariableTypes variableTypes(boolean isCase) {
        ProcessEngineConfigurationImpl processes = CommandContextUtil.getProcessEngineConfiguration();
        return isCase && Definitions.cmmnEngine(processes) instanceof HasVariableTypes engine
                ? engine.getVariableTypes()
                : processes.getVariableTypes();
    }
}

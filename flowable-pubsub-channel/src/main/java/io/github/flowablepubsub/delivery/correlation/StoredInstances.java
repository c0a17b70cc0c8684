package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceMapper.InstanceRow;
import io.github.flowablepubsub.store.InstanceMapper.InstanceTable;
import io.github.flowablepubsub.support.Texts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;

/** Reads process and case instances from Flowable's tables, a bounded number with each query. */
record StoredInstances(InboxSession session, ProcessEngineConfigurationImpl engine) {

    static final int LIMIT = 100;

    /** No index covers the values of variables, so a larger table is not searched. */
    static final int MAX_VARIABLES = 50_000;

    List<InstanceRow> running(Collection<String> ids) {
        return read(runtimeTables(), /* byBusinessKey= */ false, ids);
    }

    /** Returns those instances that the history has, whether or not they have ended. */
    List<InstanceRow> historic(Collection<String> ids) {
        List<InstanceTable> tables = new ArrayList<>(processHistory());
        if (Definitions.hasCases()) {
            tables.add(InstanceTable.ACT_CMMN_HI_CASE_INST);
        }
        return read(tables, /* byBusinessKey= */ false, ids);
    }

    /** Scans the running cases. */
    List<InstanceRow> runningWithBusinessKey(String key) {
        return exactly(key, read(runtimeTables(), /* byBusinessKey= */ true, List.of(comparable(key))));
    }

    /** Returns the processes in the history, and the cases that have ended recently. */
    List<InstanceRow> historicWithBusinessKey(String key) {
        List<InstanceRow> found = read(processHistory(), /* byBusinessKey= */ true, List.of(comparable(key)));
        if (Definitions.hasCases()) {
            found.addAll(historic(session.keyHolders().endedCases(comparable(key), LIMIT)));
        }
        return exactly(key, found);
    }

    boolean hasFewVariables() {
        return session.keyHolders().countVariables(MAX_VARIABLES + 1) <= MAX_VARIABLES;
    }

    /** Scans the variables of all running instances, so ask {@link #hasFewVariables} first. */
    List<InstanceRow> runningWithValues(Collection<String> values) {
        Set<String> texts = values.stream().map(this::comparable).collect(Collectors.toSet());
        return running(session.keyHolders().withValues(texts, LIMIT));
    }

    private static List<InstanceTable> runtimeTables() {
        return Definitions.hasCases()
                ? List.of(InstanceTable.ACT_RU_EXECUTION, InstanceTable.ACT_CMMN_RU_CASE_INST)
                : List.of(InstanceTable.ACT_RU_EXECUTION);
    }

    private List<InstanceTable> processHistory() {
        return engine.isDbHistoryUsed() ? List.of(InstanceTable.ACT_HI_PROCINST) : List.of();
    }

    private List<InstanceRow> read(List<InstanceTable> tables, boolean byBusinessKey, Collection<String> values) {
        List<InstanceRow> rows = new ArrayList<>();
        if (!values.isEmpty()) {
            tables.forEach(table -> rows.addAll(session.instances().instances(table, byBusinessKey, values, LIMIT)));
        }
        return rows;
    }

    /** The table's collation may ignore case. */
    private static List<InstanceRow> exactly(String businessKey, List<InstanceRow> rows) {
        return rows.stream()
                .filter(row -> businessKey.equals(row.businessKey()))
                .toList();
    }

    /** MySQL refuses to compare Flowable's three-byte columns with four-byte characters. */
    private String comparable(String text) {
        return engine.getDatabaseType().equals("mysql") ? Texts.inBasicPlane(text) : text;
    }
}

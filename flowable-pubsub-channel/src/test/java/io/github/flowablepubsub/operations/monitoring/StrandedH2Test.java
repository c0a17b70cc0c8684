package io.github.flowablepubsub.operations.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.ManyRows;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.QueryLimits;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.Map;
import java.util.Objects;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.eventregistry.impl.util.CommandContextUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
@Tag("slow")
class StrandedH2Test extends StrandedContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.H2;
    }

    @Test
    void theCountAndTheWarningAreLimited() {
        int limit = QueryLimits.of("operations.instances.StrandedQuery.MAX_SCOPES");
        String instance = startWithoutToken(Models.catchEvent("wait"));
        new ManyRows(lab.database).copy("ACT_RU_EXECUTION", "1 = 1", limit, "PROC_INST_ID_ = ID_ || '-' || X");
        try {
            assertThat(counted()).isEqualTo(limit);
            assertThat(Objects.requireNonNull(lab.node.pubsub.instanceStatus().tokenCheck())
                            .instances())
                    .hasSize(20);
            assertThat(warnings()).isNotEmpty().allMatch(line -> line.length() < 2000);
        } finally {
            lab.database.update("delete from ACT_RU_EXECUTION where ID_ != '" + instance + "'");
        }
    }

    @Test
    void manyNewerStallsOfAProcessThatUsesNoChannelHideNoOrder() {
        int limit = QueryLimits.of("operations.instances.StrandedQuery.MAX_SCOPES");
        startWithoutToken(Models.catchEvent("wait"));
        String unrelated = startWithoutToken("<receiveTask id=\"wait\"/>");
        new ManyRows(lab.database)
                .copy("ACT_RU_EXECUTION", "ID_ = '" + unrelated + "'", limit, "PROC_INST_ID_ = ID_ || '-' || X");
        try {
            assertThat(counted()).isEqualTo(1);
        } finally {
            lab.database.update("delete from ACT_RU_EXECUTION where ID_ like '" + unrelated + "-%'");
        }
    }

    @Test
    void anUnreadableEventHidesNoStall() {
        lab.node.deployEvents(Map.of("unreadable.event", Models.event("unreadable")));
        String setEvent = "update FLW_EVENT_RESOURCE set RESOURCE_BYTES_ = %s where NAME_ = 'unreadable.event'";
        lab.database.update(setEvent.formatted("X'21' || RESOURCE_BYTES_"));
        lab.node
                .engine
                .getManagementService()
                .executeCommand(command -> CommandContextUtil.getEventRegistryConfiguration(command))
                .getEventDefinitionCache()
                .clear();
        try {
            String instance = startWithoutToken(Models.catchEvent("wait"));

            assertThat(counted()).isEqualTo(1);
            assertThat(warnings()).singleElement().asString().contains(instance);
        } finally {
            lab.database.update(setEvent.formatted("substring(cast(RESOURCE_BYTES_ as varbinary) from 2)"));
        }
    }

    @Test
    void anUnreadableModelOfAnotherProcessHidesNoStall() {
        startWithoutToken(Models.catchEvent("wait"));
        lab.node.deployProcess(Models.chain("unreadable", subProcess("", inner(Models.userTask("check")))));
        lab.startOrder("unreadable", "4711");
        String setModel =
                "update ACT_GE_BYTEARRAY set BYTES_ = %s where DEPLOYMENT_ID_ = (select DEPLOYMENT_ID_ from ACT_RE_PROCDEF where KEY_ = 'unreadable')";
        lab.database.update(setModel.formatted("X'21' || BYTES_"));
        ((ProcessEngineConfigurationImpl) lab.node.engine.getProcessEngineConfiguration())
                .getProcessDefinitionCache()
                .clear();
        try {
            assertThat(counted()).isEqualTo(1);
        } finally {
            lab.database.update(setModel.formatted("substring(cast(BYTES_ as varbinary) from 2)"));
        }
    }
}

package io.github.flowablepubsub.instances;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.ManyRows;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.QueryLimits;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.Objects;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class WithoutTokenH2Test extends WithoutTokenContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.H2;
    }

    @Test
    void theCountAndTheWarningAreLimited() {
        int limit = QueryLimits.of("instances.EmptyScopeQuery.MAX_SCOPES");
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

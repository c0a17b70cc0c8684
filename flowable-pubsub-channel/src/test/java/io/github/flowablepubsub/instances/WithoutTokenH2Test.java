package io.github.flowablepubsub.instances;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.ManyRows;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.QueryLimits;
import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Test;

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
            assertThat(warnings()).isNotEmpty().allMatch(line -> line.length() < 2000);
        } finally {
            lab.database.update("delete from ACT_RU_EXECUTION where ID_ != '" + instance + "'");
        }
    }
}

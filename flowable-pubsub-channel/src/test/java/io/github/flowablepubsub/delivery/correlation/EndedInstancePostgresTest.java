package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.Map;
import org.flowable.common.engine.impl.history.HistoryLevel;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("extended")
class EndedInstancePostgresTest extends EndedInstanceContract {

    EndedInstancePostgresTest() {
        super(TestDatabase.POSTGRES, HistoryLevel.AUDIT);
    }

    /** A search of the variables would park each of these messages. */
    @ParameterizedTest
    @CsvSource({"variable, " + STAYS, "business key, " + PARKED, "start message, " + PARKED})
    void withManyVariablesOnlyAKeyThatInstancesShowFromTheirStartIsJudgedAtTheAlert(String source, String outcome) {
        if (source.equals("start message")) {
            deploySignUp(Models.event("signedUp" + name), "paid");
            publish("signedUp" + name, "DONE");
        } else {
            deployPlan("{}");
            runtime.startProcessInstanceByKey(name, source.equals("variable") ? null : name, Map.of("auftragId", name));
        }
        publish("paid", "DONE");
        lab.inbox.sql("insert into ACT_RU_VARIABLE (ID_, TYPE_, NAME_) select 'filler' || n, 'null', 'filler'"
                + " from generate_series(0, " + StoredInstances.MAX_VARIABLES + ") n");
        try {
            assertThat(afterAlert(publish("paid", "WAITING"))).isEqualTo(outcome);
        } finally {
            lab.inbox.sql("delete from ACT_RU_VARIABLE where NAME_ = 'filler'");
        }
    }
}

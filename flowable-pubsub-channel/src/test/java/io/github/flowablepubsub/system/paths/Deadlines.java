package io.github.flowablepubsub.system.paths;

import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.testdb.Database;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.flowable.common.engine.impl.cfg.TransactionContext;
import org.flowable.common.engine.impl.cfg.TransactionState;
import org.flowable.common.engine.impl.context.Context;

/**
 * The bean that gives the timers their dates. A deadline has the same place among the publish times in each run, however
 * slow the machine is: it lies in the far future until the test lets it pass.
 */
public final class Deadlines {

    static final int COUNT = 2;

    private static final Instant FAR = Instant.parse("2200-01-01T00:00:00Z");

    private final Map<Integer, Instant> passed = new ConcurrentHashMap<>();

    /** The open transactions that have created a timer. */
    private final Set<TransactionContext> creating = ConcurrentHashMap.newKeySet();

    /** Is called by the models. */
    public Date dateOf(int deadline) {
        TransactionContext transaction = Context.getTransactionContext();
        creating.add(transaction);
        transaction.addTransactionListener(TransactionState.COMMITTED, command -> creating.remove(transaction));
        transaction.addTransactionListener(TransactionState.ROLLED_BACK, command -> creating.remove(transaction));
        return Date.from(passed.getOrDefault(deadline, placeholder(deadline)));
    }

    static Instant placeholder(int deadline) {
        return FAR.plus(Duration.ofDays(deadline));
    }

    /** Makes now the date of a deadline's present and future timers. */
    void pass(int deadline, Database database) {
        Instant now = Instant.ofEpochMilli(System.currentTimeMillis());
        passed.put(deadline, now);
        Set<TransactionContext> earlier = Set.copyOf(creating);
        Lab.eventually("the new timers are stored", () -> earlier.stream().noneMatch(creating::contains));
        // By SQL, because a new revision would roll back a running delivery.
        database.run("update ACT_RU_TIMER_JOB set DUEDATE_ = ? where DUEDATE_ = ?", update -> {
            update.setTimestamp(1, Timestamp.from(now));
            update.setTimestamp(2, Timestamp.from(placeholder(deadline)));
            return update.executeUpdate();
        });
    }

    void clear() {
        passed.clear();
    }
}

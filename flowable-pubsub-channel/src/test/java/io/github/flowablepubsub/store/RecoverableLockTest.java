package io.github.flowablepubsub.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.OtherNode;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.lang.reflect.InvocationTargetException;
import java.sql.Connection;
import java.sql.Savepoint;
import java.util.List;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class RecoverableLockTest {

    @Test
    void theTransactionCommitsAlthoughTheDriverReleasesTheSavepoint() {
        try (Lab lab = Lab.start(TestDatabase.POSTGRES)) {
            OtherNode.holdLock(lab.node.engine, "busy", () -> {
                List<Boolean> locked = lab.node.engine.getManagementService().executeCommand(command -> {
                    InstanceLockMapper locks = releasingSavepoints(command.getSession(DbSqlSession.class));
                    return List.of(RecoverableLock.tryLock(locks, "free"), RecoverableLock.tryLock(locks, "busy"));
                });

                assertThat(locked).containsExactly(true, false);
                assertThat(lab.database.strings(
                                "select ORDER_KEY_ from FLW_PUBSUB_LANE where CHANNEL_KEY_ = '#instance'"))
                        .containsExactly("free");
            });
        }
    }

    /**
     * Behaves like PostgreSQL's driver 42.7.8 with {@code autosave=always} and {@code cleanupSavepoints}. The tests' own
     * driver leaves savepoint statements alone.
     */
    private static InstanceLockMapper releasingSavepoints(DbSqlSession session) {
        Connection connection = session.getSqlSession().getConnection();
        return Reflection.newProxy(InstanceLockMapper.class, (proxy, method, arguments) -> {
            Savepoint autosave = connection.setSavepoint();
            try {
                return method.invoke(session.getCustomMapper(InstanceLockMapper.class), arguments);
            } catch (InvocationTargetException e) {
                connection.rollback(autosave);
                throw e.getCause();
            } finally {
                connection.releaseSavepoint(autosave);
            }
        });
    }
}

package io.github.flowablepubsub.sqlfaults;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.reflect.Reflection;
import io.github.flowablepubsub.delivery.correlation.Correlator;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import javax.sql.DataSource;

/**
 * A data source that records its statements and commits, and fails a chosen one. As on PostgreSQL, a failure aborts its
 * transaction. A lost connection also fails the rollback.
 */
final class FailingDatabase {

    /** The method that triggers the receivers. It is looked up, so that moving it fails the test with its cause. */
    private static final Method DELIVER = findDeliver();

    private static final Duration A_WHILE = Duration.ofMillis(1200);

    /**
     * The name prefix of the calls that stand for a commit's response. Failing such a call simulates a commit that
     * succeeded without the driver learning of it.
     */
    static final String ANSWER = "answer to the ";

    /**
     * One database call during a step of the {@code Story}.
     *
     * @param name the SQL statement; for a commit, "commit after" and the transaction's last statement
     * @param occurrence 1 for the step's first call with this name, 2 for the second, and so on
     * @param periodic whether a periodic background task made the call, which may then also occur in any other step
     */
    record Call(String name, int occurrence, boolean periodic) {}

    private final List<Call> calls = new ArrayList<>();
    private final Multiset<String> occurrences = HashMultiset.create();
    private Call target;
    private Fault fault;
    private Instant failedAt;
    private volatile boolean failedTheProbe;
    private volatile boolean failedTheProcess;
    private volatile Instant lastWork = Instant.MIN;

    /** Starts recording a step of the {@link Story}, in which the given call fails. With null, no call fails. */
    synchronized void begin(Call failing, Fault how) {
        calls.clear();
        occurrences.clear();
        target = failing;
        fault = how;
        failedAt = null;
        failedTheProbe = false;
        failedTheProcess = false;
    }

    synchronized List<Call> calls() {
        return List.copyOf(calls);
    }

    synchronized boolean hasFailed() {
        return failedAt != null;
    }

    boolean hasFailedTheProbe() {
        return failedTheProbe;
    }

    /**
     * Returns whether the injected fault hit while an {@code afterCorrelation} delivery was running or saving a process
     * instance.
     */
    boolean hasFailedTheProcess() {
        return failedTheProcess;
    }

    private static boolean isOfDirectProcess(String name) {
        boolean writes = name.matches("(commit after )?(insert into|update|delete from) act_.*");
        return Thread.currentThread().getName().startsWith("pubsub-deliver") && (writes || triggersReceiver());
    }

    private static Method findDeliver() {
        try {
            Class<?> owner = Class.forName(Correlator.class.getPackageName() + ".SubscriptionCorrelation");
            return Stream.of(owner.getDeclaredMethods())
                    .filter(method -> method.getName().equals("deliver"))
                    .findFirst()
                    .orElseThrow();
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }

    private static boolean triggersReceiver() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame ->
                        frame.getClassName().equals(DELIVER.getDeclaringClass().getName())
                                && frame.getMethodName().equals(DELIVER.getName())));
    }

    /** Returns whether nothing but periodic background tasks has used the database in the last 60 ms. */
    boolean isQuiet() {
        return lastWork.isBefore(Instant.now().minusMillis(60));
    }

    private synchronized Fault faultOf(String name) {
        boolean periodic = Thread.currentThread()
                .getName()
                .matches("pubsub-(sweep|scheduler|watermarks|heartbeat|monitor-.*)|.*(acquire|reset).*");
        if (!periodic) {
            lastWork = Instant.now();
        }
        Call call = new Call(name, occurrences.add(name, 1) + 1, periodic);
        calls.add(call);
        if (target == null) {
            return null;
        } else if (name.equals(target.name()) && call.occurrence() == target.occurrence()) {
            failedAt = Instant.now();
            return fault;
        }
        boolean lasts =
                fault.lasting() && failedAt != null && failedAt.plus(A_WHILE).isAfter(Instant.now());
        return lasts && fault.spreads(target.name(), name) ? fault : null;
    }

    DataSource wrap(DataSource source) {
        return Reflection.newProxy(DataSource.class, (self, method, arguments) -> {
            Object result = invoke(source, method, arguments);
            return result instanceof Connection connection
                    ? Reflection.newProxy(Connection.class, new FailingConnection(connection))
                    : result;
        });
    }

    private static Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private final class FailingConnection implements InvocationHandler {
        private final Connection connection;
        private String lastStatement = "nothing";
        private boolean lost;
        private SQLException aborted;

        FailingConnection(Connection connection) {
            this.connection = connection;
        }

        @Override
        public Object invoke(Object self, Method method, Object[] arguments) throws Throwable {
            String name = method.getName();
            if (lost && name.matches("prepareStatement|createStatement|commit|rollback")) {
                throw new SQLException("The connection is closed", "08003");
            } else if (name.equals("commit")) {
                commit();
                return null;
            } else if (name.equals("rollback")) {
                aborted = null;
            }
            Object result = FailingDatabase.invoke(connection, method, arguments);
            return name.equals("prepareStatement") ? statement(result, (String) arguments[0]) : result;
        }

        private void commit() throws SQLException {
            String name = "commit after " + lastStatement;
            lastStatement = "nothing";
            try {
                pass(name);
            } finally {
                aborted = null; // a failed commit ends its transaction
            }
            connection.commit();
            Fault answer = faultOf(ANSWER + name);
            if (answer != null && answer.cause() == Fault.Cause.LOST_CONNECTION) {
                fail(answer);
            }
        }

        private PreparedStatement statement(Object statement, String sql) {
            String name = sql.replaceAll("(?s)/\\*.*?\\*/", " ")
                    .replaceAll("\\s+", " ")
                    .trim()
                    .toLowerCase(Locale.ROOT);
            return Reflection.newProxy(PreparedStatement.class, (self, method, arguments) -> {
                if (method.getName().startsWith("execute")) {
                    pass(name);
                    lastStatement = name;
                }
                return FailingDatabase.invoke(statement, method, arguments);
            });
        }

        private void pass(String name) throws SQLException {
            if (aborted != null) {
                throw new SQLException("The transaction is aborted", "25P02", aborted);
            }
            Fault due = faultOf(name);
            if (due != null) {
                if (isOfDirectProcess(name)) {
                    failedTheProcess = true;
                }
                fail(due);
            }
        }

        private void fail(Fault due) throws SQLException {
            if (Thread.currentThread().getName().equals("pubsub-probe")) {
                failedTheProbe = true;
            }
            connection.rollback();
            lost = due.cause() == Fault.Cause.LOST_CONNECTION;
            SQLException failure = due.exception();
            // In auto-commit mode the transaction ends with its statement, so no rollback follows.
            aborted = connection.getAutoCommit() ? null : failure;
            throw failure;
        }
    }
}

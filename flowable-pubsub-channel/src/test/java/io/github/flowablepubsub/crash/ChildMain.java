package io.github.flowablepubsub.crash;

import io.github.flowablepubsub.lab.InterceptedDataSource;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;

/** The main class of a {@link ChildNode}. */
public final class ChildMain {

    /**
     * The point in handling a message at which a thread notifies the test and blocks until the test releases it. Other
     * threads continue.
     */
    enum Hang {
        NEVER,
        /** The process instance has been triggered, and its service task is running. */
        IN_PROCESS,
        /** The inbox row has been marked {@code DONE}, but the delivery's transaction has not committed yet. */
        BEFORE_COMMIT,
        /** The delivery's transaction has committed, but the JDBC commit call has not returned yet. */
        AFTER_COMMIT,
        /**
         * Just before the commit that stores the message in the inbox. {@code AFTER_STORE_COMMIT} is just after that
         * commit.
         */
        BEFORE_STORE_COMMIT,
        AFTER_STORE_COMMIT
    }

    private static final CountDownLatch RELEASED = new CountDownLatch(1);

    private ChildMain() {}

    /** Runs a node until it is killed or its standard input ends. */
    public static void main(String[] args) throws IOException {
        String name = args[0];
        Hang hang = Hang.valueOf(args[4]);
        Database database = new Database(TestDatabase.valueOf(args[2]), args[3], false);
        DataSource source = InterceptedDataSource.wrap(database.pool(name), call -> onCall(hang, call));
        CrashNode node = CrashNode.start(
                name,
                args[1],
                database,
                source,
                new CrashNode.Role(
                        true, Boolean.parseBoolean(args[5]), Boolean.parseBoolean(args[6]), Duration.parse(args[7])));
        tell("started " + name);
        while (System.in.read() >= 0) {
            RELEASED.countDown();
        }
        node.close();
        Runtime.getRuntime().halt(0);
    }

    private static void onCall(Hang hang, InterceptedDataSource.Call call) {
        boolean correlated = call.isCommitOf("flw_pubsub_inbox", ", state_ = ", ", attempts_ = ?");
        boolean stored = call.isCommitOf("insert into flw_pubsub_inbox");
        if ((hang == Hang.IN_PROCESS && !call.done() && call.isStatement("insert into ledger"))
                || (hang == Hang.BEFORE_COMMIT && correlated && !call.done())
                || (hang == Hang.AFTER_COMMIT && correlated && call.done())
                || (hang == Hang.BEFORE_STORE_COMMIT && stored && !call.done())
                || (hang == Hang.AFTER_STORE_COMMIT && stored && call.done())) {
            hang(Thread.currentThread().getName());
        }
    }

    private static void hang(String what) {
        tell("hangs " + what);
        try {
            RELEASED.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void tell(String what) {
        System.out.println(ChildNode.SIGNAL + what);
        System.out.flush();
    }
}

package io.github.flowablepubsub.store;

import com.google.common.base.Throwables;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.pipelining.PipelineInterceptor;
import io.github.flowablepubsub.support.Causes;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.OffsetDateTime;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.apache.ibatis.builder.xml.XMLMapperBuilder;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSessionFactory;
import org.apache.ibatis.type.JdbcType;
import org.flowable.common.engine.api.FlowableException;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.flowable.common.engine.impl.interceptor.CommandConfig;
import org.flowable.common.engine.impl.interceptor.CommandExecutor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs work in its own engine command and transaction, on the engine's connection, so that inbox rows and process
 * instances change atomically. Works with and without Spring.
 */
@Internal
public final class InboxTransactions {

    private static final Logger log = LoggerFactory.getLogger(InboxTransactions.class);
    private static final String DATABASES = "io/github/flowablepubsub/db/databases.xml";

    private static final CommandConfig NEW_TRANSACTION = new CommandConfig().transactionRequiresNew();

    private final CommandExecutor commandExecutor;
    private final InboxSession.ParkedListener listener;
    private final Consumer<Collection<Lane>> relay;
    private final boolean readCommitted;
    private final boolean poolAutoCommits;
    private final boolean postgres;
    private final PoolerMismatch pooler = new PoolerMismatch();

    /** Whether a connection has had {@code synchronous_commit = off}. It stays set, because others may still have it. */
    private volatile boolean commitsAsynchronously;

    /** Creates a transaction runner that leaves the messages that it wakes to the sweep. */
    public InboxTransactions(
            CommandExecutor commandExecutor, DataSource dataSource, InboxSession.ParkedListener listener) {
        this(commandExecutor, dataSource, listener, lanes -> {});
    }

    /**
     * Creates the transaction runner for an engine.
     *
     * @param dataSource the engine's data source. Its isolation level is read only once, because that costs a statement
     *     on PostgreSQL
     * @param relay gets the lanes of the yielding messages that a transaction has woken, after its commit
     */
    public InboxTransactions(
            CommandExecutor commandExecutor,
            DataSource dataSource,
            InboxSession.ParkedListener listener,
            Consumer<Collection<Lane>> relay) {
        this.relay = relay;
        this.commandExecutor = commandExecutor;
        this.listener = listener;
        try (Connection connection = dataSource.getConnection()) {
            String product = connection.getMetaData().getDatabaseProductName();
            boolean h2 = product.equals("H2");
            // H2 keeps a changed isolation level for the connection's life, so one connection says nothing about the
            // others.
            this.readCommitted = connection.getTransactionIsolation() == Connection.TRANSACTION_READ_COMMITTED && !h2;
            this.poolAutoCommits = connection.getAutoCommit();
            this.postgres = product.equals("PostgreSQL");
            this.commitsAsynchronously = postgres && hasAsynchronousCommits(connection);
        } catch (SQLException e) {
            throw new IllegalStateException("Can't ask the database for its transaction isolation", e);
        }
    }

    /** Notices if PostgreSQL's {@code synchronous_commit} was switched off since the start. */
    public void checkDurability() {
        if (postgres && !commitsAsynchronously) {
            commitsAsynchronously = call(session -> {
                DbSqlSession sql = Context.getCommandContext().getSession(DbSqlSession.class);
                return hasAsynchronousCommits(sql.getSqlSession().getConnection());
            });
        }
    }

    /** Unlike a query, {@code show} takes no snapshot, so a transaction that it begins can still change its isolation. */
    private static boolean hasAsynchronousCommits(Connection connection) {
        try (Statement statement = connection.createStatement();
                ResultSet setting = statement.executeQuery("show synchronous_commit")) {
            return setting.next() && setting.getString(1).equals("off");
        } catch (SQLException e) {
            throw new IllegalStateException("Can't ask the database whether its commits are durable", e);
        }
    }

    /** Returns whether the pool hands out its connections in auto-commit mode. */
    public boolean poolAutoCommits() {
        return poolAutoCommits;
    }

    /**
     * Registers the plugin's mappers with the engine's MyBatis configuration. Idempotent. Throws for an unsupported
     * database, on which the statements could lose messages.
     */
    public static void registerMappers(SqlSessionFactory sqlSessionFactory) {
        Configuration configuration = sqlSessionFactory.getConfiguration();
        new XMLMapperBuilder(
                        InboxTransactions.class.getResourceAsStream("/" + DATABASES),
                        configuration,
                        DATABASES,
                        configuration.getSqlFragments())
                .parse();
        String known = Objects.requireNonNull(configuration.getSqlFragments().get("pubsub.databases"))
                .getStringBody();
        if (!List.of(known.split(", ")).contains(configuration.getDatabaseId())) {
            throw new FlowableException("The Pub/Sub channel does not know the database type "
                    + configuration.getDatabaseId() + ", only " + known
                    + ". Run the engine on one of these, or take flowable-pubsub-channel off the class path.");
        }
        StatementTimeout.addTo(configuration);
        PipelineInterceptor.addTo(configuration);
        for (JdbcType numeric : List.of(JdbcType.BIGINT, JdbcType.NUMERIC, JdbcType.DECIMAL)) {
            configuration.getTypeHandlerRegistry().register(OffsetDateTime.class, numeric, new MicrosTypeHandler());
        }
        for (Class<?> mapper : List.of(
                OrderMapper.class,
                InboxMapper.class,
                OperatorMapper.class,
                CleanupMapper.class,
                EngineMapper.class,
                ExecutorMapper.class,
                WatermarkMapper.class,
                ResourceMapper.class,
                OutboxMapper.class,
                ActionMapper.class,
                InstanceMapper.class,
                InstanceLockMapper.class,
                LeftoverMapper.class,
                KeyHolderMapper.class,
                TimerMapper.class,
                ProgressMapper.class,
                DefinitionMapper.class,
                CopyMapper.class,
                VariableMapper.class)) {
            if (!configuration.hasMapper(mapper)) {
                configuration.addMapper(mapper); // also loads the mapper's XML file
            }
        }
    }

    /**
     * Runs the work in a new transaction and commits. An exception rolls the transaction back and is rethrown.
     *
     * <p>Never swallow an engine exception inside {@code work}: the partial effects of the failed engine call would be
     * committed.
     */
    public <T> T call(Function<InboxSession, T> work) {
        return execute(new InboxCommand<>(session -> apply(work, session)));
    }

    /**
     * Runs a delivery in a new, pipelined transaction. The application's code may register a callback that throws
     * after the commit. That failure is logged, and the work's result is returned.
     *
     * @param isCommitted finds out in another transaction whether the work with this result was committed; asked only
     *     after a failure during or after the commit
     * @param subject describes the work for the log
     */
    public <T> T call(
            Function<InboxSession, T> work, BiPredicate<InboxSession, T> isCommitted, Supplier<String> subject) {
        InboxCommand<T> command = new InboxCommand<>(session -> apply(work, session), /* pipelined= */ true);
        try {
            return execute(command);
        } catch (RuntimeException | Error failure) {
            T result = command.resultAtCommit();
            if (result == null || !isConfirmed(session -> isCommitted.test(session, result))) {
                throw failure;
            }
            log.warn(
                    "A failure occurred after the commit ({}): {}. The transaction stands, and its remaining callbacks were skipped."
                            + " Check the afterCommit callbacks of the process steps; the exception is logged at DEBUG",
                    subject.get(),
                    Causes.names(failure));
            log.debug("Failure after the commit", failure);
            command.runSkippedCallbacks();
            return result;
        }
    }

    /**
     * If transactions have recently failed because of a misconfigured database connection, returns a text with the
     * cause and its fix. Never blocks.
     */
    public Optional<String> misconfiguration() {
        return pooler.current();
    }

    /**
     * Returns whether a commit that reports success can be trusted. Once a connection pooler has mixed up this node's
     * prepared statements, returns false until the node restarts.
     */
    boolean trustsCommits() {
        return !pooler.wasSeen();
    }

    /**
     * Runs a query that sees only committed rows. A pooler that mixes up prepared statements may have left a
     * transaction open, so this first rolls back with a plain statement.
     */
    <T> T readCommittedOnly(Function<InboxSession, T> query) {
        return execute(new InboxCommand<>(session -> {
            try (Statement statement = session.getSqlSession().getConnection().createStatement()) {
                statement.execute("rollback");
            } catch (SQLException e) {
                throw new IllegalStateException("Can't roll back", e);
            }
            return apply(query, session);
        }));
    }

    /**
     * Runs the check for whether earlier work was committed, in a new transaction. Returns false if the check itself
     * fails, so that the caller handles the original failure.
     */
    private boolean isConfirmed(Predicate<InboxSession> check) {
        try {
            return call(check::test);
        } catch (RuntimeException e) {
            log.debug("Can't find out whether the transaction was committed", e);
            return false;
        }
    }

    private <T> T execute(InboxCommand<T> command) {
        try {
            return commandExecutor.execute(NEW_TRANSACTION, command);
        } catch (RuntimeException thrown) {
            // When the rollback fails too, as on a broken connection, Spring throws the rollback's exception instead of
            // the original failure.
            Throwable cause = command.failure();
            pooler.failed(thrown);
            if (cause != null && !Causes.chain(thrown).contains(cause)) {
                pooler.failed(cause);
                cause.addSuppressed(thrown);
                Throwables.throwIfUnchecked(cause);
            }
            throw thrown;
        }
    }

    private <T> T apply(Function<InboxSession, T> work, DbSqlSession session) {
        readCommitted(session);
        if (commitsAsynchronously) {
            commitDurably(session);
        }
        try {
            return work.apply(new InboxSession(session, listener, relay));
        } catch (RuntimeException e) {
            throw Causes.unlogged(e);
        }
    }

    /** An ack or a publish may follow the commit. The setting ends with the transaction, so the app's own keep theirs. */
    private static void commitDurably(DbSqlSession session) {
        try (Statement statement = session.getSqlSession().getConnection().createStatement()) {
            statement.execute("set local synchronous_commit = on");
        } catch (SQLException e) {
            throw new IllegalStateException("Can't make the commit durable", e);
        }
    }

    /**
     * Switches the transaction to READ COMMITTED. Under REPEATABLE READ, a query after locking a lane could miss what
     * the previous lock holder committed.
     */
    private void readCommitted(DbSqlSession session) {
        if (readCommitted) {
            return;
        }
        Connection connection = session.getSqlSession().getConnection();
        try (Statement statement = connection.createStatement()) {
            if (!connection.getAutoCommit()) {
                connection.commit(); // the engine has already begun a transaction if it had to set the schema
            }
            // Set the isolation level for this transaction only: the application shares the connection, and not every
            // pool resets the level.
            statement.execute("set transaction isolation level read committed");
            LockWaits.restore(Context.getCommandContext());
        } catch (SQLException e) {
            throw new IllegalStateException("Can't switch the connection to READ COMMITTED", e);
        }
    }
}

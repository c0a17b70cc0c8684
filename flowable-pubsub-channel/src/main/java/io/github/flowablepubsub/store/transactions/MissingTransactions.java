package io.github.flowablepubsub.store.transactions;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.store.InboxCommand;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.LockWaits;
import io.github.flowablepubsub.support.CloseListener;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.apache.ibatis.session.SqlSession;
import org.flowable.common.engine.api.Engine;
import org.flowable.common.engine.api.engine.EngineLifecycleListener;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.common.engine.impl.cfg.CommandExecutorImpl;
import org.flowable.common.engine.impl.cfg.TransactionContext;
import org.flowable.common.engine.impl.cfg.TransactionContextFactory;
import org.flowable.common.engine.impl.cfg.jta.JtaTransactionContextFactory;
import org.flowable.common.engine.impl.cfg.standalone.StandaloneMybatisTransactionContext;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.flowable.common.engine.impl.interceptor.CommandConfig;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.common.engine.impl.interceptor.CommandInterceptor;
import org.flowable.common.engine.impl.interceptor.TransactionContextInterceptor;
import org.flowable.job.service.impl.cmd.ExecuteAsyncRunnableJobCmd;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Begins a transaction for each command whose connection is in auto-commit mode, as on a second data source. Whether
 * the engine needs that is decided once, when it is built. Otherwise its commands pass unchanged. Thread safe.
 */
@Internal
public final class MissingTransactions implements EngineLifecycleListener {

    private static final Logger log = LoggerFactory.getLogger(InboxTransactions.class);

    private static final String COMMITS_AT_ITS_END = MissingTransactions.class.getName();

    private final AbstractEngineConfiguration processEngine;
    private final boolean isSpringEngine;
    private volatile boolean needed;

    public MissingTransactions(AbstractEngineConfiguration processEngine) {
        this.processEngine = processEngine;
        this.isSpringEngine = isSpringEngine(processEngine);
    }

    /** Spring is optional. No class that names one of its types may be loaded for another engine. */
    public static boolean isSpringEngine(AbstractEngineConfiguration engine) {
        try {
            return Class.forName("org.flowable.common.spring.SpringEngineConfiguration")
                    .isInstance(engine);
        } catch (ClassNotFoundException | LinkageError absent) {
            return false;
        }
    }

    /** Returns whether the command's changes are committed before it is closed, whatever surrounds it. */
    public static boolean commitsAtItsEnd(CommandContext command, TransactionContext transaction) {
        return transaction instanceof StandaloneMybatisTransactionContext
                || command.getAttribute(COMMITS_AT_ITS_END) != null;
    }

    /** Returns whether Spring's callbacks may belong to another transaction than the command's changes. */
    public static boolean mayOutliveCallbacks(TransactionContext transaction) {
        return transaction instanceof SpringCommand spring && spring.mayOutliveCallbacks();
    }

    /** Returns whether the commands of this Spring engine commit with the Spring transaction around them. */
    public static boolean joinsSpringsTransactions(AbstractEngineConfiguration engine) {
        return SpringTransaction.sharesConnectionsOf(engine.getDataSource());
    }

    /** Covers the engines that are built so far and share the process engine's sessions, such as the case engine. */
    public void addToEngines() {
        for (AbstractEngineConfiguration engine :
                processEngine.getEngineConfigurations().values()) {
            if (processEngine.getDbSqlSessionFactory().equals(engine.getDbSqlSessionFactory())
                    && engine.getCommandExecutor() instanceof CommandExecutorImpl chain) {
                for (CommandInterceptor next = chain.getFirst(); next != null; next = next.getNext()) {
                    if (next instanceof TransactionContextInterceptor opener
                            && !(opener.getTransactionContextFactory() instanceof Contexts)) {
                        opener.setTransactionContextFactory(new Contexts(opener.getTransactionContextFactory()));
                    }
                }
            }
        }
    }

    @Override
    public void onEngineBuilt(Engine engine) {
        needed = processEngine.isTransactionsExternallyManaged()
                && !isGlobal()
                && ((isSpringEngine && SpringTransaction.hasAnotherManager(processEngine)) || runsInAutoCommitMode());
    }

    @Override
    public void onEngineClosed(Engine engine) {}

    /** Within a JTA transaction, MySQL's driver still reports auto-commit mode, and refuses a local commit. */
    private boolean isGlobal() {
        return processEngine.getTransactionContextFactory() instanceof JtaTransactionContextFactory
                || (isSpringEngine && SpringTransaction.isManagedByJta(processEngine));
    }

    private boolean runsInAutoCommitMode() {
        try {
            return processEngine.getCommandExecutor().execute(new CommandConfig().transactionRequiresNew(), command -> {
                try {
                    return sessionOf(command).getConnection().getAutoCommit();
                } catch (SQLException e) {
                    throw new IllegalStateException(e);
                }
            });
        } catch (RuntimeException e) {
            log.debug("Can't find out whether the engine's commands have a transaction, so each is checked", e);
            return true;
        }
    }

    private static SqlSession sessionOf(CommandContext command) {
        return command.getSession(DbSqlSession.class).getSqlSession();
    }

    private TransactionContext open(CommandContext command, TransactionContext flowables) throws SQLException {
        SqlSession session = sessionOf(command);
        Connection connection = session.getConnection();
        DataSource source = session.getConfiguration().getEnvironment().getDataSource();
        boolean missing = connection.getAutoCommit();
        boolean synchronizes = isSpringEngine && SpringTransaction.keepsSynchronizations();
        if (synchronizes && SpringTransaction.sharesConnectionsOf(source)) {
            return openWithSpring(command, flowables, source, missing);
        }
        if (missing) {
            OwnTransaction.beginWithin(command, connection);
            command.addAttribute(COMMITS_AT_ITS_END, true);
        }
        return missing && isSpringEngine && !synchronizes ? UnsynchronizedCommand.open(command, connection) : flowables;
    }

    private TransactionContext openWithSpring(
            CommandContext command, TransactionContext flowables, DataSource source, boolean missing)
            throws SQLException {
        if (missing) {
            flushSpringFirst(command);
        } else if (command.getCommand() instanceof InboxCommand) {
            LockWaits.limit(command); // a look-up's action may hold rows of the app while Flowable flushes
        }
        ChainedTransaction own =
                missing ? ChainedTransaction.begin(command, source) : ChainedTransaction.join(command, source);
        return new SpringCommand(command, flowables, processEngine, own);
    }

    /**
     * Has a delivery or a job write to the app's database before Flowable locks its rows. An app's transaction that
     * holds an order's row and then calls Flowable would otherwise deadlock with it. The app's own calls flush nothing,
     * because the app may be halfway through changing an entity.
     */
    private void flushSpringFirst(CommandContext command) {
        if (command.getCommand() instanceof InboxCommand
                || command.getCommand() instanceof ExecuteAsyncRunnableJobCmd) {
            command.addCloseListener(new CloseListener() {
                @Override
                public void closing(CommandContext beforeFlush) {
                    SpringTransaction.flush(processEngine);
                }

                @Override
                public Integer order() {
                    return Integer.MAX_VALUE;
                }
            });
        }
    }

    /** Flowable asks for a transaction context for exactly those commands that need a transaction. */
    private final class Contexts implements TransactionContextFactory {

        private final TransactionContextFactory flowables;

        Contexts(TransactionContextFactory flowables) {
            this.flowables = flowables;
        }

        @Override
        public TransactionContext openTransactionContext(CommandContext command) {
            TransactionContext context = flowables.openTransactionContext(command);
            try {
                return needed ? open(command, context) : context;
            } catch (SQLException e) {
                throw new IllegalStateException("Can't begin a transaction", e);
            }
        }
    }
}

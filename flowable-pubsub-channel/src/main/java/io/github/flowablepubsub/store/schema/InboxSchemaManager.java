package io.github.flowablepubsub.store.schema;

import com.google.common.base.Splitter;
import io.github.flowablepubsub.Internal;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.flowable.common.engine.api.FlowableException;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.db.AbstractSqlScriptBasedDbSchemaManager;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.flowable.common.engine.impl.db.DbSqlSessionFactory;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.flowable.common.engine.impl.lock.LockManagerImpl;

/**
 * Creates, upgrades, checks and drops the inbox tables together with the engine's tables, following the engine's
 * {@code database-schema-update} setting.
 *
 * <p>Two numbers in {@code ACT_GE_PROPERTY} describe the schema. The version determines the oldest jar that can run on
 * the tables. The revision counts additive changes, which older jars ignore. {@code docs/contributing/checklists.md}
 * describes how to add a revision.
 */
@Internal
public final class InboxSchemaManager extends AbstractSqlScriptBasedDbSchemaManager {

    /** The schema version. Released jars refuse a higher one, so raising it rules out rolling deploys and rollbacks. */
    static final int VERSION = 4;

    /** The number of the latest additive schema change that this jar needs. */
    static final int REVISION = 4;

    private static final String COMPONENT = "pubsub";
    private static final String UPGRADE = "upgrade";
    private static final String VERSION_PROPERTY = "pubsub.schema.version";
    private static final String REVISION_PROPERTY = "pubsub.schema.revision";
    private static final String TABLE = "FLW_PUBSUB_INBOX";

    /**
     * MySQL's error codes for a duplicate column, a duplicate index and nothing to drop. An upgrade ignores these
     * errors, because MySQL has no "if [not] exists" for such statements.
     */
    private static final Set<Integer> MYSQL_ALREADY_APPLIED = Set.of(1060, 1061, 1091);

    /** The values of {@code database-schema-update} with which Flowable calls this manager. */
    private static final Set<String> CHECKED = Set.of("true", "false", "create", "create-drop", "drop-create");

    private final AbstractEngineConfiguration engine;

    /** Creates the manager for the engine that owns the schema. */
    public InboxSchemaManager(AbstractEngineConfiguration engine) {
        this.engine = engine;
    }

    @Override
    public String getContext() {
        return COMPONENT;
    }

    @Override
    protected String getResourcesRootDirectory() {
        return "io/github/flowablepubsub/db/";
    }

    /**
     * Fails with the names of the scripts to run if the tables are missing or outdated. Applies with
     * {@code database-schema-update=false}.
     */
    @Override
    public void schemaCheckVersion() {
        problem("false").ifPresent(problem -> {
            throw new FlowableException(problem);
        });
    }

    /**
     * Checks the tables when Flowable itself skips the schema check, as with {@code database-schema-update=none}. If
     * the tables are missing or outdated, returns a text that names the scripts to run. Never throws, because such an
     * application may create its tables after the engine is built.
     */
    public Optional<String> uncheckedProblem() {
        // Prefer the app engine's databaseSchemaUpdate, because an app engine clears this setting on its process
        // engine.
        String setting = engine.getEngineConfigurations()
                .getOrDefault(EngineConfigurationConstants.KEY_APP_ENGINE_CONFIG, engine)
                .getDatabaseSchemaUpdate();
        if (setting == null || CHECKED.contains(setting)) {
            return Optional.empty();
        }
        try {
            return engine.getCommandExecutor().execute(command -> problem(setting));
        } catch (RuntimeException e) {
            logger.debug("Can't check the Pub/Sub channel's tables", e);
            return Optional.empty();
        }
    }

    private Optional<String> problem(String setting) {
        int found = version();
        List<String> missing = missingScripts(found);
        if (missing.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("The Pub/Sub channel's tables (" + TABLE + ") "
                + (found == 0 ? "are missing" : "have schema version " + found) + ", this jar needs version "
                + VERSION + " with revision " + REVISION
                + ", and database-schema-update is " + setting + ". Run " + String.join(", then ", missing)
                + " from the flowable-pubsub-channel jar, or set database-schema-update to true.");
    }

    /**
     * Returns the schema scripts that have yet to run, in order. The list is empty if the schema is up to date, or has
     * a newer revision than this jar needs.
     */
    @SuppressWarnings("MixedMutabilityReturnType")
    private List<String> missingScripts(int version) {
        if (version == 0) {
            return List.of(script("create", "create"));
        }
        List<String> scripts = new ArrayList<>();
        if (version == 2) {
            scripts.add(script(UPGRADE, "indexes.2"));
        }
        for (int from = version; from < VERSION; from++) {
            scripts.add(script(UPGRADE, "upgradestep." + from + ".to." + (from + 1)));
        }
        for (int revision = revision() + 1; revision <= REVISION; revision++) {
            scripts.add(script(UPGRADE, "revision." + revision));
        }
        return scripts;
    }

    private int revision() {
        String found = Objects.requireNonNullElse(getProperty(REVISION_PROPERTY), "0");
        if (!found.matches("[0-9]{1,9}")) {
            throw new FlowableException("Property " + REVISION_PROPERTY + " in ACT_GE_PROPERTY is " + found
                    + " instead of a number. Set it to the number of the last revision script that ran.");
        }
        return Integer.parseInt(found);
    }

    /**
     * Returns the schema version of the tables, or 0 if they do not exist. Throws if this jar does not know the
     * version.
     */
    private int version() {
        MinimumDatabase.check(database().getDatabaseType(), connection());
        if (!isTablePresent(TABLE)) {
            return 0;
        }
        String found = getProperty(VERSION_PROPERTY);
        if (found == null && isOnlyInAnotherSchema()) {
            return 0;
        }
        if (found == null || !found.matches("[1-9][0-9]{0,8}")) {
            throw new FlowableException(
                    "Table " + TABLE + " is there, but property " + VERSION_PROPERTY
                            + " in ACT_GE_PROPERTY is " + found + " instead of a number up to " + VERSION
                            + ". If the first start broke off while it created the tables, drop the tables FLW_PUBSUB_* in this"
                            + " app's schema, and start again. Otherwise set it to the version of the script that created them.");
        } else if (Integer.parseInt(found) > VERSION) {
            throw new FlowableException("The Pub/Sub channel's tables have schema version " + found
                    + " but this jar knows only version " + VERSION + ". Use a jar that is as new as the tables.");
        }
        return Integer.parseInt(found);
    }

    /**
     * Returns whether the inbox table is missing from the connection's schema. Unless a schema is configured, Flowable
     * searches all schemas, and may find another application's inbox.
     */
    private boolean isOnlyInAnotherSchema() {
        var database = database();
        if (database.isTablePrefixIsSchema()) {
            return false; // the connection's schema says nothing about where the tables belong
        }
        Connection connection = connection();
        String table = prependDatabaseTablePrefix(TABLE);
        String stored = database.getDatabaseType().equals("postgres") ? table.toLowerCase(Locale.ROOT) : table;
        try (ResultSet own =
                connection.getMetaData().getTables(connection.getCatalog(), connection.getSchema(), stored, null)) {
            return !own.next();
        } catch (SQLException e) {
            throw new FlowableException("Can't look up the schema of " + table + ". Fix the cause and start again", e);
        }
    }

    private static DbSqlSessionFactory database() {
        return Context.getCommandContext().getSession(DbSqlSession.class).getDbSqlSessionFactory();
    }

    private static Connection connection() {
        return Context.getCommandContext()
                .getSession(DbSqlSession.class)
                .getSqlSession()
                .getConnection();
    }

    private String script(String directory, String step) {
        return getResourceForDbOperation(directory, step, COMPONENT, database().getDatabaseType());
    }

    @Override
    public void schemaCreate() {
        if (engine.isUseLockForDatabaseSchemaUpdate()) {
            // Avoid getLockManager(), because its return type has moved to another package in Flowable 7.1.
            var lock = new LockManagerImpl(
                    engine.getCommandExecutor(),
                    "pubsubDbSchemaLock",
                    engine.getLockPollRate(),
                    engine.getEngineCfgKey());
            lock.waitForLockRunAndRelease(engine.getSchemaLockWaitTime(), () -> {
                createOrUpgrade();
                return null;
            });
        } else {
            createOrUpgrade();
        }
    }

    private void createOrUpgrade() {
        int found = version();
        for (String script : missingScripts(found)) {
            executeSchemaResource(found == 0 ? "create" : UPGRADE, COMPONENT, script, false);
        }
    }

    @Override
    public void schemaDrop() {
        try {
            if (isTablePresent(TABLE)) {
                executeMandatorySchemaResource("drop", COMPONENT);
            }
        } catch (RuntimeException e) {
            logger.info("Can't drop the Pub/Sub channel's tables: {}", e.getMessage(), e);
        }
    }

    @Override
    public String schemaUpdate() {
        schemaCreate();
        return "";
    }

    /**
     * Runs a schema script after adding the configured table prefix to it. Flowable does not add the prefix to scripts
     * itself.
     */
    @Override
    protected void executeSchemaResource(String operation, String component, String resourceName, InputStream script) {
        try {
            String prefix = database().getDatabaseTablePrefix();
            String sql = new String(script.readAllBytes(), StandardCharsets.UTF_8)
                    .replaceAll(
                            "(table|table if not exists|table if exists|on|into|from|update) (FLW_PUBSUB|ACT_GE|ACT_RU)_",
                            "$1 " + prefix + "$2_");
            if (prefix.endsWith(".")) { // an index is created in its table's schema, but dropped by its qualified name
                sql = sql.replaceAll("drop index (if exists )?(FLW_PUBSUB_\\w+;)", "drop index $1" + prefix + "$2");
            } else {
                sql = sql.replaceAll("index (if (?:not )?exists )?FLW_PUBSUB_", "index $1" + prefix + "FLW_PUBSUB_");
            }
            if (operation.equals(UPGRADE)) {
                upgrade(resourceName, sql);
            } else {
                InputStream prefixed = new ByteArrayInputStream(sql.getBytes(StandardCharsets.UTF_8));
                super.executeSchemaResource(operation, component, resourceName, prefixed);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Can't read " + resourceName + " from the jar", e);
        }
    }

    /**
     * Runs an upgrade script and stops at the first failure. Flowable would continue, and record an incomplete upgrade
     * as done.
     */
    private void upgrade(String resourceName, String script) {
        logger.info("Upgrading the Pub/Sub channel's tables with {}", resourceName);
        lockInbox();
        for (String sql : Splitter.on(';').trimResults().omitEmptyStrings().split(script.replaceAll("(?m)^--.*", ""))) {
            try (Statement statement = connection().createStatement()) {
                statement.execute(sql);
            } catch (SQLException e) {
                boolean mysql = database().getDatabaseType().equals("mysql");
                if (!mysql || !MYSQL_ALREADY_APPLIED.contains(e.getErrorCode())) {
                    throw new FlowableException(
                            "Can't upgrade the Pub/Sub channel's tables. Fix the cause and start again. This statement of "
                                    + resourceName + " failed: " + sql,
                            e);
                }
                logger.info("Already applied: {}", sql);
            }
        }
    }

    /**
     * On PostgreSQL, locks the inbox table exclusively before an upgrade. All scripts run in one transaction there.
     * Creating an index takes a share lock, and adding a column then needs an exclusive lock. That lock upgrade would
     * deadlock with deliveries on other nodes.
     */
    private void lockInbox() {
        var database = database();
        try {
            if (database.getDatabaseType().equals("postgres") && !connection().getAutoCommit()) {
                UpgradeLock.acquire(connection(), database.getDatabaseTablePrefix() + TABLE, UpgradeLock.TIMEOUTS);
            }
        } catch (SQLException e) {
            throw new FlowableException("Can't lock " + TABLE + " for its upgrade. Fix the cause and start again", e);
        }
    }
}

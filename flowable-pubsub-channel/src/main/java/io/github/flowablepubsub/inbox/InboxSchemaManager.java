package io.github.flowablepubsub.inbox;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.flowable.common.engine.api.FlowableException;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.common.engine.impl.db.AbstractSqlScriptBasedDbSchemaManager;

/**
 * Creates, upgrades, checks and drops the inbox tables with the engine's own, under its {@code database-schema-update} rules, with
 * two numbers of its own in {@code ACT_GE_PROPERTY}. The version names the oldest jar that can run on the tables. The revision
 * counts additive changes, which older jars ignore. {@code docs/api.md} describes how to add one.
 */
public final class InboxSchemaManager extends AbstractSqlScriptBasedDbSchemaManager {

    /** Released jars refuse a higher version, so raising it rules out rolling deploys and rollbacks. */
    static final int VERSION = 4;

    /** The last additive change that this jar needs. */
    static final int REVISION = 1;

    private static final String COMPONENT = "pubsub";
    private static final String REVISE = "revise";
    private static final String VERSION_PROPERTY = "pubsub.schema.version";
    private static final String REVISION_PROPERTY = "pubsub.schema.revision";
    private static final String TABLE = "FLW_PUBSUB_INBOX";

    private final AbstractEngineConfiguration engine;

    /** For the engine that owns the schema: the root one. */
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

    /** With {@code database-schema-update=false}: names the script to run when the tables are missing or of another version. */
    @Override
    public void schemaCheckVersion() {
        int found = version();
        if (found < VERSION) {
            throw new FlowableException("The Pub/Sub channel's tables (" + TABLE + ") "
                    + (found == 0 ? "are missing" : "have schema version " + found) + ", this jar needs version "
                    + VERSION
                    + ", and database-schema-update is false. Run the script " + script(found)
                    + " from the flowable-pubsub-channel jar" + (found > 0 ? " and those after it" : "")
                    + ", or set database-schema-update to true.");
        }
        List<String> missing = missingRevisions();
        if (!missing.isEmpty()) {
            throw new FlowableException("The Pub/Sub channel's tables need schema revision " + REVISION
                    + ", and database-schema-update is false. Run " + String.join(", then ", missing)
                    + " from the flowable-pubsub-channel jar, or set database-schema-update to true.");
        }
    }

    /** The scripts that have yet to run, in order. Empty if a newer jar has added revisions. */
    private List<String> missingRevisions() {
        String found = Objects.requireNonNullElse(getProperty(REVISION_PROPERTY), "0");
        if (!found.matches("[0-9]{1,9}")) {
            throw new FlowableException("Property " + REVISION_PROPERTY + " in ACT_GE_PROPERTY is " + found
                    + " instead of a number. Set it to the number of the last revision script that ran.");
        }
        String database = getDatabaseConfiguration().getDatabaseType();
        return IntStream.rangeClosed(Integer.parseInt(found) + 1, REVISION)
                .mapToObj(revision -> getResourceForDbOperation("upgrade", "revision." + revision, COMPONENT, database))
                .toList();
    }

    /** Reads the version of the tables; 0 when there are none. Refuses one that this jar does not know. */
    private int version() {
        if (!isTablePresent(TABLE)) {
            return 0;
        }
        String found = getProperty(VERSION_PROPERTY);
        if (found == null || !found.matches("[1-9][0-9]{0,8}")) {
            throw new FlowableException("Table " + TABLE + " is there, but property " + VERSION_PROPERTY
                    + " in ACT_GE_PROPERTY is " + found + " instead of a number up to " + VERSION
                    + ". If the first start broke off while it created the tables, drop the tables FLW_PUBSUB_*, and start"
                    + " again. Otherwise set it to the version of the script that created them.");
        } else if (Integer.parseInt(found) > VERSION) {
            throw new FlowableException("The Pub/Sub channel's tables have schema version " + found
                    + " but this jar knows only version " + VERSION + ". Use a jar that is as new as the tables.");
        }
        return Integer.parseInt(found);
    }

    /** The script from this version to the next one; from 0 the one that creates the tables. */
    private String script(int from) {
        String operation = from == 0 ? "create" : "upgrade";
        String step = from == 0 ? "create" : "upgradestep." + from + ".to." + (from + 1);
        return getResourceForDbOperation(
                operation, step, COMPONENT, getDatabaseConfiguration().getDatabaseType());
    }

    @Override
    public void schemaCreate() {
        if (engine.isUseLockForDatabaseSchemaUpdate()) {
            engine.getLockManager("pubsubDbSchemaLock").waitForLockRunAndRelease(engine.getSchemaLockWaitTime(), () -> {
                createOrUpgrade();
                return null;
            });
        } else {
            createOrUpgrade();
        }
    }

    private void createOrUpgrade() {
        int found = version();
        if (found == 0) {
            executeMandatorySchemaResource("create", COMPONENT);
        }
        for (int from = found; from > 0 && from < VERSION; from++) {
            executeSchemaResource("upgrade", COMPONENT, script(from), false);
        }
        for (String script : missingRevisions()) {
            executeSchemaResource(REVISE, COMPONENT, script, false);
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

    /** Adds the table prefix, which Flowable's own scripts leave to the user. */
    @Override
    protected void executeSchemaResource(String operation, String component, String resourceName, InputStream script) {
        try {
            String prefix = getDatabaseConfiguration().getDatabaseTablePrefix();
            String sql = new String(script.readAllBytes(), StandardCharsets.UTF_8)
                    .replaceAll(
                            "(table|table if not exists|on|into|from|update) (FLW_PUBSUB|ACT_GE|ACT_RU)_",
                            "$1 " + prefix + "$2_");
            if (prefix.endsWith(".")) { // an index is made in its table's schema, but dropped by its full name
                sql = sql.replaceAll("drop index (if exists )?(FLW_PUBSUB_\\w+;)", "drop index $1" + prefix + "$2");
            } else {
                sql = sql.replaceAll("index (if (?:not )?exists )?FLW_PUBSUB_", "index $1" + prefix + "FLW_PUBSUB_");
            }
            // Flowable continues a script after a failure, which would record a revision that is incomplete.
            List<String> parts = operation.equals(REVISE) ? List.of(sql.split("(?<=;)\\R")) : List.of(sql);
            for (String part : parts) {
                InputStream prefixed = new ByteArrayInputStream(part.getBytes(StandardCharsets.UTF_8));
                super.executeSchemaResource(operation, component, resourceName, prefixed);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Can't read " + resourceName + " from the jar", e);
        }
    }
}

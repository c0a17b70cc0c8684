package io.github.flowablepubsub.bench;

import io.github.flowablepubsub.lab.Manual;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The database of an application with ten processes, three events and two channels, at a certain age. One channel is
 * the plugin's, and the other one is Flowable's. The latest files and one unrelated wait are created through the engine.
 * Older versions and further waits are copied from those by SQL.
 *
 * @param tenants the number of tenants that deploy the files; 0 if the application has no tenants
 * @param versions the number of versions of each file, in each tenant
 * @param waits the number of instances that wait for a BPMN message, which no channel delivers
 */
record GrownApp(int tenants, int versions, int waits) {

    private static final int PROCESSES = 10;
    private static final int EVENTS = 3;

    /** The path is relative to the repository's root, in which benchmarks are run. */
    private static final String GUIDE = "docs/deployment.md";

    private static final String UNRELATED =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" targetNamespace="bench">
              <message id="m" name="Unrelated"/>
              <process id="%s">
                <startEvent id="start"/>
                <sequenceFlow sourceRef="start" targetRef="wait"/>
                <intermediateCatchEvent id="wait"><messageEventDefinition messageRef="m"/></intermediateCatchEvent>
              </process>
            </definitions>
            """;

    /** Returns the same application right after its first deployment, with one tenant if it has tenants. */
    GrownApp fresh() {
        return new GrownApp(Math.min(tenants, 1), 1, 0);
    }

    /** Returns the tenant that gets the messages, and has the unrelated waits; empty if there are no tenants. */
    String activeTenant() {
        return tenantIds().get(0);
    }

    private List<String> tenantIds() {
        return tenants == 0
                ? List.of("")
                : IntStream.range(0, tenants).mapToObj(i -> "tenant" + i).toList();
    }

    /** Returns the topic of each tenant's Pub/Sub channel. */
    List<String> topics() {
        return tenantIds().stream().map(this::topic).toList();
    }

    private String topic(String tenant) {
        return tenant.equals(activeTenant()) ? Models.CHANNEL : Models.CHANNEL + "-" + tenant;
    }

    String name() {
        return (tenants == 0 ? "" : tenants + " tenants, ") + versions + " versions";
    }

    /** Creates the tables in an empty database, fills them, and adds the indexes of the deployment guide. */
    void install(Db db) throws IOException, SQLException {
        try (Node node = Node.quiet(db.pool(4), Stock.idleAdapters())) {
            tenantIds().forEach(tenant -> deploy(node, tenant));
            if (waits > 0) {
                start(node, "unrelated1", "unrelated");
            }
        }
        db.sql(
                "create table NUMBERS (N integer)",
                IntStream.rangeClosed(1, Math.max(versions, waits))
                        .mapToObj(n -> "(" + n + ")")
                        .collect(Collectors.joining(",", "insert into NUMBERS values ", "")));
        copyVersions(db);
        copyWaits(db);
        addIndexes(db);
    }

    private static void addIndexes(Db db) throws IOException, SQLException {
        String marker = db.isPostgres() ? " index, postgres" : " index, mysql";
        String[] statements = Manual.blocksIn(Files.readString(Path.of(GUIDE))).stream()
                .filter(block -> block.marker().endsWith(marker))
                .map(Manual.Block::text)
                .toArray(String[]::new);
        if (statements.length == 0) {
            throw new IllegalStateException(GUIDE + " has no block whose marker ends with" + marker);
        }
        db.sql(statements);
    }

    /** Starts an instance in the active tenant. */
    void start(Node node, String process, String order) {
        node.engine
                .getRuntimeService()
                .createProcessInstanceBuilder()
                .processDefinitionKey(process)
                .tenantId(activeTenant())
                .variable("auftragId", order)
                .start();
    }

    private void deploy(Node node, String tenant) {
        String detection =
                tenant.isEmpty() ? "" : ", \"channelEventTenantIdDetection\": {\"fixedValue\": \"" + tenant + "\"}";
        String adapter = tenant.equals(activeTenant()) ? Stock.ADAPTER : Stock.IDLE_ADAPTER;
        var events = node.events()
                .createDeployment()
                .tenantId(tenant)
                .addChannelDefinition("ours.channel", Models.channel(Models.CHANNEL, topic(tenant) + "-sub", detection))
                .addChannelDefinition("stock.channel", Models.stockChannel(adapter, detection))
                .addEventDefinition("0.event", Models.EVENT);
        for (int i = 1; i < EVENTS; i++) {
            events.addEventDefinition(i + ".event", Models.EVENT.replace(Models.EVENT_KEY, "unrelated" + i));
        }
        events.deploy();
        var processes = node.engine
                .getRepositoryService()
                .createDeployment()
                .tenantId(tenant)
                .addString("0.bpmn", Models.PROCESS);
        for (int i = 1; i < PROCESSES; i++) {
            processes.addString(i + ".bpmn", UNRELATED.formatted("unrelated" + i));
        }
        processes.deploy();
    }

    /** Makes the deployed files the latest version, and adds each older version with its deployment and resources. */
    private void copyVersions(Db db) throws SQLException {
        String older = "N < " + versions;
        for (String deployments : List.of("ACT_RE_DEPLOYMENT", "FLW_EVENT_DEPLOYMENT")) {
            copy(db, deployments, older, Map.of("DEPLOY_TIME_", "timestamp '2020-01-01 00:00:00'"));
        }
        for (String resources : List.of("ACT_GE_BYTEARRAY", "FLW_EVENT_RESOURCE")) {
            copy(db, resources, older + " and DEPLOYMENT_ID_ is not null", numbered("DEPLOYMENT_ID_"));
        }
        for (String definitions : List.of("ACT_RE_PROCDEF", "FLW_EVENT_DEFINITION", "FLW_CHANNEL_DEFINITION")) {
            db.sql("update " + definitions + " set VERSION_ = " + versions);
            Map<String, String> values = numbered("DEPLOYMENT_ID_");
            values.put("VERSION_", "N");
            copy(db, definitions, older, values);
        }
    }

    private void copyWaits(Db db) throws SQLException {
        String further = "N < " + waits;
        Map<String, String> execution = numbered("PROC_INST_ID_", "ROOT_PROC_INST_ID_");
        copy(db, "ACT_RU_EXECUTION", further + " and PARENT_ID_ is null", execution);
        execution.putAll(numbered("PARENT_ID_"));
        copy(db, "ACT_RU_EXECUTION", further + " and PARENT_ID_ is not null", execution);
        copy(db, "ACT_RU_EVENT_SUBSCR", further, numbered("PROC_INST_ID_", "EXECUTION_ID_"));
        copy(db, "ACT_RU_VARIABLE", further, numbered("PROC_INST_ID_", "EXECUTION_ID_", "TEXT_"));
    }

    /** Returns the expressions that append the number of a copy to these columns. */
    private static Map<String, String> numbered(String... columns) {
        Map<String, String> values = new LinkedHashMap<>();
        for (String column : columns) {
            values.put(column, "concat(" + column + ", '-', N)");
        }
        return values;
    }

    /** Copies rows once for each number {@code N} that meets the condition, with a numbered id and these changes. */
    private static void copy(Db db, String table, String where, Map<String, String> changes) throws SQLException {
        Map<String, String> values = new LinkedHashMap<>();
        try (Connection connection = db.connect();
                Statement statement = connection.createStatement()) {
            ResultSetMetaData columns = statement
                    .executeQuery("select * from " + table + " limit 0")
                    .getMetaData();
            for (int i = 1; i <= columns.getColumnCount(); i++) {
                values.put(columns.getColumnName(i).toUpperCase(Locale.ROOT), columns.getColumnName(i));
            }
        }
        values.putAll(numbered("ID_"));
        values.putAll(changes);
        db.sql("insert into %1$s (%2$s) select %3$s from %1$s, NUMBERS where %4$s"
                .formatted(table, String.join(", ", values.keySet()), String.join(", ", values.values()), where));
    }
}

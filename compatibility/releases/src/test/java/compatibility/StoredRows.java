package compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Records and restores the database rows that a release has written, including its deployment, instances and jobs. A
 * recording has one JSON object for each row. Timestamps are relative to the time of recording, so that no message
 * expires as the file ages.
 */
final class StoredRows {

    private static final String INBOX = "FLW_PUBSUB_INBOX";
    private static final String AUDIT = "FLW_PUBSUB_AUDIT";

    /** The recorded tables, in an insert order that satisfies their foreign keys. Flowable's history is left out. */
    private static final List<String> TABLES = List.of(
            "ACT_RE_DEPLOYMENT",
            "ACT_GE_BYTEARRAY",
            "ACT_RE_PROCDEF",
            "ACT_RU_EXECUTION",
            "ACT_RU_ACTINST",
            "ACT_RU_VARIABLE",
            "ACT_RU_EVENT_SUBSCR",
            "ACT_RU_JOB",
            "ACT_RU_TIMER_JOB",
            "ACT_RU_DEADLETTER_JOB",
            "FLW_EVENT_DEPLOYMENT",
            "FLW_EVENT_RESOURCE",
            "FLW_EVENT_DEFINITION",
            "FLW_CHANNEL_DEFINITION",
            INBOX,
            AUDIT,
            "FLW_PUBSUB_DEDUP",
            "FLW_PUBSUB_LANE",
            "FLW_PUBSUB_MATCH_KEY");

    private static final ObjectMapper JSON = new ObjectMapper();

    private StoredRows() {}

    static void record(Path file, JdbcTemplate jdbc) throws IOException {
        Instant now = Instant.now();
        List<String> lines = new ArrayList<>();
        for (String table : TABLES) {
            String order = table.equals("ACT_RU_EXECUTION") ? "PARENT_ID_ nulls first" : "1";
            for (Map<String, Object> row : jdbc.queryForList("select * from " + table + " order by " + order)) {
                Map<String, Object> line = new LinkedHashMap<>(Map.of("table", table));
                row.forEach((column, value) -> {
                    if (value != null) {
                        line.put(column.toUpperCase(Locale.ROOT), encode(value, now));
                    }
                });
                lines.add(JSON.writeValueAsString(line));
            }
        }
        Files.write(file, lines);
    }

    /**
     * Replaces the plugin's tables with those of the release's own script, and inserts a recording. Flowable's tables
     * must already exist and be empty.
     */
    static void restore(Release release, Path recording, String database, JdbcTemplate jdbc) throws IOException {
        Release.CURRENT.documentedSql("docs/upgrading.md", "remove").forEach(jdbc::execute);
        release.createStatements(database).forEach(jdbc::execute);
        insert(recording, jdbc);
    }

    private static void insert(Path file, JdbcTemplate jdbc) throws IOException {
        OffsetDateTime now = OffsetDateTime.now();
        for (String line : Files.readAllLines(file)) {
            Map<String, Object> row = JSON.readValue(line, new TypeReference<>() {});
            Object table = row.remove("table");
            // An explicit id would not advance the identity column.
            Object generatedId = table.equals(INBOX) || table.equals(AUDIT) ? row.remove("ID_") : null;
            jdbc.update(
                    "insert into %s (%s) values (%s)"
                            .formatted(
                                    table,
                                    String.join(", ", row.keySet()),
                                    String.join(", ", Collections.nCopies(row.size(), "?"))),
                    row.values().stream().map(value -> decode(value, now)).toArray());
            if (generatedId != null) {
                assertThat(jdbc.queryForObject("select max(ID_) from " + table, Integer.class))
                        .isEqualTo(generatedId);
            }
        }
    }

    private static Object encode(Object value, Instant now) {
        if (value instanceof Timestamp time) {
            return Map.of("time", Duration.between(now, time.toInstant()).toString());
        }
        return value instanceof byte[] bytes
                ? Map.of("bytes", Base64.getEncoder().encodeToString(bytes))
                : value;
    }

    private static Object decode(Object value, OffsetDateTime now) {
        if (value instanceof Map<?, ?> typed) {
            return typed.get("time") instanceof String offset
                    ? now.plus(Duration.parse(offset))
                    : Base64.getDecoder().decode((String) typed.get("bytes"));
        }
        return value;
    }

    static Path rows(Release release) {
        return Release.STORED.resolve("rows-" + release.commit + ".jsonl");
    }

    static Path repairs(Release release) {
        return Release.STORED.resolve("repairs-" + release.commit + ".jsonl");
    }
}

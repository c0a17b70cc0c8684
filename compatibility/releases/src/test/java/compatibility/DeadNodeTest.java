package compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.server.PubSubServer;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** Checks that a new node reads the heartbeats of both builds: it releases a dead node's jobs, and no others. */
class DeadNodeTest {

    private static final int THREADS = 8;
    private static final int QUEUED = 4;

    private final PubSubServer pubSub = PubSubServer.start();
    private final List<Process> nodes = new ArrayList<>();
    private JdbcTemplate sql;
    private String url;

    @AfterEach
    void stop() {
        nodes.forEach(node -> node.destroyForcibly().onExit().join());
        pubSub.close();
    }

    @ParameterizedTest
    @CsvSource({"LATEST, CURRENT", "CURRENT, LATEST"})
    void aBusyNodeKeepsItsJobs_andRunsThoseOfADeadNodeOfTheOtherBuild(Release busyBuild, Release dyingBuild)
            throws IOException {
        try (EmbeddedPostgres postgres = EmbeddedPostgres.builder()
                .setPGStartupWait(Duration.ofMinutes(1))
                .start()) {
            url = postgres.getJdbcUrl("postgres", "postgres");
            sql = new JdbcTemplate(postgres.getPostgresDatabase());
            sql.execute("create table BEGUN (OWNER_ varchar(64))");
            Process busy = start(busyBuild, "busy", THREADS + QUEUED);
            awaitCount("BEGUN", THREADS);
            awaitCount("ACT_RU_JOB where LOCK_OWNER_ = 'busy'", THREADS + QUEUED);
            List<String> before = locksOfBusyNode();
            Process dying = start(dyingBuild, "dying", 2);
            awaitCount("BEGUN where OWNER_ = 'dying'", 2);

            dying.destroyForcibly().onExit().join();
            start(Release.CURRENT, "survivor", 0);

            awaitCount("ACT_GE_PROPERTY where VALUE_ = 'dying'", 0);
            assertThat(locksOfBusyNode()).containsAll(before);
            busy.outputWriter().append('\n').flush();
            awaitCount("ACT_RU_TASK", THREADS + QUEUED + 2);
            assertThat(count("BEGUN where OWNER_ = 'busy'")).isEqualTo(THREADS + QUEUED + 2);
        }
    }

    private Process start(Release release, String owner, int orders) throws IOException {
        ProcessBuilder java = release.java(JobsMain.class).redirectOutput(ProcessBuilder.Redirect.DISCARD);
        java.command().addAll(List.of(url, owner, Integer.toString(orders)));
        java.environment().put("GOOGLE_CLOUD_PROJECT", PubSubServer.PROJECT);
        java.environment().put("PUBSUB_EMULATOR_HOST", pubSub.endpoint());
        Process node = java.start();
        nodes.add(node);
        return node;
    }

    private List<String> locksOfBusyNode() {
        return sql.queryForList(
                "select concat(ID_, ' ', REV_) from ACT_RU_JOB where LOCK_OWNER_ = 'busy'", String.class);
    }

    private void awaitCount(String rows, int expected) {
        await(rows).atMost(Duration.ofMinutes(3)).until(() -> count(rows) == expected);
    }

    private int count(String rows) {
        return sql.queryForObject("select count(*) from " + rows, Integer.class);
    }
}

package compatibility;

import com.zaxxer.hikari.HikariDataSource;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.engine.PubSubSettings;
import java.io.IOException;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.flowable.common.engine.impl.persistence.StrongUuidGenerator;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.impl.cfg.StandaloneProcessEngineConfiguration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Runs a node of either build, and starts orders whose step blocks until a line arrives on the standard input. The
 * arguments are the database's URL, the lock owner, and the number of orders. A node without orders runs no jobs,
 * and is the only one that releases the jobs of dead nodes.
 */
public final class JobsMain {

    private static final String PROCESS =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"
                xmlns:flowable="http://flowable.org/bpmn" targetNamespace="test">
              <process id="booking">
                <startEvent id="start"/><sequenceFlow sourceRef="start" targetRef="book"/>
                <serviceTask id="book" flowable:async="true" flowable:expression="${step.run()}"/>
                <sequenceFlow sourceRef="book" targetRef="booked"/><userTask id="booked"/>
              </process>
            </definitions>
            """;

    private final CountDownLatch end = new CountDownLatch(1);
    private final JdbcTemplate sql;
    private final String owner;

    private JobsMain(String url, String owner) {
        this.sql = new JdbcTemplate(new DriverManagerDataSource(url));
        this.owner = owner;
    }

    /** The step. It records its begin outside the job's transaction. */
    public void run() throws InterruptedException {
        sql.update("insert into BEGUN values (?)", owner);
        end.await();
    }

    public static void main(String[] args) throws IOException, ReflectiveOperationException {
        JobsMain step = new JobsMain(args[0], args[1]);
        int orders = Integer.parseInt(args[2]);
        var pool = new HikariDataSource();
        pool.setJdbcUrl(args[0]);
        pool.setMaximumPoolSize(14);
        var configuration = new StandaloneProcessEngineConfiguration();
        configuration.setDataSource(pool);
        configuration.setDatabaseSchemaUpdate("true");
        configuration.setDisableIdmEngine(true);
        configuration.setIdGenerator(new StrongUuidGenerator());
        configuration.setBeans(Map.of("step", step));
        configuration.setAsyncExecutorActivate(orders > 0);
        configuration.setAsyncFailedJobWaitTime(0);
        configuration.getAsyncExecutorConfiguration().setLockOwner(args[1]);
        configuration.getAsyncExecutorConfiguration().setDefaultTimerJobAcquireWaitTime(Duration.ofMillis(200));
        configuration.getAsyncExecutorConfiguration().setDefaultAsyncJobAcquireWaitTime(Duration.ofMillis(200));
        PubSubSettings settings = new PubSubSettings().setReleaseDeadNodeJobs(orders == 0);
        configuration.addConfigurator(new PubSubEngineConfigurator(withFastHeartbeat(settings)));
        ProcessEngine engine = configuration.buildProcessEngine();
        engine.getRepositoryService()
                .createDeployment()
                .addString("p.bpmn20.xml", PROCESS)
                .deploy();
        for (int i = 0; i < orders; i++) {
            engine.getRuntimeService().startProcessInstanceByKey("booking");
        }
        while (System.in.read() >= 0) {
            step.end.countDown();
        }
        Runtime.getRuntime().halt(0);
    }

    /** Lets a node count as silent after four seconds. The interval has no setter. */
    private static PubSubSettings withFastHeartbeat(PubSubSettings settings) throws ReflectiveOperationException {
        Field interval = PubSubSettings.class.getDeclaredField("heartbeatInterval");
        interval.setAccessible(true);
        interval.set(settings, Duration.ofMillis(200));
        return settings;
    }
}

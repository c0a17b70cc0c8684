package io.github.flowablepubsub.starter.outbox;

import com.zaxxer.hikari.HikariDataSource;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.starter.fixtures.SpringBootHost;
import io.github.flowablepubsub.testdb.Database;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.eventregistry.impl.runtime.EventInstanceImpl;
import org.flowable.eventregistry.impl.runtime.EventPayloadInstanceImpl;
import org.flowable.eventregistry.model.EventPayload;
import org.flowable.spring.SpringProcessEngineConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionTemplate;

/** A Spring Boot app that sends events without a job. An event's ordering key is its order. */
final class Shop implements AutoCloseable {
    static final String TOPIC = "placed";

    enum Way {
        /** Sends the text "task". */
        TASK,
        /** Sends the text "registry". */
        REGISTRY
    }

    record BeforeCommit(Runnable work) {}

    record AfterCommit(Runnable work) {}

    static class Listeners {
        @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
        public void on(BeforeCommit event) {
            event.work().run();
        }

        @TransactionalEventListener
        public void on(AfterCommit event) {
            event.work().run();
        }
    }

    final Node node;
    final ApplicationContext context;

    /** What the step of an order does. */
    final Map<String, Runnable> steps = new ConcurrentHashMap<>();

    private final HikariDataSource primary = new HikariDataSource();

    /** Starts the app. It has two data sources if the two databases differ. */
    Shop(Database engine, Database app, String pubSub) {
        Map<Object, Object> beans = new HashMap<>();
        beans.put("listeners", new Listeners());
        beans.put("step", (JavaDelegate)
                execution -> steps.get(execution.getVariable("auftragId")).run());
        if (!app.equals(engine)) {
            primary.setDataSource(app.source());
            primary.setMaximumPoolSize(20);
            primary.setMinimumIdle(0);
            beans.put(SpringBootHost.PRIMARY, primary);
        }
        node = Node.start(engine, Node.settings(pubSub), configuration -> configuration.setBeans(beans));
        context = ((SpringProcessEngineConfiguration) node.engine.getProcessEngineConfiguration())
                .getApplicationContext();
    }

    void deploy() {
        context.getBean(JdbcTemplate.class)
                .execute("create table PURCHASE (ID varchar(99) unique deferrable initially deferred)");
        node.deployEvents(Map.of("p.channel", Models.outbound(TOPIC, "{}"), "p.event", Models.event(TOPIC)));
        String synchronously = "<flowable:sendSynchronously>true</flowable:sendSynchronously>";
        node.deployProcess(
                Models.chain("placing", Models.sendTask("task", TOPIC, TOPIC, synchronously), Models.userTask("pack")));
        node.deployProcess(Models.chain("stepping", Models.service("step", "step")));
    }

    void send(Way way, String order) {
        if (way == Way.TASK) {
            start("placing", order);
            return;
        }
        node.send(
                TOPIC,
                new EventInstanceImpl(
                        TOPIC,
                        List.of(
                                new EventPayloadInstanceImpl(new EventPayload("auftragId", "string"), order),
                                new EventPayloadInstanceImpl(new EventPayload("text", "string"), "registry"))));
    }

    /** Starts a process whose only step does this work. */
    void inStep(String order, Runnable work) {
        steps.put(order, work);
        start("stepping", order);
    }

    private void start(String process, String order) {
        node.engine.getRuntimeService().startProcessInstanceByKey(process, order, Map.of("auftragId", order));
    }

    /** Stores a row whose unique key is checked only within the commit, as at Hibernate's last flush. */
    void store(String order) {
        context.getBean(JdbcTemplate.class).update("insert into PURCHASE values (?)", order);
    }

    void inTransaction(Consumer<TransactionStatus> work) {
        transaction(TransactionDefinition.PROPAGATION_REQUIRED).executeWithoutResult(work);
    }

    TransactionTemplate transaction(int propagation) {
        TransactionTemplate template = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
        template.setPropagationBehavior(propagation);
        return template;
    }

    @Override
    public void close() {
        node.close();
        primary.close();
    }
}

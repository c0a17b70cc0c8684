package io.github.flowablepubsub.system.paths;

import io.github.flowablepubsub.system.paths.Timetable.Order;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.flowable.common.engine.impl.history.HistoryLevel;
import org.flowable.engine.ManagementService;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.impl.cfg.StandaloneInMemProcessEngineConfiguration;
import org.flowable.eventsubscription.api.EventSubscription;
import org.flowable.job.api.Job;

/** Stock Flowable on one thread. It gets each message and deadline at once, or else as soon as it waits for it. */
final class UndisturbedEngine implements AutoCloseable {

    private final Trail trail = new Trail();
    private final ProcessEngine engine;

    UndisturbedEngine() {
        var configuration = new StandaloneInMemProcessEngineConfiguration();
        configuration.setJdbcUrl("jdbc:h2:mem:" + UUID.randomUUID());
        configuration.setDatabaseSchemaUpdate("true");
        configuration.setEngineName("undisturbed");
        configuration.setHistoryLevel(HistoryLevel.NONE);
        configuration.setDisableIdmEngine(true);
        configuration.setBeans(new HashMap<>(Map.of("trail", trail, "deadlines", new Deadlines())));
        engine = configuration.buildProcessEngine();
    }

    Map<Order, List<String>> paths(Timetable timetable) {
        Map<RandomModel, String> definitions = new HashMap<>();
        timetable.models().forEach(model -> definitions.put(model, model.deployTo(engine)));
        RuntimeService runtime = engine.getRuntimeService();
        Map<Order, List<String>> paths = new HashMap<>();
        for (Order order : timetable.orders()) {
            order.start(engine, definitions);
            List<String> happened = new ArrayList<>();
            for (String next : timetable.timeline(order)) {
                happened.add(next);
                boolean moved = true;
                while (moved) {
                    moved = takeOldest(happened);
                }
            }
            paths.put(order, trail.of(order.id()));
            runtime.createProcessInstanceQuery()
                    .excludeSubprocesses(true)
                    .list()
                    .forEach(instance -> runtime.deleteProcessInstance(instance.getId(), "played"));
        }
        return paths;
    }

    /** A message is used up, but a deadline stays passed. */
    private boolean takeOldest(List<String> happened) {
        RuntimeService runtime = engine.getRuntimeService();
        ManagementService jobs = engine.getManagementService();
        List<EventSubscription> waits = runtime.createEventSubscriptionQuery().list();
        List<Job> timers = jobs.createTimerJobQuery().list();
        for (Iterator<String> names = happened.iterator(); names.hasNext(); ) {
            String name = names.next();
            for (Job timer : timers) {
                if (name.equals(deadlineOf(timer))) {
                    jobs.executeJob(jobs.moveTimerToExecutableJob(timer.getId()).getId());
                    return true;
                }
            }
            for (EventSubscription wait : waits) {
                if (name.equals(wait.getEventName())) {
                    runtime.messageEventReceived(name, wait.getExecutionId());
                } else if (name.equals(wait.getEventType())) {
                    runtime.trigger(wait.getExecutionId());
                } else {
                    continue;
                }
                names.remove();
                return true;
            }
        }
        return false;
    }

    private static String deadlineOf(Job timer) {
        return "deadline" + (timer.getDuedate().toInstant().equals(Deadlines.placeholder(0)) ? 0 : 1);
    }

    @Override
    public void close() {
        engine.close();
    }
}

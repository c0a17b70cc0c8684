package io.github.flowablepubsub.model.definitions;

import static io.github.flowablepubsub.lab.Models.flow;

import io.github.flowablepubsub.engine.RuntimeInternals;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.operations.InstanceStatus;
import io.github.flowablepubsub.operations.Sends;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.flowable.engine.ManagementService;

/** Starts one instance of a process for each kind of stall. The lab's async executor must be off. */
final class Stalls {

    static final Map<String, String> OUTBOUND =
            Map.of("requested.event", Models.event("requested"), "requests.channel", Models.outbound("requests", "{}"));

    private static final String LONG_AGO = "timestamp '2020-01-01 00:00:00'";

    private final Lab lab;
    private final String process;
    private final ManagementService jobs;

    /** The instances, by their business key, which is also their correlation key. */
    final Map<String, String> instances = new LinkedHashMap<>();

    /** What the gauges and health show. */
    record Counts(
            long overdue,
            long lateJobs,
            long failingJobs,
            long deadJobs,
            long pendingSends,
            long failingSends,
            long deadSends,
            long stranded) {

        /** The counts of one process with all stalls. Two of its instances are stranded: without a token, and at a join. */
        static final Counts OF_ONE_PROCESS = new Counts(1, 1, 1, 1, 1, 1, 1, 2);

        static Counts on(Node node) {
            long stranded = RuntimeInternals.countStranded(node.pubsub);
            InstanceStatus status = node.pubsub.instanceStatus();
            return new Counts(
                    status.overdue().values().stream()
                            .mapToLong(Long::longValue)
                            .sum(),
                    status.jobBacklog().late(),
                    status.failedJobs().failing(),
                    status.failedJobs().deadLettered(),
                    sends(status, Sends.Channel::pending),
                    sends(status, Sends.Channel::failing),
                    sends(status, Sends.Channel::deadLettered),
                    stranded);
        }

        private static long sends(InstanceStatus status, ToLongFunction<Sends.Channel> count) {
            return status.outbound().stream().mapToLong(count).sum();
        }
    }

    /** Returns a process whose variable {@code to} chooses the activity. It needs the {@link #OUTBOUND} files. */
    static String model(String key, String bookingExpression) {
        StringBuilder content = new StringBuilder("<startEvent id='start'/><exclusiveGateway id='choose'/>")
                .append(flow("start", "choose"))
                .append(Models.catchEvent("wait"))
                .append("<serviceTask id='book' flowable:async='true' flowable:expression='%s'/>"
                        .formatted(bookingExpression))
                .append(Models.sendTask("send", "requested", "requests", ""))
                .append("<parallelGateway id='join'/><userTask id='pack'/><userTask id='invoice'/>")
                .append(flow("pack", "join"))
                .append(flow("wait", "invoice"));
        for (String activity : new String[] {"wait", "book", "send", "join", "pack"}) {
            content.append(
                    """
                    <sequenceFlow sourceRef='choose' targetRef='%1$s'>
                      <conditionExpression>${to == "%1$s"}</conditionExpression>
                    </sequenceFlow>"""
                            .formatted(activity));
        }
        return Models.definitions(key, content.toString());
    }

    Stalls(Lab lab, String process) {
        this.lab = lab;
        this.process = process;
        this.jobs = lab.node.engine.getManagementService();
        start(
                "overdue",
                "wait",
                instance -> set("ACT_RU_EVENT_SUBSCR", "CREATED_ = " + LONG_AGO, "PROC_INST_ID_", instance));
        for (String activity : new String[] {"book", "send"}) {
            start(
                    "late-" + activity,
                    activity,
                    instance -> set("ACT_RU_JOB", "CREATE_TIME_ = " + LONG_AGO, "PROCESS_INSTANCE_ID_", instance));
            start(
                    "failing-" + activity,
                    activity,
                    instance -> set("ACT_RU_JOB", "EXCEPTION_MSG_ = 'failed'", "PROCESS_INSTANCE_ID_", instance));
            start("dead-" + activity, activity, this::deadLetter);
        }
        start("join", "join", instance -> {});
        start("tokenless", "wait", instance -> {
            lab.database.update("delete from ACT_RU_EVENT_SUBSCR where PROC_INST_ID_ = '" + instance + "'");
            lab.database.update("delete from ACT_RU_EXECUTION where PARENT_ID_ = '" + instance + "'");
        });
        start("suspended", "pack", lab.node.engine.getRuntimeService()::suspendProcessInstanceById);
    }

    /** Starts an instance that waits for its message, and returns its key. */
    String startWaiting(String name) {
        return start(name, "wait", instance -> {});
    }

    private String start(String name, String activity, Consumer<String> stall) {
        String key = process + "-" + name;
        String instance = lab.node
                .engine
                .getRuntimeService()
                .startProcessInstanceByKey(process, key, Map.of("auftragId", key, "to", activity))
                .getId();
        instances.put(key, instance);
        stall.accept(instance);
        return key;
    }

    private void deadLetter(String instance) {
        jobs.moveJobToDeadLetterJob(
                jobs.createJobQuery().processInstanceId(instance).singleResult().getId());
    }

    private void set(String table, String assignment, String column, String instance) {
        lab.database.update("update %s set %s where %s = '%s'".formatted(table, assignment, column, instance));
    }
}

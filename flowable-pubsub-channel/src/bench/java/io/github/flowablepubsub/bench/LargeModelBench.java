package io.github.flowablepubsub.bench;

import io.github.flowablepubsub.modelcheck.IgnoredFindings;
import io.github.flowablepubsub.modelcheck.ModelCheckMode;
import io.github.flowablepubsub.modelcheck.deployments.ModelCheck;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures the CPU time of the model check for a large process, and for a process ten times that size. Flowable has
 * already cached both definitions.
 */
final class LargeModelBench {

    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final int NODES_PER_BRANCH = 10;
    private static final int WARM_UP = 30;
    private static final int ROUNDS = 21;
    private static final int TARGET = 15;

    private LargeModelBench() {}

    static Report run(Postgres server) throws Exception {
        int branches = Settings.number("branches", 100);
        try (Node small = Node.quiet(server.create().pool(4));
                Node large = Node.quiet(server.create().pool(4))) {
            deploy(small, branches);
            deploy(large, 10 * branches);
            List<Double> smallTimes = new ArrayList<>();
            List<Double> largeTimes = new ArrayList<>();
            for (int round = -WARM_UP; round < ROUNDS; round++) {
                double one = millis(small);
                double other = millis(large);
                if (round >= 0) {
                    smallTimes.add(one);
                    largeTimes.add(other);
                }
            }
            double ratio = Stats.median(largeTimes) / Stats.median(smallTimes);
            int nodes = branches * NODES_PER_BRANCH;
            return new Report(
                            "models: one large process, CPU time of the checking thread",
                            nodes + " elements, ms",
                            10 * nodes + " elements, ms",
                            "ratio",
                            "at most " + TARGET)
                    .row(
                            Stats.text("%.1f", Stats.median(smallTimes)),
                            Stats.text("%.1f", Stats.median(largeTimes)),
                            Stats.text("%.1f", ratio),
                            Report.verdict(ratio <= TARGET));
        }
    }

    /**
     * Deploys a process with parallel branches. Each branch runs some tasks, and then waits for the same event and
     * correlation key.
     */
    private static void deploy(Node node, int branches) {
        String wait = Models.PROCESS.replaceAll("(?s).*(<extensionElements>.*</extensionElements>).*", "$1");
        StringBuilder process = new StringBuilder("<startEvent id='start'/><parallelGateway id='fork'/>"
                + "<parallelGateway id='join'/>" + flow("start", "fork"));
        for (int branch = 0; branch < branches; branch++) {
            String last = "fork";
            for (int step = 1; step <= NODES_PER_BRANCH; step++) {
                String id = "b" + branch + "s" + step;
                process.append(
                        step < NODES_PER_BRANCH
                                ? "<manualTask id='" + id + "'/>"
                                : "<receiveTask id='" + id + "'>" + wait + "</receiveTask>");
                process.append(flow(last, id));
                last = id;
            }
            process.append(flow(last, "join"));
        }
        node.events()
                .createDeployment()
                .addChannelDefinition("in.channel", Models.channel("in", "in-sub"))
                .addEventDefinition("e.event", Models.EVENT)
                .deploy();
        String start = Models.PROCESS.substring(0, Models.PROCESS.indexOf("<startEvent"));
        node.engine
                .getRepositoryService()
                .createDeployment()
                .addString("large.bpmn20.xml", start + process + "</process></definitions>")
                .deploy();
    }

    private static String flow(String from, String to) {
        return "<sequenceFlow sourceRef='" + from + "' targetRef='" + to + "'/>";
    }

    /**
     * Returns the CPU time of one model check. Creates a new {@code ModelCheck} each time, because each object analyses
     * a process definition only once.
     */
    private static double millis(Node node) {
        ModelCheck check = new ModelCheck(
                node.configuration(),
                node.eventRegistry(),
                () -> false,
                ModelCheckMode.WARN,
                IgnoredFindings.NONE,
                InstantSource.system());
        long start = THREADS.getCurrentThreadCpuTime();
        if (check.checkNow().isEmpty()) {
            throw new IllegalStateException("The ambiguous branches were not found");
        }
        return (THREADS.getCurrentThreadCpuTime() - start) / 1e6;
    }
}

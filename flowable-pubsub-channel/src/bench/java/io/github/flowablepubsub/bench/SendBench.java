package io.github.flowablepubsub.bench;

import com.google.cloud.pubsub.v1.TopicAdminClient;
import com.google.protobuf.ByteString;
import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.server.PubSubServer;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.flowable.engine.ManagementService;
import org.flowable.eventregistry.api.OutboundEvent;
import org.flowable.eventregistry.api.OutboundEventChannelAdapter;
import org.jspecify.annotations.Nullable;

/**
 * Measures send tasks that publish an event to Pub/Sub, run concurrently as the job executor would. Compares them with
 * a direct call of the Pub/Sub client, and with the same task without Pub/Sub.
 */
final class SendBench {

    private static final int WARM_UP = 3;

    private static final String TOPIC = "auftraege";

    private static final String PUBSUB =
            """
            {"key": "auftraege", "channelType": "outbound", "type": "pubsub", "topic": "auftraege",
             "orderingKey": {"eventField": "auftragId"}}
            """;

    private static final String BARE =
            """
            {"key": "auftraege", "channelType": "outbound", "type": "expression", "serializerType": "json",
             "adapterDelegateExpression": "${bare}"}
            """;

    private static final String TO_CHANNEL = "<flowable:channelKey>auftraege</flowable:channelKey>";

    private SendBench() {}

    /** Sends an event. */
    private interface Send {
        void send() throws Exception;
    }

    /** Prepares the sends of one benchmark round, before the timing starts. */
    private interface Sends {
        List<Send> prepare(int events) throws SQLException;
    }

    /**
     * One of the compared ways to send events, with its measurements.
     *
     * @param rates the events per second in each round
     * @param millis the duration of each send
     */
    private record Side(String name, Sends next, List<Double> rates, Collection<Double> millis) {
        Side(String name, Sends next) {
            this(name, next, new ArrayList<>(), new ConcurrentLinkedQueue<>());
        }

        void round(ExecutorService threads, int messages) throws Exception {
            List<Callable<Double>> sends = next.prepare(messages).stream()
                    .<Callable<Double>>map(send -> () -> {
                        long start = System.nanoTime();
                        send.send();
                        return (System.nanoTime() - start) / 1e6;
                    })
                    .toList();
            long start = System.nanoTime();
            List<Future<Double>> sent = threads.invokeAll(sends);
            rates.add(messages * 1e9 / (System.nanoTime() - start));
            for (Future<Double> one : sent) {
                millis.add(one.get());
            }
        }

        void clear() {
            rates.clear();
            millis.clear();
        }
    }

    /**
     * A baseline adapter that only publishes a fixed message: the minimum cost of any channel that publishes within the
     * task.
     */
    public static final class Bare implements OutboundEventChannelAdapter<Object> {
        private volatile Runnable publish = () -> {};

        @Override
        public void sendEvent(OutboundEvent<Object> event) {
            publish.run();
        }

        @Override
        public void sendEvent(Object body, Map<String, Object> headers) {}
    }

    static Report run(Postgres server) throws Exception {
        int messages = Settings.number("messages", 2000);
        int rounds = Settings.number("rounds", 5);
        int threads = Settings.number("threads", 4);
        ExecutorService executor = Executors.newFixedThreadPool(threads);
        Bare bare = new Bare();
        Db ourDb = server.create();
        Db stockDb = server.create();
        Db publishingDb = server.create();
        try (PubSubServer pubsub = PubSubServer.start();
                TopicAdminClient client = PubSubConnection.toEmulator(PubSubServer.PROJECT, pubsub.endpoint())
                        .publisher();
                Node ours = Node.start(
                        ourDb.pool(threads + 6), new PubSubEngineConfigurator(Node.settings(pubsub.endpoint())));
                Node stock = Node.start(stockDb.pool(threads + 6), PubSubEngineConfigurator.disabled());
                Node publishing = Node.start(
                        publishingDb.pool(threads + 6), PubSubEngineConfigurator.disabled(), Map.of("bare", bare))) {
            String topic = pubsub.createTopic(TOPIC);
            PubsubMessage message = PubsubMessage.newBuilder()
                    .setData(ByteString.copyFromUtf8("{\"auftragId\":\"4711\"}"))
                    .build();
            Send publish = () -> client.publish(topic, List.of(message));
            bare.publish = () -> client.publish(topic, List.of(message));
            List<Side> sides = List.of(
                    new Side("ours: the task publishes", jobs(ourDb, ours, PUBSUB, TO_CHANNEL, () -> {})),
                    new Side(
                            "a bare publish, then a task to Flowable's in-memory channel",
                            jobs(stockDb, stock, null, "<flowable:systemChannel/>", publish)),
                    new Side(
                            "the task does a bare publish", jobs(publishingDb, publishing, BARE, TO_CHANNEL, () -> {})),
                    new Side("ours: a start with a synchronous send", starts(ourDb, ours)),
                    new Side("a start whose synchronous send is a bare publish", starts(publishingDb, publishing)));
            for (int round = 1 - WARM_UP; round <= rounds; round++) {
                if (round == 1) {
                    sides.forEach(Side::clear);
                }
                for (int side = 0; side < sides.size(); side++) {
                    sides.get(Math.floorMod(round + side, sides.size())).round(executor, messages);
                }
            }
            return report(sides, threads);
        } finally {
            executor.shutdown();
        }
    }

    private static Report report(List<Side> sides, int threads) {
        Report report = new Report(
                "to send events and have Pub/Sub's confirmation, " + threads + " at once",
                "side",
                "events/s",
                "time, ours to it",
                "p50 ms",
                "p99 ms",
                "rounds");
        double ours = Stats.median(sides.get(0).rates());
        for (Side side : sides) {
            double ratio = Stats.median(side.rates()) / ours;
            report.row(
                    side.name(),
                    Stats.text("%.0f", Stats.median(side.rates())),
                    Stats.text("%.2f", ratio),
                    Stats.text("%.2f", Stats.median(side.millis())),
                    Stats.text("%.2f", Stats.percentile(side.millis(), 99)),
                    Stats.rounds(side.rates(), "%.0f"));
        }
        return report.note(
                "The task's job, or the start of its instance, with the commit. Each event has its own ordering key. Sides take turns, each with an engine and a database of its own; "
                        + WARM_UP + " rounds before only warm up.");
    }

    private static String process(String key, String event, String where) {
        return """
                <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"
                    xmlns:flowable="http://flowable.org/bpmn" targetNamespace="bench">
                  <process id="%s">
                    <startEvent id="start"/>
                    <sequenceFlow sourceRef="start" targetRef="senden"/>
                    <serviceTask id="senden" flowable:type="send-event"><extensionElements>
                      <flowable:eventType>%s</flowable:eventType>
                      <flowable:eventInParameter source="${auftragId}" target="auftragId"/>
                      %s
                    </extensionElements></serviceTask>
                    <sequenceFlow sourceRef="senden" targetRef="rechnung"/>
                    <userTask id="rechnung"/>
                  </process>
                </definitions>
                """
                .formatted(key, event, where);
    }

    /** Deploys a process that sends synchronously to the channel of {@link #jobs}. Each send starts an instance. */
    private static Sends starts(Db db, Node node) {
        String where = TO_CHANNEL + "<flowable:sendSynchronously>true</flowable:sendSynchronously>";
        node.engine
                .getRepositoryService()
                .createDeployment()
                .addString("sofort.bpmn20.xml", process("sofort", "aussen", where))
                .deploy();
        Send start = () -> node.engine
                .getRuntimeService()
                .startProcessInstanceByKey(
                        "sofort", Map.of("auftragId", UUID.randomUUID().toString()));
        return events -> {
            db.sql("vacuum analyze", "checkpoint");
            return Collections.nCopies(events, start);
        };
    }

    /**
     * Deploys a process with a send task. Each round starts instances, and runs {@code first} before each instance's
     * job.
     */
    private static Sends jobs(Db db, Node node, @Nullable String channel, String where, Send first) {
        String key = channel == null ? "innen" : "aussen";
        var deployment = node.engine
                .getRepositoryService()
                .createDeployment()
                .addString(
                        key + ".event",
                        "{\"key\": \"" + key + "\", \"payload\": [{\"name\": \"auftragId\", \"type\": \"string\"}]}")
                .addString(key + ".bpmn20.xml", process(key, key, where));
        if (channel != null) {
            deployment.addString("auftraege.channel", channel);
        }
        deployment.deploy();
        ManagementService management = node.engine.getManagementService();
        return events -> {
            IntStream.range(0, events).parallel().forEach(i -> node.engine
                    .getRuntimeService()
                    .startProcessInstanceByKey(
                            key, Map.of("auftragId", UUID.randomUUID().toString())));
            db.sql("vacuum analyze", "checkpoint"); // Flowable's own statements need fresh statistics
            return management.createJobQuery().list().stream()
                    .<Send>map(job -> () -> {
                        first.send();
                        management.executeJob(job.getId());
                    })
                    .toList();
        };
    }
}

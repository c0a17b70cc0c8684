package io.github.flowablepubsub.bench;

import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.crash.TcpProxy;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** What many idle channels cost, after each has had a message. */
final class ChannelsBench {
    private ChannelsBench() {}

    static Report run(Postgres server) throws Exception {
        int count = Settings.number("channels", 50);
        Report report = new Report(
                count + " idle channels", "threads of the JVM", "Pub/Sub connections", "statements a minute");
        try (Scenario scenario = new Scenario(server);
                TcpProxy proxy = new TcpProxy(scenario.pubsub.port())) {
            Node node = scenario.addNode(
                    10, settings -> settings.setConnection(PubSubConnection.toEmulator("sample", proxy.endpoint())));
            List<String> more = Scenario.start(node, "channel", count - 1);
            more.forEach(scenario::subscribe);
            node.deploy(more.toArray(String[]::new));
            more.forEach(channel -> scenario.pubsub.publish(channel, Models.completion(channel)));
            scenario.db.await("select count(*) from FLW_PUBSUB_INBOX where STATE_ = 'DONE'", more.size(), 60);
            Thread.sleep(65_000); // what follows a deployment is over
            scenario.counting.on(true);
            Thread.sleep(60_000);
            long statements = scenario.counting.counts().entrySet().stream()
                    .filter(calls -> !calls.getKey().matches("commit|rollback"))
                    .mapToLong(Map.Entry::getValue)
                    .sum();
            Map<Boolean, Long> threads = Thread.getAllStackTraces().keySet().stream()
                    .collect(Collectors.partitioningBy(
                            thread -> thread.getName().equals("proxy"), Collectors.counting()));
            // The proxy has two threads for each connection.
            report.row(threads.get(false), threads.get(true) / 2, statements);
        }
        return report.note("The threads include those of Flowable and of the Pub/Sub test server.");
    }
}

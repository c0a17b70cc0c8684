package io.github.flowablepubsub.bench;

import io.github.flowablepubsub.engine.PubSubEngineConfigurator;

/** Measures the throughput of a channel with a look-up, beside the same code in a plain subscriber. */
final class LookupBench {

    private LookupBench() {}

    static Report run(Postgres server) throws Exception {
        try (Scenario ours = new Scenario(server);
                Scenario theirs = new Scenario(server);
                Node plain = Node.start(
                        theirs.counting.wrap(theirs.db.pool(EndToEndBench.POOL)),
                        PubSubEngineConfigurator.disabled())) {
            Node node = new OrderLookup().addNodeTo(ours, EndToEndBench.POOL);
            OrderLookup.deployProcess(plain);
            theirs.addStep(plain);
            Client client = Client.start(theirs.pubsub.endpoint(), Models.CHANNEL + "-sub", (message, reply) -> {
                theirs.delivered(OrderLookup.receive(
                        plain.engine.getRuntimeService(), message.getData().toStringUtf8()));
                reply.ack();
            });
            try (client) {
                return EndToEndBench.compare(
                        new EndToEndBench.Contender(
                                "our channel with a look-up",
                                ours,
                                (prefix, count) -> OrderLookup.startOrders(node, prefix, count)),
                        new EndToEndBench.Contender(
                                "the same code, then ack",
                                theirs,
                                (prefix, count) -> OrderLookup.startOrders(plain, prefix, count)));
            }
        }
    }
}

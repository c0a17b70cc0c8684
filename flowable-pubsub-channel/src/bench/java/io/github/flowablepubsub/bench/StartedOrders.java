package io.github.flowablepubsub.bench;

import io.github.flowablepubsub.bench.EndToEndBench.Contender;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** A model of {@code end-to-end}: each message starts an instance, which runs to a user task. */
final class StartedOrders {

    static final String PROCESS =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"
                xmlns:flowable="http://flowable.org/bpmn" targetNamespace="bench">
              <process id="auftrag">
                <startEvent id="start">
                  <extensionElements>
                    <flowable:eventType>auftragAbgeschlossen</flowable:eventType>
                    <flowable:eventOutParameter source="auftragId" target="auftragId"/>
                    <flowable:eventOutParameter source="erledigtePositionen" target="erledigtePositionen"/>
                  </extensionElements>
                </startEvent>
                <sequenceFlow sourceRef="start" targetRef="betrag"/>
                <serviceTask id="betrag" flowable:expression="${erledigtePositionen * 40}"
                    flowable:resultVariableName="betrag"/>
                <sequenceFlow sourceRef="betrag" targetRef="rechnung"/>
                <userTask id="rechnung"/>
              </process>
            </definitions>
            """;

    private StartedOrders() {}

    static Report compare(Postgres server) throws Exception {
        try (Scenario ours = new Scenario(server);
                Scenario theirs = new Scenario(server);
                Stock stock =
                        new Stock(theirs.counting.wrap(theirs.db.pool(EndToEndBench.POOL)), Node::start, PROCESS)) {
            ours.addNode(
                    EndToEndBench.POOL,
                    settings -> settings,
                    Map.of(),
                    node -> node.deployWith(PROCESS, Models.CHANNEL));
            theirs.addStep(stock.node);
            Client client = EndToEndBench.subscribe(theirs, stock);
            try (client) {
                return EndToEndBench.compareAt(
                        "rechnung",
                        new Contender(EndToEndBench.OURS, ours, StartedOrders::ids),
                        new Contender(EndToEndBench.SUBSCRIBER, theirs, StartedOrders::ids));
            }
        }
    }

    static List<String> ids(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }
}

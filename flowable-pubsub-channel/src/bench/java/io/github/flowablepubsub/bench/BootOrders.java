package io.github.flowablepubsub.bench;

import io.github.flowablepubsub.bench.EndToEndBench.Contender;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.flowable.engine.ProcessEngine;
import org.flowable.spring.SpringProcessEngineConfiguration;
import org.flowable.spring.boot.EngineConfigurationConfigurer;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/**
 * A model of {@code end-to-end}, under Spring Boot: an order with twenty variables waits at a task with a boundary
 * timer, and its next step is asynchronous.
 */
final class BootOrders {

    static final String PROCESS =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"
                xmlns:flowable="http://flowable.org/bpmn" targetNamespace="bench">
              <process id="auftrag">
                <startEvent id="start"/>
                <sequenceFlow sourceRef="start" targetRef="warten"/>
                <receiveTask id="warten">
                  <extensionElements>
                    <flowable:eventType>auftragAbgeschlossen</flowable:eventType>
                    <flowable:eventCorrelationParameter name="auftragId" value="${auftragId}"/>
                    <flowable:eventOutParameter source="erledigtePositionen" target="erledigtePositionen"/>
                  </extensionElements>
                </receiveTask>
                <boundaryEvent id="frist" attachedToRef="warten">
                  <timerEventDefinition><timeDuration>P7D</timeDuration></timerEventDefinition>
                </boundaryEvent>
                <sequenceFlow sourceRef="frist" targetRef="mahnen"/>
                <userTask id="mahnen"/>
                <sequenceFlow sourceRef="warten" targetRef="betrag"/>
                <serviceTask id="betrag" flowable:async="true" flowable:expression="${erledigtePositionen * v2}"
                    flowable:resultVariableName="betrag"/>
                <sequenceFlow sourceRef="betrag" targetRef="rechnung"/>
                <userTask id="rechnung"/>
              </process>
            </definitions>
            """;

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class App {
        @Bean
        EngineConfigurationConfigurer<SpringProcessEngineConfiguration> withPlugin(PubSubEngineConfigurator plugin) {
            return engine -> engine.addConfigurator(plugin);
        }
    }

    private BootOrders() {}

    static Report compare(Postgres server) throws Exception {
        try (Scenario ours = new Scenario(server);
                Scenario theirs = new Scenario(server);
                Stock stock = new Stock(
                        theirs.counting.wrap(theirs.db.pool(EndToEndBench.POOL)), BootOrders::boot, PROCESS)) {
            ours.starter = BootOrders::boot;
            Node node = ours.addNode(
                    EndToEndBench.POOL,
                    settings -> settings,
                    Map.of(),
                    each -> each.deployWith(PROCESS, Models.CHANNEL));
            theirs.addStep(stock.node);
            Client client = EndToEndBench.subscribe(theirs, stock);
            try (client) {
                return EndToEndBench.compareAt(
                        "rechnung",
                        new Contender(EndToEndBench.OURS, ours, (prefix, count) -> start(node, prefix, count)),
                        new Contender(
                                EndToEndBench.SUBSCRIBER, theirs, (prefix, count) -> start(stock.node, prefix, count)));
            }
        }
    }

    /** Starts an app with Flowable's own starter, whose job executor is on. */
    static Node boot(DataSource pool, PubSubEngineConfigurator plugin, Map<Object, Object> beans) {
        ConfigurableApplicationContext app = new SpringApplicationBuilder(App.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .logStartupInfo(false)
                .properties("namastack.outbox.enabled=false", "spring.jmx.enabled=false")
                .initializers(context -> {
                    context.getBeanFactory().registerSingleton("dataSource", pool);
                    context.getBeanFactory().registerSingleton("plugin", plugin);
                    beans.forEach((name, bean) -> context.getBeanFactory().registerSingleton((String) name, bean));
                })
                .run();
        return new Node(app.getBean(ProcessEngine.class), plugin, pool, app::close);
    }

    static List<String> start(Node node, String prefix, int count) {
        List<String> orders = StartedOrders.ids(prefix, count);
        orders.parallelStream().forEach(order -> {
            Map<String, Object> variables = new HashMap<>(Map.of("auftragId", order));
            for (int i = 1; i < 20; i++) {
                variables.put("v" + i, i % 2 == 0 ? (Object) i : "value " + i + " of " + order);
            }
            node.engine.getRuntimeService().startProcessInstanceByKey("auftrag", variables);
        });
        return orders;
    }
}

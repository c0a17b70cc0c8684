package io.github.flowablepubsub.starter.manual;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.cloud.pubsub.v1.MessageReceiver;
import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.flowable.engine.HistoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.runtime.Execution;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The app of {@code docs/look-up.md}, with the subscriber and the look-up that replaces it.
 * {@code ReadmeTest} checks that the page shows this code.
 */
class ListenerApp {

    /** Printed by a node that has written an invoice, and now hangs before the commit. */
    static final String HANGS = "The invoice is written, and not committed";

    @JsonIgnoreProperties(ignoreUnknown = true)
    record OrderMessage(String type, String orderId, boolean express, boolean rejected) {

        static OrderMessage parse(byte[] body) {
            try {
                return new ObjectMapper().readValue(body, OrderMessage.class);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Bean
    MessageReceiver subscriber(RuntimeService runtime, HistoryService history) {
        return (message, reply) -> {
            OrderMessage order = OrderMessage.parse(message.getData().toByteArray());
            if (order.type().equals("placed")) {
                startUnlessKnown(runtime, history, order.orderId(), order.express());
                reply.ack();
                return;
            }
            Execution waiting = runtime.createExecutionQuery()
                    .processInstanceBusinessKey(order.orderId(), true)
                    .activityId(receiveTaskOf(order))
                    .singleResult();
            if (waiting == null) {
                reply.nack();
                return;
            }
            runtime.trigger(waiting.getId(), Map.of("accepted", !order.rejected()));
            reply.ack();
        };
    }

    @Bean
    ReceiverLookup orders(RuntimeService runtime, HistoryService history) {
        return message -> {
            String orderId = (String) message.fields().get("orderId");
            OrderMessage order = OrderMessage.parse(message.body());
            if (order.type().equals("placed")) {
                Runnable start = () -> startUnlessKnown(runtime, history, orderId, order.express());
                return Optional.of(Delivery.withoutInstance(start));
            }
            Execution waiting = runtime.createExecutionQuery()
                    .processInstanceBusinessKey(orderId, true)
                    .activityId(receiveTaskOf(order))
                    .singleResult();
            if (waiting == null) {
                return Optional.empty();
            }
            Runnable trigger = () -> runtime.trigger(waiting.getId(), Map.of("accepted", !order.rejected()));
            return Optional.of(Delivery.toInstance(waiting.getProcessInstanceId(), trigger));
        };
    }

    static String receiveTaskOf(OrderMessage order) {
        return switch (order.type()) {
            case "signed" -> "awaitSignature";
            case "shipped" -> "awaitShipment";
            default -> throw new IllegalArgumentException("Unknown type " + order.type());
        };
    }

    static void startUnlessKnown(RuntimeService runtime, HistoryService history, String orderId, boolean express) {
        var known = history.createHistoricProcessInstanceQuery().processInstanceBusinessKey(orderId);
        if (known.count() == 0) {
            runtime.startProcessInstanceByKey(express ? "express-order" : "standard-order", orderId);
        }
    }

    @Bean
    JavaDelegate bill(JdbcTemplate sql, Environment properties) {
        return execution -> {
            String order = execution.getProcessInstanceBusinessKey();
            String process = execution.getProcessDefinitionId().replaceAll("-.*", "");
            sql.update("insert into INVOICE values (?)", process + " " + order);
            if (order.equals(properties.getProperty("test.hang-at"))) {
                System.out.println(HANGS);
                Uninterruptibles.awaitUninterruptibly(new CountDownLatch(1));
            }
        };
    }

    static ConfigurableApplicationContext start(String... arguments) {
        return new SpringApplicationBuilder(TestApp.App.class, ListenerApp.class)
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.datasource.username=postgres",
                        "spring.main.banner-mode=off",
                        "flowable.pubsub.project-id=sample",
                        "flowable.pubsub.relay.sweep-interval=500ms",
                        "flowable.check-process-definitions=false",
                        "flowable.eventregistry.deploy-resources=false",
                        "flowable.cmmn.deploy-resources=false")
                .run(arguments);
    }

    /** Runs a node in a JVM of its own, until it is killed or its standard input is closed. */
    public static void main(String[] arguments) throws IOException {
        start(arguments);
        System.in.transferTo(OutputStream.nullOutputStream());
        Runtime.getRuntime().halt(0);
    }
}

package io.github.flowablepubsub.starter.soak;

import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import java.io.IOException;
import java.io.OutputStream;
import java.util.stream.Stream;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * A Spring Boot application that {@link SoakTest} runs in a separate JVM. The JVM exits when its standard input is
 * closed.
 */
final class SoakNode {
    private SoakNode() {}

    public static void main(String[] args) throws IOException {
        Thread application = new Thread(() -> run(args));
        application.setUncaughtExceptionHandler(
                (thread, failure) -> Runtime.getRuntime().halt(1));
        application.start();
        System.in.transferTo(OutputStream.nullOutputStream());
        Runtime.getRuntime().halt(0);
    }

    private static void run(String[] args) {
        var app = new SpringApplicationBuilder(TestApp.App.class)
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.datasource.username=postgres",
                        "flowable.pubsub.project-id=sample",
                        "flowable.history-level=none",
                        // Shortens job locks. By default, the jobs of a killed node stay locked for an hour.
                        "flowable.process.async.executor.async-job-lock-time=PT20S",
                        "flowable.process.async.executor.timer-lock-time=PT20S",
                        "flowable.process.async.executor.reset-expired-jobs-interval=PT2S",
                        "flowable.process.async.executor.default-async-job-acquire-wait-time=PT1S",
                        "flowable.process.async.executor.default-timer-job-acquire-wait-time=PT1S",
                        "flowable.check-process-definitions=false",
                        "flowable.eventregistry.deploy-resources=false",
                        "flowable.cmmn.deploy-resources=false")
                .initializers((GenericApplicationContext beans) -> {
                    beans.registerBean("book", JavaDelegate.class, () -> book(beans.getBean(JdbcTemplate.class)));
                    beans.registerBean("bill", JavaDelegate.class, () -> bill(beans.getBean(JdbcTemplate.class)));
                })
                .run(args);
        if (app.getBean(RepositoryService.class).createDeploymentQuery().count() == 0) {
            deploy(app);
        }
    }

    private static JavaDelegate book(JdbcTemplate sql) {
        return execution -> sql.update(
                "insert into LEDGER (ORDER_, TEXT_) values (?, ?)",
                execution.getVariable("auftragId"),
                execution.getVariable("text"));
    }

    private static JavaDelegate bill(JdbcTemplate sql) {
        return execution -> sql.update("insert into INVOICE values (?)", execution.getVariable("auftragId"));
    }

    /**
     * Deploys the models. An {@code open} event starts an order process, which receives {@code item} and {@code note}
     * events in any sequence until {@code close} arrives. The process then sends an event that starts the invoice
     * process.
     */
    private static void deploy(ConfigurableApplicationContext app) {
        var events = app.getBean(EventRepositoryService.class).createDeployment();
        Stream.of("open", "item", "note", "close", "invoice")
                .forEach(event -> events.addEventDefinition(event + ".event", Models.event(event)));
        String deduplication = "{\"deduplication\": {\"key\": \"attribute:flowable-event-id\"}}";
        events.addChannelDefinition("invoices.channel", Models.outbound("invoices", "{}"))
                .addChannelDefinition(
                        "billing.channel",
                        Models.channel("billing", "invoices-sub", deduplication, "{\"fixedValue\": \"invoice\"}", ""))
                .addChannelDefinition(
                        "orders.channel", Models.channel("orders", "orders-sub", "{}", "{\"jsonField\": \"type\"}", ""))
                .deploy();
        String boundary = "attachedToRef=\"close\" cancelActivity=\"false\"";
        String process = start("open")
                + booked("open")
                + Models.flow("openBooked", "close")
                + receiver("receiveTask", "close", "")
                + Models.sendTask("send", "invoice", "invoices", "")
                + Models.flow("closeBooked", "send")
                + receiver("boundaryEvent", "item", boundary)
                + receiver("boundaryEvent", "note", boundary);
        String invoice = start("invoice") + Models.service("bill", "bill") + Models.flow("invoice", "bill");
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addString("invoice.bpmn20.xml", Models.definitions("billing", invoice))
                .addString("order.bpmn20.xml", Models.definitions("order", process))
                .deploy();
    }

    private static String start(String event) {
        return """
                <startEvent id="%s"><extensionElements>
                  <flowable:eventType>%s</flowable:eventType>
                  <flowable:eventOutParameter source="auftragId" target="auftragId"/>
                  <flowable:eventOutParameter source="text" target="text"/>
                </extensionElements></startEvent>
                """
                .formatted(event, event);
    }

    private static String receiver(String element, String event, String attributes) {
        String extensions = Models.eventOf(event)
                .replace(
                        "</extensionElements>",
                        "<flowable:eventOutParameter source=\"text\" target=\"text\"/></extensionElements>");
        return "<%s id=\"%s\" %s>%s</%s>".formatted(element, event, attributes, extensions, element) + booked(event);
    }

    private static String booked(String id) {
        return Models.service(id + "Booked", "book") + Models.flow(id, id + "Booked");
    }
}

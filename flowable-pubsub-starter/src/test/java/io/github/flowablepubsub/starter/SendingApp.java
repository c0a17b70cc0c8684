package io.github.flowablepubsub.starter;

import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.Sends;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.Map;
import org.flowable.common.engine.impl.runtime.Clock;
import org.flowable.common.spring.async.SpringAsyncTaskExecutor;
import org.flowable.engine.ProcessEngine;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.flowable.job.service.impl.asyncexecutor.AsyncExecutor;
import org.flowable.spring.SpringProcessEngineConfiguration;
import org.flowable.spring.boot.EngineConfigurationConfigurer;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * An app that publishes events, with a pool of ten database connections. Each job runs on its own thread, as it would
 * with virtual threads.
 */
record SendingApp(ConfigurableApplicationContext context) implements AutoCloseable {

    static SendingApp start(String database, String pubSub, Clock clock) {
        return new SendingApp(new SpringApplicationBuilder(TestApp.App.class)
                .web(WebApplicationType.NONE)
                .initializers((GenericApplicationContext beans) -> {
                    beans.registerBean(Jobs.class, () -> new Jobs(clock));
                    beans.registerBean(MeterRegistry.class, () -> new SimpleMeterRegistry());
                })
                .properties(
                        "spring.main.banner-mode=off",
                        "spring.datasource.url=jdbc:h2:mem:" + database,
                        "flowable.pubsub.project-id=sample",
                        "flowable.pubsub.emulator-host=" + pubSub,
                        "flowable.pubsub.subscriber.enabled=false",
                        "flowable.pubsub.relay.sweep-interval=100ms")
                .run());
    }

    private record Jobs(Clock clock) implements EngineConfigurationConfigurer<SpringProcessEngineConfiguration> {
        @Override
        public void configure(SpringProcessEngineConfiguration engine) {
            engine.setClock(clock);
            AsyncExecutor executor = engine.getAsyncExecutor();
            executor.setTaskExecutor(new SpringAsyncTaskExecutor(new SimpleAsyncTaskExecutor()));
            executor.setDefaultTimerJobAcquireWaitTimeInMillis(100);
            executor.setDefaultAsyncJobAcquireWaitTimeInMillis(100);
        }
    }

    /**
     * Deploys an outbound channel for the topic {@code name}, and a process that sends the texts "first" and "second"
     * on that channel.
     */
    void deploy(String name, String publisher, String taskExtensions) {
        context.getBean(EventRepositoryService.class)
                .createDeployment()
                .addEventDefinition("sent.event", Models.event("sent"))
                .addChannelDefinition(name + ".channel", Models.outbound(name, publisher))
                .deploy();
        String process = Models.chain(
                name,
                Models.sendTask("first", "sent", name, taskExtensions),
                Models.sendTask("second", "sent", name, taskExtensions));
        engine().getRepositoryService()
                .createDeployment()
                .addString(name + ".bpmn20.xml", process)
                .deploy();
    }

    /** Starts instances in one transaction, so that their jobs begin together. */
    void startOrders(String process, int orders) {
        context.getBean(TransactionTemplate.class).executeWithoutResult(transaction -> {
            for (int order = 0; order < orders; order++) {
                engine().getRuntimeService().startProcessInstanceByKey(process, Map.of("auftragId", "o" + order));
            }
        });
    }

    List<Sends.Send> unsent(String channel) {
        return inbox().sends(1000).unsent().stream()
                .filter(send -> send.channel().equals(channel))
                .toList();
    }

    ProcessEngine engine() {
        return context.getBean(ProcessEngine.class);
    }

    AsyncExecutor executor() {
        return engine().getProcessEngineConfiguration().getAsyncExecutor();
    }

    PubSubInboxService inbox() {
        return context.getBean(PubSubEngineConfigurator.class).runtime().inbox();
    }

    @Override
    public void close() {
        context.close();
    }
}

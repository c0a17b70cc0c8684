package io.github.flowablepubsub.lab;

import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import java.util.ServiceLoader;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;

/** What runs the engines of tests: a plain JVM here, Spring Boot when the starter's build runs the same tests. */
public interface Host {
    Host CURRENT = ServiceLoader.load(Host.class).findFirst().orElse((configuration, plugin) -> {
        ProcessEngine engine = configuration.buildProcessEngine();
        return new Running(engine, engine::close);
    });

    record Running(ProcessEngine engine, Runnable stop) {}

    Running start(ProcessEngineConfigurationImpl configuration, PubSubEngineConfigurator plugin);

    /** Whether it puts a pool of its own around the configuration's data source. */
    default boolean poolsConnections() {
        return false;
    }
}

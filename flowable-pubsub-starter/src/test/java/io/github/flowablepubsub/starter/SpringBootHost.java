package io.github.flowablepubsub.starter;

import com.zaxxer.hikari.HikariDataSource;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.lab.Host;
import java.util.Map;
import org.apache.ibatis.datasource.pooled.PooledDataSource;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.spring.SpringProcessEngineConfiguration;
import org.flowable.spring.boot.EngineConfigurationConfigurer;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;

/**
 * Runs the channel module's failure and outage tests in the set-up that most users have: the starter, Spring's
 * transaction manager and HikariCP.
 */
public final class SpringBootHost implements Host {
    @Override
    public Running start(ProcessEngineConfigurationImpl wanted, PubSubEngineConfigurator plugin) {
        // Keeps Spring Boot from resetting Logback, which would remove the appenders through which tests read the log.
        LoggingSystem logging = LoggingSystem.get(getClass().getClassLoader());
        logging.setLogLevel(LoggingSystem.ROOT_LOGGER_NAME, LogLevel.WARN);
        logging.setLogLevel("io.github.flowablepubsub", LogLevel.INFO);
        System.setProperty(LoggingSystem.SYSTEM_PROPERTY, LoggingSystem.NONE);
        try {
            return run(wanted, plugin);
        } finally {
            System.clearProperty(LoggingSystem.SYSTEM_PROPERTY);
        }
    }

    private static Running run(ProcessEngineConfigurationImpl wanted, PubSubEngineConfigurator plugin) {
        ConfigurableApplicationContext context = new SpringApplicationBuilder(TestApp.App.class)
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.main.banner-mode=off",
                        "flowable.check-process-definitions=false",
                        "flowable.eventregistry.deploy-resources=false",
                        "flowable.cmmn.deploy-resources=false",
                        "flowable.async-executor-activate=" + wanted.isAsyncExecutorActivate())
                .properties(
                        wanted.getDatabaseSchema() == null
                                ? Map.of()
                                : Map.of("flowable.database-schema", wanted.getDatabaseSchema()))
                .initializers((GenericApplicationContext beans) -> register(beans, wanted, plugin))
                .run();
        return new Running(context.getBean(ProcessEngine.class), context::close);
    }

    private static void register(
            GenericApplicationContext beans, ProcessEngineConfigurationImpl wanted, PubSubEngineConfigurator plugin) {
        beans.registerBean(PubSubEngineConfigurator.class, () -> plugin);
        beans.registerBean(HikariDataSource.class, () -> {
            HikariDataSource pool = new HikariDataSource();
            pool.setDataSource(wanted.getDataSource());
            if (wanted.getDataSource() instanceof PooledDataSource sized) {
                pool.setMaximumPoolSize(sized.getPoolMaximumActiveConnections());
            }
            return pool;
        });
        if (wanted.getBeans() != null) {
            wanted.getBeans().forEach((name, bean) -> beans.getBeanFactory().registerSingleton(name.toString(), bean));
        }
        beans.registerBean(Extensions.class, () -> new Extensions(wanted));
    }

    private record Extensions(ProcessEngineConfigurationImpl wanted)
            implements EngineConfigurationConfigurer<SpringProcessEngineConfiguration> {
        @Override
        public void configure(SpringProcessEngineConfiguration engine) {
            engine.setCustomMybatisMappers(wanted.getCustomMybatisMappers());
            engine.setCustomPreCommandInterceptors(wanted.getCustomPreCommandInterceptors());
            engine.setParallelMultiInstanceAsyncLeave(wanted.isParallelMultiInstanceAsyncLeave());
            engine.setEnableHistoricTaskLogging(wanted.isEnableHistoricTaskLogging());
        }
    }

    @Override
    public boolean poolsConnections() {
        return true;
    }
}

package compatibility;

import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import java.io.IOException;
import javax.sql.DataSource;
import org.flowable.engine.ProcessEngine;
import org.flowable.spring.SpringProcessEngineConfiguration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.io.Resource;
import org.springframework.transaction.PlatformTransactionManager;

/** Adds the Pub/Sub channel to an engine that the app builds itself. */
@Configuration
class EngineConfiguration {

    @Bean
    SpringProcessEngineConfiguration processEngineConfiguration(
            ApplicationContext context, DataSource dataSource, PlatformTransactionManager transactions)
            throws IOException {
        var configuration = new SpringProcessEngineConfiguration();
        configuration.setDataSource(dataSource);
        configuration.setTransactionManager(transactions);
        configuration.setDatabaseSchemaUpdate("true");
        configuration.setDeploymentResources(context.getResources("classpath*:/processes/*"));
        configuration.setAsyncExecutorActivate(true);
        return configuration;
    }

    @Bean(destroyMethod = "close")
    @ConditionalOnMissingClass("org.flowable.app.engine.AppEngine")
    ProcessEngine processEngine(
            SpringProcessEngineConfiguration configuration,
            ObjectProvider<PubSubEngineConfigurator> pubSub,
            ApplicationContext context)
            throws IOException {
        // The bean is missing with flowable.pubsub.enabled=false.
        configuration.addConfigurator(pubSub.getIfAvailable(PubSubEngineConfigurator::disabled));
        ProcessEngine engine = configuration.buildProcessEngine();

        var deployment = engine.getRepositoryService().createDeployment().name("eventregistry");
        for (Resource file : context.getResources("classpath*:/eventregistry/*")) {
            deployment.addBytes(file.getFilename(), file.getContentAsByteArray());
        }
        deployment.enableDuplicateFiltering().deploy();
        return engine;
    }
}

package io.github.flowablepubsub.starter;

import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.starter.endpoint.InboxAccess;
import io.github.flowablepubsub.starter.endpoint.InboxEndpoint;
import io.github.flowablepubsub.starter.endpoint.InboxRequests;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvokerAdvisor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/**
 * Auto-configures the Actuator endpoint {@code pubsubinbox} and its console, if Actuator is on the class path. The
 * endpoint is reachable only if the application exposes it.
 */
@AutoConfiguration(after = PubSubAutoConfiguration.class)
@ConditionalOnClass(Endpoint.class)
@ConditionalOnBean(PubSubInboxService.class)
public class InboxEndpointAutoConfiguration {

    /** Creates the endpoint, unless the application defines its own bean of that type. */
    @Bean
    @ConditionalOnMissingBean
    InboxEndpoint pubSubInboxEndpoint(
            PubSubInboxService service, PubSubEngineConfigurator plugin, PubSubProperties properties) {
        PubSubProperties.Admin admin = properties.admin();
        return new InboxEndpoint(service, plugin, admin.showPayload(), admin.showVariables(), InboxAccess.of(admin));
    }

    @Bean
    OperationInvokerAdvisor pubSubInboxRequests(PubSubProperties properties) {
        return new InboxRequests(InboxAccess.of(properties.admin()));
    }
}

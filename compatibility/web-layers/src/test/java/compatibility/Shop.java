package compatibility;

import io.github.flowablepubsub.server.PubSubServer;
import java.net.URI;
import java.net.http.HttpRequest;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.util.ClassUtils;

/** An app on the web layer of the class path. */
@SpringBootConfiguration
@EnableAutoConfiguration
@Import(Shop.Stock.class)
class Shop {

    private static final String JERSEY_CONFIG = "org.glassfish.jersey.server.ResourceConfig";

    /** Is written by the app's mapper, and so shows that the app's JSON settings apply. */
    @Endpoint(id = "stock")
    public static class Stock {
        @ReadOperation
        public Map<String, Long> read() {
            return Map.of("desks", 2L);
        }
    }

    static ConfigurableApplicationContext start(PubSubServer pubSub, Stream<String> settings) {
        Stream<String> common = Stream.of(
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--spring.datasource.url=jdbc:h2:mem:shop;DB_CLOSE_DELAY=-1;OPTIMIZE_REUSE_RESULTS=FALSE",
                "--management.endpoints.web.exposure.include=health,stock,pubsubinbox",
                "--management.endpoint.health.show-details=always",
                "--flowable.pubsub.admin.require-login=false",
                "--flowable.pubsub.admin.show-payload=true",
                "--flowable.pubsub.project-id=" + PubSubServer.PROJECT,
                "--flowable.pubsub.emulator-host=" + pubSub.endpoint());
        SpringApplicationBuilder app = new SpringApplicationBuilder(Shop.class);
        // Spring Boot gives Jersey the app's mapper only if the app has such a bean.
        if (ClassUtils.isPresent(JERSEY_CONFIG, null)) {
            Class<?> config = ClassUtils.resolveClassName(JERSEY_CONFIG, null);
            app.initializers((GenericApplicationContext beans) ->
                    beans.registerBeanDefinition("jersey", new RootBeanDefinition(config)));
        }
        return app.run(Stream.concat(common, settings).toArray(String[]::new));
    }

    static HttpRequest.Builder request(ConfigurableApplicationContext app, String path) {
        String port = app.getEnvironment().getProperty("local.server.port");
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/actuator/" + path));
    }
}

package io.github.flowablepubsub.starter;

import io.github.flowablepubsub.starter.endpoint.InboxEndpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Logs the admin console's URL at start-up, or the missing prerequisites, such as a web server. Logs nothing unless the
 * Actuator endpoint {@code pubsubinbox} is exposed.
 */
record ConsoleAddress(ApplicationContext context, PubSubProperties.Admin admin)
        implements ApplicationListener<ApplicationStartedEvent> {

    private static final Logger log = LoggerFactory.getLogger(ConsoleAddress.class);

    private static boolean isExposed(Environment environment) {
        return listsEndpoint(environment, "include") && !listsEndpoint(environment, "exclude");
    }

    private static boolean listsEndpoint(Environment environment, String list) {
        return Binder.get(environment)
                .bind("management.endpoints.web.exposure." + list, Bindable.listOf(String.class))
                .orElseGet(List::of)
                .stream()
                .map(id -> id.replaceAll("[-.]", "")) // normalize the ids as Actuator does
                .anyMatch(id -> id.equals("*") || id.equalsIgnoreCase(InboxEndpoint.ID));
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void onApplicationEvent(ApplicationStartedEvent event) {
        if (event.getApplicationContext() == context && isExposed(context.getEnvironment())) {
            log.info("The Pub/Sub console {}", state());
        }
    }

    private String state() {
        List<String> missing = new ArrayList<>();
        if (!has("org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration")) {
            missing.add("spring-boot-starter-actuator");
        }
        if (property("local.server.port").isEmpty()) {
            missing.add("a running web server (spring-boot-starter-web)");
        }
        if (!missing.isEmpty()) {
            if (mayLackLogin()) {
                missing.add("a login (spring-boot-starter-security)");
            }
            return "is not served. It needs " + String.join(" and ", missing);
        }
        String path = Actuator.path(context);
        if (path == null || property("management.server.port").startsWith("-")) {
            return "is not served, because Actuator has switched its endpoint off. Check management.endpoint.pubsubinbox.access and management.server.port";
        }
        return "is at " + Objects.requireNonNullElseGet(admin.consoleUrl(), () -> root() + path + "/console") + login();
    }

    private String login() {
        if (mayLackLogin()) {
            return " (it needs a login: add spring-boot-starter-security, unless your server logs users in)";
        } else if (!admin.requireLogin() && admin.readRoles().isEmpty()) {
            return "";
        }
        String roles = Stream.concat(admin.readRoles().stream(), admin.writeRoles().stream())
                .distinct()
                .collect(Collectors.joining(" or "));
        return roles.isEmpty()
                ? " (nobody may open it until you set flowable.pubsub.admin.read-roles or write-roles)"
                : " (for users with the role " + roles + ")";
    }

    private boolean mayLackLogin() {
        return admin.requireLogin() && !has("org.springframework.security.web.SecurityFilterChain");
    }

    /** Returns the URL below which Actuator's base path is served. */
    private String root() {
        String port = property("local.management.port");
        if (!port.isEmpty() && !port.equals(property("local.server.port"))) {
            return origin("management.server", port) + paths("management.server.base-path");
        }
        return origin("server", property("local.server.port"))
                + paths("server.servlet.context-path", "spring.mvc.servlet.path", "spring.webflux.base-path");
    }

    private String origin(String server, String port) {
        String host = property(server + ".address");
        if (List.of("", "0.0.0.0", "::").contains(host)) {
            host = "localhost";
        } else if (host.contains(":") && !host.startsWith("[")) {
            host = "[" + host + "]";
        }
        boolean tls = usesTls(server).or(() -> usesTls("server")).orElse(false);
        return (tls ? "https://" : "http://") + host + ":" + port;
    }

    /**
     * Returns whether the {@code ssl.*} properties under a prefix, such as {@code management.server}, enable TLS; empty
     * if none is set.
     */
    private Optional<Boolean> usesTls(String server) {
        return Stream.of("enabled", "bundle", "key-store", "certificate")
                .map(name -> property(server + ".ssl." + name))
                .filter(value -> !value.isEmpty())
                .findFirst()
                .map(value -> !value.equalsIgnoreCase("false"));
    }

    private String paths(String... properties) {
        return Stream.of(properties)
                .map(name -> property(name).replaceAll("^/|/$", ""))
                .map(path -> path.isEmpty() ? "" : "/" + path)
                .collect(Collectors.joining());
    }

    /**
     * Returns a property's value. Returns an empty string if the property is not set or has an unresolvable
     * placeholder, as a property that the application never uses may have.
     */
    private String property(String name) {
        try {
            return context.getEnvironment().getProperty(name, "");
        } catch (IllegalArgumentException e) {
            return "";
        }
    }

    private boolean has(String className) {
        return ClassUtils.isPresent(className, context.getClassLoader());
    }

    /** Isolates the references to Actuator's types, so that they are loaded only if Actuator is on the class path. */
    private static final class Actuator {
        static @Nullable String path(ApplicationContext context) {
            PathMappedEndpoints endpoints =
                    context.getBeanProvider(PathMappedEndpoints.class).getIfUnique();
            return endpoints == null ? null : endpoints.getPath(EndpointId.of(InboxEndpoint.ID));
        }
    }
}

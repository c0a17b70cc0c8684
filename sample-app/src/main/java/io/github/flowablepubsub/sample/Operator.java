package io.github.flowablepubsub.sample;

import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;

/**
 * The user who may view and repair the inbox. If no password is configured, a random one is generated at each start.
 */
@Component
@Order(0)
class Operator implements Hint {

    private static final int RANDOM_BYTES = 15;

    private final Environment environment;
    private final String name;
    private final String password;
    private final boolean madeUp;

    Operator(SampleProperties properties, Environment environment) {
        this.environment = environment;
        this.name = properties.user();
        this.madeUp = properties.password().isBlank();
        this.password = madeUp ? random() : properties.password();
    }

    String name() {
        return name;
    }

    String password() {
        return password;
    }

    @Override
    public List<String> lines() {
        return List.of(
                "Inbox     http://127.0.0.1:" + environment.getRequiredProperty("local.server.port")
                        + "/actuator/pubsubinbox/console",
                "          user " + name + ", password " + (madeUp ? password : "as in sample.password"));
    }

    private static String random() {
        byte[] bytes = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}

package io.github.flowablepubsub.sample;

import io.github.flowablepubsub.channel.ClaimCheck;
import java.io.IOException;
import java.util.Map;
import org.springframework.core.io.ClassPathResource;
import org.springframework.stereotype.Component;

/**
 * Fetches orders that are too large for Pub/Sub from files in {@code orders}. The message names the file in an
 * attribute.
 */
@Component
class OrderFiles implements ClaimCheck {

    @Override
    public byte[] fetch(byte[] body, Map<String, String> attributes) throws IOException {
        String name = attributes.getOrDefault("datei", "");
        if (!name.matches("\\w+")) { // an untrusted attribute must not reach other files
            throw new IOException("No name of an order's file: " + name);
        }
        return new ClassPathResource("orders/" + name + ".json").getContentAsByteArray();
    }
}

package io.github.flowablepubsub.servertest;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.server.HttpPublishing;
import io.github.flowablepubsub.server.PubSubServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LargeMessagesOverHttpTest {

    @Tag("extended")
    @Test
    void aGetRequestReturnsThreeMessagesOf9MbWithoutExhaustingA128MbHeap(@TempDir Path folder) throws Exception {
        Path output = folder.resolve("output");
        Process child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:+UseSerialGC",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Child.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(child.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(Files.readString(output)).contains("Shown: 27 MB");
        } finally {
            child.destroyForcibly();
        }
    }

    static final class Child {
        private Child() {}

        public static void main(String[] arguments) throws IOException {
            try (PubSubServer server = PubSubServer.start();
                    HttpPublishing http = HttpPublishing.start(server, PubSubServer.PROJECT, 0)) {
                String url = http.url(server.createTopic("orders"));
                for (int i = 0; i < 3; i++) {
                    server.publish("orders", "9 € each".repeat(900_000));
                }
                try (InputStream shown = URI.create(url).toURL().openStream()) {
                    System.out.println(
                            "Shown: " + shown.transferTo(OutputStream.nullOutputStream()) / 1_000_000 + " MB");
                }
            }
        }
    }
}

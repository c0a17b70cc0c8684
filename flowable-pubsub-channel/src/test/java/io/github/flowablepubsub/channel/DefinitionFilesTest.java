package io.github.flowablepubsub.channel;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.primitives.Bytes;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.ByteArrayInputStream;
import java.nio.charset.Charset;
import java.util.Map;
import org.flowable.eventregistry.api.EventDeploymentBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("spring-boot")
class DefinitionFilesTest {

    /** Deploys the same files repeatedly, as Spring Boot does at each start-up. */
    @Test
    void unchangedFilesWithAByteOrderMarkAreDeployedOnce() {
        try (Lab lab = Lab.start(TestDatabase.H2.create(), Map.of(), settings -> settings.setAutoStart(false))) {
            String first = deploy(lab, "orders-sub");

            assertThat(deploy(lab, "orders-sub")).isEqualTo(first);
            assertThat(deploy(lab, "other-sub")).isNotEqualTo(first);
        }
    }

    @Test
    void aFileInTwoEncodingsIsRefused() {
        String first = "{\"key\": \"größe\", ";
        String second = "\"name\": \"€\"}";
        byte[] mixed =
                Bytes.concat(("\uFEFF" + first).getBytes(UTF_8), second.getBytes(Charset.forName("windows-1252")));
        try (Lab lab = Lab.start(TestDatabase.H2.create(), Map.of(), settings -> settings.setAutoStart(false))) {
            assertThatThrownBy(() -> deployment(lab, mixed).deploy())
                    .hasMessage("Event file size.event is not valid UTF-8; save it as UTF-8");
        }
    }

    @Test
    void aFileInTheEncodingThatTheAppHasSetForTheRegistryIsDeployed() {
        try (Lab lab = Lab.start(TestDatabase.H2.create(), Map.of(), settings -> settings.setAutoStart(false))) {
            lab.node.registry().setXmlEncoding("ISO-8859-1");

            deployment(lab, "{\"key\": \"größe\"}".getBytes(ISO_8859_1)).deploy();

            assertThat(lab.node.events().getEventModelByKey("größe").getKey()).isEqualTo("größe");
        }
    }

    private static EventDeploymentBuilder deployment(Lab lab, byte[] event) {
        return lab.node
                .events()
                .createDeployment()
                .name("app")
                .enableDuplicateFiltering()
                .addInputStream("size.event", new ByteArrayInputStream(event));
    }

    private static String deploy(Lab lab, String subscription) {
        return lab.node
                .events()
                .createDeployment()
                .name("app")
                .enableDuplicateFiltering()
                .addString("order.event", "\uFEFF" + Models.EVENT)
                .addString("orders.channel", "\uFEFF" + Models.channel(subscription))
                .deploy()
                .getId();
    }
}

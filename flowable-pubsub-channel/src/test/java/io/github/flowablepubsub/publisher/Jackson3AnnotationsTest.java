package io.github.flowablepubsub.publisher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.collect.Iterables;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.support.version.FlowableVersion;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A sent object's annotations from Jackson 3 have no effect, and are reported. */
@Tag("extended")
class Jackson3AnnotationsTest {

    /** Compiled by the test, because Flowable 7 brings no Jackson 3. */
    private static final String CLASSES =
            """
            import tools.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
            import tools.jackson.databind.annotation.*;
            import tools.jackson.databind.ser.std.ToStringSerializer;

            public class Lines {
                @JsonNaming(SnakeCaseStrategy.class)
                public record Named(int articleId) {}

                public record AsText(@JsonSerialize(using = ToStringSerializer.class) int articleId) {}

                @JsonNaming(SnakeCaseStrategy.class)
                public record Both(@JsonSerialize(using = ToStringSerializer.class) int articleId) {}

                @JsonNaming(SnakeCaseStrategy.class)
                public record Converted(@JsonSerialize(using = ToStringSerializer.class) int articleId) {}

                @JsonNaming(SnakeCaseStrategy.class)
                public interface SnakeCase {}

                public record Inheriting(int articleId) implements SnakeCase {}

                public record Plain(int articleId) {}

                public record Shared(@com.fasterxml.jackson.annotation.JsonProperty("article_id") int articleId) {}

                public record OnlyRead(@JsonDeserialize(as = int.class) int articleId) {}

                @JsonNaming(SnakeCaseStrategy.class)
                @com.fasterxml.jackson.databind.annotation.JsonNaming(
                        com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy.class)
                public record AlsoForJackson2(int articleId) {}
            }
            """;

    private static final String AS_IT_IS = "<flowable:eventInParameter source='${lines}' target='lines'/>";

    private static URLClassLoader classes;
    private static Lab lab;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException, ReflectiveOperationException {
        assumeTrue(FlowableVersion.usesJackson3());
        Path source = Files.writeString(directory.resolve("Lines.java"), CLASSES);
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", source.toString()))
                .isZero();
        classes = new URLClassLoader(new URL[] {directory.toUri().toURL()}, Lab.class.getClassLoader());
        Object mapper = Class.forName("tools.jackson.databind.json.JsonMapper")
                .getConstructor()
                .newInstance();
        lab = Lab.start(TestDatabase.H2, Map.of("jacksonJsonMapper", mapper));
        lab.server.createTopic("orders");
        lab.node.deployEvents(Map.of(
                "orders.channel", Models.outbound("orders", "{}"),
                "ordered.event", Models.event("ordered").replace("]", ", {\"name\": \"lines\", \"type\": \"json\"}]")));
    }

    @AfterAll
    static void stop() throws IOException {
        if (lab != null) {
            lab.close();
            classes.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"Named, @JsonNaming", "AsText, @JsonSerialize", "Both, @JsonNaming", "Inheriting, @JsonNaming"})
    void theBodyIgnoresTheAnnotation_andEachClassIsReportedOnce(String type, String annotation)
            throws ReflectiveOperationException {
        try (LogLines log = new LogLines()) {
            assertThat(List.of(send(type, AS_IT_IS), send(type, AS_IT_IS)))
                    .allSatisfy(body -> assertThat(body).contains("\"lines\":[{\"articleId\":7}]"));
            assertThat(log.about("Jackson 3"))
                    .singleElement()
                    .asString()
                    .startsWith("WARN")
                    .contains("Lines$" + type, annotation, "valueToTree");
        }
    }

    @ParameterizedTest
    @CsvSource({"Plain, articleId", "OnlyRead, articleId", "Shared, article_id", "AlsoForJackson2, article_id"})
    void aClassThatIsSentAsAnnotatedIsNotReported(String type, String name) throws ReflectiveOperationException {
        try (LogLines log = new LogLines()) {
            assertThat(send(type, AS_IT_IS)).contains("\"lines\":[{\"" + name + "\":7}]");
            assertThat(log.about("Jackson 3")).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"valueToTree", "writeValueAsString"})
    void theManualsInParameterAppliesTheAnnotations(String method) throws ReflectiveOperationException {
        try (LogLines log = new LogLines()) {
            assertThat(send(
                            "Converted",
                            Manual.block("docs/sending.md", "xml: own-mapper").replace("valueToTree", method)))
                    .contains("\"lines\":[{\"article_id\":\"7\"}]");
            assertThat(log.about("Jackson 3")).isEmpty();
        }
    }

    private static String send(String type, String inParameter) throws ReflectiveOperationException {
        Object line =
                classes.loadClass("Lines$" + type).getConstructor(int.class).newInstance(7);
        String atOnce = "<flowable:sendSynchronously>true</flowable:sendSynchronously>";
        lab.node.deployProcess(
                Models.chain("order", Models.sendTask("send", "ordered", "orders", inParameter + atOnce)));
        lab.node
                .engine
                .getRuntimeService()
                .createProcessInstanceBuilder()
                .processDefinitionKey("order")
                .transientVariables(Map.of("auftragId", "4711", "lines", List.of(line)))
                .start();
        return Iterables.getLast(lab.server.published("orders")).getData().toStringUtf8();
    }
}

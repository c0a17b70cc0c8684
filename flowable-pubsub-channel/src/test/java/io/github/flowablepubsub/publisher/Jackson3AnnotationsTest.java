package io.github.flowablepubsub.publisher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.collect.Iterables;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.support.version.FlowableVersion;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.tools.ToolProvider;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A send fails if it would ignore a class's annotations from Jackson 3, or its set-up in the app's mapper. */
@Tag("extended")
class Jackson3AnnotationsTest {

    /** Compiled by the test, because Flowable 7 brings no Jackson 3. */
    private static final String CLASSES =
            """
            import com.fasterxml.jackson.annotation.*;
            import java.lang.annotation.*;
            import tools.jackson.core.JsonGenerator;
            import tools.jackson.databind.*;
            import tools.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
            import tools.jackson.databind.annotation.*;
            import tools.jackson.databind.json.JsonMapper;
            import tools.jackson.databind.jsontype.TypeSerializer;
            import tools.jackson.databind.module.SimpleModule;
            import tools.jackson.databind.ser.std.*;
            import tools.jackson.databind.util.StdConverter;

            public class Lines {
                @JsonNaming(SnakeCaseStrategy.class)
                public record Named(int articleId) {}

                public record AsText(@JsonSerialize(using = ToStringSerializer.class) int articleId) {}

                @JsonNaming(SnakeCaseStrategy.class)
                public record Both(@JsonSerialize(using = ToStringSerializer.class) int articleId) {}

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

                public static class Mask extends ValueSerializer<Object> {
                    public void serialize(Object value, JsonGenerator out, SerializationContext context) {
                        out.writeString("***");
                    }
                }

                @Retention(RetentionPolicy.RUNTIME) @JacksonAnnotationsInside @JsonSerialize(using = Mask.class)
                public @interface Secret {}

                public record Masked(@Secret int articleId) {}

                public record Registered(int articleId) {}

                public record Printed(int articleId) {
                    public String toString() {
                        return "***";
                    }
                }

                public record Converted(int articleId) {}

                public static class Masking extends StdConverter<Converted, String> {
                    public String convert(Converted value) {
                        return "***";
                    }
                }

                public record Writing(int articleId) implements JacksonSerializable {
                    public void serialize(JsonGenerator out, SerializationContext context) {
                        out.writeString("***");
                    }

                    public void serializeWithType(JsonGenerator out, SerializationContext context, TypeSerializer type) {
                        serialize(out, context);
                    }
                }

                public record Hidden(int articleId) {}

                public record Nested(Hidden inner) {
                    public Nested(int articleId) {
                        this(new Hidden(articleId));
                    }
                }

                public interface Article {}

                public record HiddenByInterface(int articleId) implements Article {}

                public record Created(int articleId) {}

                public interface HidesGetter {
                    @JsonIgnore int articleId();
                }

                @JsonIgnoreProperties("articleId")
                public interface HidesByName {}

                public record Unproxied(int articleId) {}

                @JsonIgnoreProperties({"hibernateLazyInitializer", "handler"})
                public interface HidesProxy {}

                @JsonIgnoreProperties(ignoreUnknown = true)
                public abstract static class OnlyReads {
                    @JsonCreator OnlyReads(@JsonProperty("articleId") int articleId) {}

                    @JsonAlias("id") abstract int articleId();
                }

                public static JsonMapper mapper() {
                    return JsonMapper.builder()
                            .addMixIn(Hidden.class, HidesGetter.class)
                            .addMixIn(Article.class, HidesByName.class)
                            .addMixIn(Created.class, OnlyReads.class)
                            .addMixIn(Unproxied.class, HidesProxy.class)
                            .addModule(new SimpleModule()
                                    .addSerializer(Registered.class, new Mask())
                                    .addSerializer(Printed.class, ToStringSerializer.instance)
                                    .addSerializer(Converted.class, new StdDelegatingSerializer(new Masking())))
                            .build();
                }
            }
            """;

    private static final String AS_IT_IS = "<flowable:eventInParameter source='${lines}' target='lines'/>";

    private static final String FIELDS =
            """
            {"name": "lines", "type": "json"}, {"name": "attribute", "type": "json", "header": true}""";

    private static URLClassLoader classes;
    private static Lab lab;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException, ReflectiveOperationException {
        assumeTrue(FlowableVersion.usesJackson3());
        Path source = Files.writeString(directory.resolve("Lines.java"), CLASSES);
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", source.toString()))
                .isZero();
        classes = new URLClassLoader(new URL[] {directory.toUri().toURL()}, Lab.class.getClassLoader());
        Object mapper = classes.loadClass("Lines").getMethod("mapper").invoke(null);
        Method setMapper = AbstractEngineConfiguration.class.getMethod(
                "setObjectMapper", Class.forName("tools.jackson.databind.ObjectMapper"));
        lab = Lab.start(
                TestDatabase.H2.create(),
                Map.of("jacksonJsonMapper", mapper, "hiddenLines", lines("Hidden")),
                settings -> settings,
                engine -> assertDoesNotThrow(() -> setMapper.invoke(engine, mapper)));
        lab.server.createTopic("orders");
        lab.node.deployEvents(Map.of(
                "orders.channel", Models.outbound("orders", "{}"),
                "ordered.event", Models.event("ordered").replace("]", ", " + FIELDS + "]")));
    }

    @AfterAll
    static void stop() throws IOException {
        if (lab != null) {
            lab.close();
            classes.close();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            Named | Jackson 3's @JsonNaming | {'article_id':7}
            AsText | Jackson 3's @JsonSerialize | {'articleId':'7'}
            Both | Jackson 3's @JsonNaming | {'article_id':'7'}
            Inheriting | Jackson 3's @JsonNaming | {'article_id':7}
            Masked | Jackson 3's @JsonSerialize | {'articleId':'***'}
            Writing | JacksonSerializable | '***'
            Registered | serializer Lines$Mask | '***'
            Printed | ToStringSerializer of your mapper | '***'
            Converted | Serializer of your mapper | '***'
            Hidden | mix-in Lines$HidesGetter | {}
            Nested | mix-in Lines$HidesGetter | {'inner':{}}
            HiddenByInterface | mix-in Lines$HidesByName | {}
            """)
    void theSendFails_untilTheManualsInParameterConvertsTheValue(String type, String cause, String converted)
            throws ReflectiveOperationException {
        int before = lab.server.published("orders").size();
        for (String field : List.of("lines", "lines", "attribute")) {
            assertThatThrownBy(() -> send(type, AS_IT_IS.replace("target='lines'", "target='" + field + "'")))
                    .hasMessageContainingAll("Field " + field + " of event ordered", "Lines$", cause, "valueToTree");
        }

        assertThat(send(type, advice())).contains("\"lines\":[" + converted.replace('\'', '"') + "]");
        assertThat(lab.server.published("orders")).hasSize(before + 1);
    }

    @ParameterizedTest
    @CsvSource({
        "Plain, articleId",
        "OnlyRead, articleId",
        "Created, articleId",
        "Unproxied, articleId",
        "Shared, article_id",
        "AlsoForJackson2, article_id"
    })
    void aClassThatThePluginWritesAsTheAppDoesIsSent(String type, String name) throws ReflectiveOperationException {
        assertThat(send(type, AS_IT_IS)).contains("\"lines\":[{\"" + name + "\":7}]");
    }

    @Test
    void theAppsMapperCanAlsoConvertTheValueToText() throws ReflectiveOperationException {
        assertThat(send("Both", advice().replace("valueToTree", "writeValueAsString")))
                .contains("\"lines\":[{\"article_id\":\"7\"}]");
    }

    @Test
    void aSendJobFailsWithTheCause() {
        int before = lab.server.published("orders").size();
        String lines = "<flowable:eventInParameter source='${hiddenLines}' target='lines'/>";
        lab.node.deployProcess(Models.chain("later", Models.sendTask("send", "ordered", "orders", lines)));
        String instance = lab.startOrder("later", "4712");
        var failed =
                lab.node.engine.getManagementService().createTimerJobQuery().processInstanceId(instance);

        Lab.eventually(
                "the attempt",
                () -> failed.count() > 0 || lab.server.published("orders").size() > before);

        assertThat(lab.server.published("orders")).hasSize(before);
        assertThat(failed.singleResult().getExceptionMessage()).contains("mix-in Lines$HidesGetter");
    }

    private static String advice() {
        return Manual.block("docs/sending.md", "xml: own-mapper");
    }

    private static List<Object> lines(String type) throws ReflectiveOperationException {
        return List.of(
                classes.loadClass("Lines$" + type).getConstructor(int.class).newInstance(7));
    }

    /** Sends through the outbox, and returns the published body. */
    private static String send(String type, String inParameter) throws ReflectiveOperationException {
        String atOnce = "<flowable:sendSynchronously>true</flowable:sendSynchronously>";
        lab.node.deployProcess(
                Models.chain("order", Models.sendTask("send", "ordered", "orders", inParameter + atOnce)));
        lab.node
                .engine
                .getRuntimeService()
                .createProcessInstanceBuilder()
                .processDefinitionKey("order")
                .transientVariables(Map.of("auftragId", "4711", "lines", lines(type)))
                .start();
        return Iterables.getLast(lab.server.published("orders")).getData().toStringUtf8();
    }
}

package io.github.flowablepubsub.version;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.support.Causes;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.common.engine.api.FlowableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the application's libraries with what the plugin and Google's client need. It reads versions from the names
 * of the jars, so it loads none of their classes, and accepts a library whose jar has another name.
 */
@Internal
public final class Libraries {

    private static final Logger log = LoggerFactory.getLogger(Libraries.class);

    /**
     * The oldest version of a library that works.
     *
     * @param type one of its classes. Only the jar that supplies this class counts, because the class path may have
     *     hidden copies, and other libraries of the same name
     */
    private record Need(String artifact, String version, String type) {}

    private static final List<Need> JSON = List.of(
            new Need("jackson-databind", "2.15", "com/fasterxml/jackson/databind/ObjectMapper"),
            new Need("jackson-core", "2.15", "com/fasterxml/jackson/core/JsonParser"),
            new Need("jackson-annotations", "2.15", "com/fasterxml/jackson/annotation/JsonFormat"),
            new Need("gson", "2.10", "com/google/gson/Gson"));
    private static final List<Need> CLIENT = List.of(
            new Need("guava", "31.1", "com/google/common/base/Strings"),
            new Need("google-cloud-pubsub", "1.135", "com/google/cloud/pubsub/v1/Subscriber"));

    private static final String NUMBER = "(\\d{1,9}(?:\\.\\d{1,9})+)";

    /** Google publishes this POM with all transitive dependencies and their versions. */
    private static final String CLIENT_POM = "META-INF/maven/com.google.cloud/google-cloud-pubsub/pom.xml";

    private static final Pattern DEPENDENCY = Pattern.compile(
            "<artifactId>([^<]+)</artifactId>\\s*<version>" + NUMBER + "[^<]*</version>\\s*<scope>compile<");

    private Libraries() {}

    /**
     * Checks the libraries that the plugin calls itself.
     *
     * @param withClient whether the plugin is enabled; a disabled one only reads channel files
     * @throws FlowableException if a library is older than its minimum
     */
    public static void requireSupported(boolean withClient) {
        requireSupported(withClient, Libraries.class.getClassLoader());
    }

    static void requireSupported(boolean withClient, ClassLoader app) {
        String older = (withClient ? Stream.concat(JSON.stream(), CLIENT.stream()) : JSON.stream())
                .flatMap(need -> older(
                        Stream.ofNullable(app.getResource(need.type() + ".class")),
                        need.artifact(),
                        "needs",
                        need.version()))
                .collect(Collectors.joining(", "));
        if (!older.isEmpty()) {
            FlowableVersion.requireSupported(); // newer libraries would not help then
            throw new FlowableException("The app's libraries are too old for the Pub/Sub channel: " + older
                    + ". Raise them in the build's dependencyManagement, ahead of any imported BOM. A property such as"
                    + " jackson-bom.version has no effect on a BOM that Maven imports. See \"Libraries\" in"
                    + " docs/versions.md");
        }
    }

    /** Returns whether the failure comes from libraries that do not fit together, so that no retry can fix it. */
    public static boolean areCauseOf(Throwable failure) {
        return Causes.include(failure, LinkageError.class);
    }

    /** Returns how to fix a linkage error in Google's client, with the libraries that are older than it asks for. */
    public static String adviceForClient() {
        String older = olderThanClientAsks(Libraries.class.getClassLoader());
        return "the app's libraries do not fit Google's Pub/Sub client. Import its BOM, com.google.cloud:libraries-bom,"
                + " ahead of other BOMs, and remove older pins"
                + (older.isEmpty() ? "" : ". The cause is probably one of these: " + older);
    }

    private static String olderThanClientAsks(ClassLoader app) {
        try (InputStream pom = app.getResourceAsStream(CLIENT_POM)) {
            List<URL> jars = Collections.list(app.getResources("META-INF/MANIFEST.MF"));
            return DEPENDENCY
                    .matcher(pom == null ? "" : new String(pom.readAllBytes(), StandardCharsets.UTF_8))
                    .results()
                    .flatMap(need -> older(jars.stream(), need.group(1), "the client asks for", need.group(2)))
                    .collect(Collectors.joining(", "));
        } catch (IOException e) {
            log.debug("Can't compare the application's jars with the POM of Google's client", e);
            return "";
        }
    }

    /** Describes the first of the files' jars that is named after the artifact, if it is older than the minimum. */
    private static Stream<String> older(Stream<URL> files, String artifact, String verb, String minimum) {
        Pattern jar = Pattern.compile("/" + Pattern.quote(artifact) + "-" + NUMBER + "[^/]*\\.jar!?/");
        return files.map(file -> jar.matcher(file.toString()))
                .filter(Matcher::find)
                .limit(1)
                .map(name -> name.group(1))
                .filter(version -> Arrays.compare(numbers(version), numbers(minimum)) < 0)
                .map(version -> "%s is %s (%s %s or later)".formatted(artifact, version, verb, minimum));
    }

    private static int[] numbers(String version) {
        return Arrays.stream(version.split("\\.")).mapToInt(Integer::parseInt).toArray();
    }
}

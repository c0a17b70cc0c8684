package io.github.flowablepubsub.version;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.support.Causes;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

    private record Need(String artifact, String version) {}

    private static final List<Need> JSON = List.of(
            new Need("jackson-databind", "2.15"),
            new Need("jackson-core", "2.15"),
            new Need("jackson-annotations", "2.15"),
            new Need("gson", "2.10"));
    private static final List<Need> CLIENT =
            List.of(new Need("guava", "31.1"), new Need("google-cloud-pubsub", "1.135"));

    private static final String NUMBER = "(\\d{1,9}(?:\\.\\d{1,9})+)";
    private static final Pattern JAR = Pattern.compile(".*/([^/]+?)-" + NUMBER + "[^/]*\\.jar!?/META-INF/MANIFEST.MF");

    /** Google publishes this POM with all transitive dependencies and their versions. */
    private static final String CLIENT_POM = "/META-INF/maven/com.google.cloud/google-cloud-pubsub/pom.xml";

    private static final Pattern DEPENDENCY = Pattern.compile(
            "<artifactId>([^<]+)</artifactId>\\s*<version>" + NUMBER + "[^<]*</version>\\s*<scope>compile<");

    /** The version of each jar on the class path, by artifact id. */
    private static final Map<String, String> FOUND = jars();

    private Libraries() {}

    /**
     * Checks the libraries that the plugin calls itself.
     *
     * @param withClient whether the plugin is enabled; a disabled one only reads channel files
     * @throws FlowableException if a library is older than its minimum
     */
    public static void requireSupported(boolean withClient) {
        String older = older(withClient ? Stream.concat(JSON.stream(), CLIENT.stream()) : JSON.stream(), "needs");
        if (!older.isEmpty()) {
            FlowableVersion.requireSupported(); // newer libraries would not help then
            throw new FlowableException("The app's libraries are too old for the Pub/Sub channel: " + older
                    + ". Raise them in the build's dependencyManagement, ahead of any imported BOM. A property such as"
                    + " jackson-bom.version works only with spring-boot-starter-parent. See \"Libraries\" in"
                    + " docs/versions.md");
        }
    }

    /** Returns whether the failure comes from libraries that do not fit together, so that no retry can fix it. */
    public static boolean areCauseOf(Throwable failure) {
        return Causes.include(failure, LinkageError.class);
    }

    /** Returns how to fix a linkage error in Google's client, with the libraries that are older than it asks for. */
    public static String adviceForClient() {
        String older = older(clientNeeds(), "the client asks for");
        return "the app's libraries do not fit Google's Pub/Sub client. Import its BOM, com.google.cloud:libraries-bom,"
                + " ahead of other BOMs, and remove older pins"
                + (older.isEmpty() ? "" : ". The cause is probably one of these: " + older);
    }

    private static String older(Stream<Need> needs, String verb) {
        return needs.filter(need -> isOlder(FOUND.getOrDefault(need.artifact(), need.version()), need.version()))
                .map(need -> "%s is %s (%s %s or later)"
                        .formatted(need.artifact(), FOUND.get(need.artifact()), verb, need.version()))
                .collect(Collectors.joining(", "));
    }

    private static boolean isOlder(String version, String than) {
        return Arrays.compare(numbers(version), numbers(than)) < 0;
    }

    private static int[] numbers(String version) {
        return Arrays.stream(version.split("\\.")).mapToInt(Integer::parseInt).toArray();
    }

    private static Stream<Need> clientNeeds() {
        try (InputStream pom = Libraries.class.getResourceAsStream(CLIENT_POM)) {
            String text = pom == null ? "" : new String(pom.readAllBytes(), StandardCharsets.UTF_8);
            return DEPENDENCY.matcher(text).results().map(found -> new Need(found.group(1), found.group(2)));
        } catch (IOException e) {
            log.debug("Can't read the POM of Google's client", e);
            return Stream.of();
        }
    }

    private static Map<String, String> jars() {
        Map<String, String> versions = new HashMap<>();
        try {
            for (URL manifest :
                    Collections.list(Libraries.class.getClassLoader().getResources("META-INF/MANIFEST.MF"))) {
                Matcher jar = JAR.matcher(manifest.toString());
                if (jar.matches()) {
                    versions.merge(jar.group(1), jar.group(2), Libraries::newer);
                }
            }
        } catch (IOException e) {
            log.debug("Can't list the application's jars", e);
        }
        return versions;
    }

    /** An application server may have an older copy of a library, which the application's own one hides. */
    private static String newer(String one, String other) {
        return isOlder(one, other) ? other : one;
    }
}

package io.github.flowablepubsub.support.version;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.support.Causes;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.common.engine.api.FlowableException;

/**
 * Checks that the application's libraries are new enough for the plugin and Google's client. Versions are read from the
 * jar file names, so no library class is loaded. A library whose jar has an unexpected name is accepted.
 */
@Internal
public final class Libraries {

    /**
     * The oldest version of a library that works.
     *
     * @param type a class of the library. Only the jar that supplies this class counts, because the class path may have
     *     shadowed copies, and other libraries of the same name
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

    private Libraries() {}

    /**
     * Checks the versions of the libraries that the plugin calls itself.
     *
     * @param withClient whether the plugin is enabled; a disabled plugin only reads channel files
     * @throws FlowableException if a library is older than its minimum
     */
    public static void requireSupported(boolean withClient) {
        requireSupported(withClient, Libraries.class.getClassLoader());
    }

    static void requireSupported(boolean withClient, ClassLoader app) {
        String older = (withClient ? Stream.concat(JSON.stream(), CLIENT.stream()) : JSON.stream())
                .flatMap(need -> older(need, app))
                .collect(Collectors.joining(", "));
        if (!older.isEmpty()) {
            // check Flowable first: if it is too old, newer libraries would not help
            FlowableVersion.requireSupported();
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

    /** Returns how to fix a linkage error in Google's client. */
    public static String adviceForClient() {
        return "import com.google.cloud:libraries-bom ahead of other BOMs, and remove the versions of single Google"
                + " libraries, because the app's libraries do not fit Google's Pub/Sub client. See \"Other Google"
                + " libraries\" in docs/deployment.md";
    }

    /**
     * Returns a text with the found and the required version if the library is too old. Returns nothing otherwise, or
     * if the jar is not named after the artifact.
     */
    private static Stream<String> older(Need need, ClassLoader app) {
        Pattern jar = Pattern.compile("/" + Pattern.quote(need.artifact()) + "-" + NUMBER + "[^/]*\\.jar!?/");
        return Stream.ofNullable(app.getResource(need.type() + ".class"))
                .map(file -> jar.matcher(file.toString()))
                .filter(Matcher::find)
                .map(name -> name.group(1))
                .filter(version -> Arrays.compare(numbers(version), numbers(need.version())) < 0)
                .map(version -> "%s is %s (needs %s or later)".formatted(need.artifact(), version, need.version()));
    }

    private static int[] numbers(String version) {
        return Arrays.stream(version.split("\\.")).mapToInt(Integer::parseInt).toArray();
    }
}

package compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.reflect.ClassPath;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Checks that every class and member that the plugin's jars refer to exists in this app's libraries. References that
 * the plugin uses only after checking for their presence are exempt.
 */
class LinkageTest {

    private static final String PLUGIN = "io/github/flowablepubsub/";

    /**
     * Maps a plugin class to a pattern of its references that may be missing from the class path. Each comment names
     * the check that keeps the plugin from using a missing reference.
     */
    private static final Map<String, String> GUARDED = Map.of(
            // Guarded by FlowableVersion.hasEventFilters, which is checked when a channel file is read.
            "channel/pipeline/MessageReading", ".*/InboundEventFilter",
            // Guarded by FlowableVersion.hasJobObservations.
            "support/version/LimitingObservations", ".*JobExecutionObservation.*",
            // Guarded by FlowableVersion.hasAdditionalSchemaManagers.
            "support/version/SchemaManagers", ".*\\.addAdditionalSchemaManager\\(.*",
            // Only Jackson 3 loads its serializer.
            "starter/endpoint/OwnJson", ".*tools/jackson/.*",
            // Guarded by @ConditionalOnWebApplication.
            "starter/endpoint/RequestSizeFilter", ".*jakarta/servlet/.*",
            // Guarded by @ConditionalOnClass.
            "starter/PubSubAdminUiAutoConfiguration", ".*/UrlHandlerFilter.*|jakarta/servlet/.*",
            // Guarded by @ConditionalOnClass.
            "starter/PubSubHealthAutoConfiguration", "org/springframework/boot/(actuate/health|health)/.*");

    @Test
    void everyClassAndMemberThatThePluginUsesExists() throws IOException {
        List<String> classes = ClassPath.from(getClass().getClassLoader()).getAllClasses().stream()
                .map(type -> type.getName().replace('.', '/'))
                .filter(name -> name.startsWith(PLUGIN))
                .toList();
        Linkage linkage = new Linkage();

        List<String> missing = classes.stream()
                .flatMap(name -> linkage.problems(name).stream()
                        .filter(problem -> !isGuarded(name, problem))
                        .map(problem -> name + " -> " + problem))
                .toList();

        assertTrue(classes.contains(PLUGIN + "delivery/correlation/Receivers"), "the plugin's jar was not read");
        assertEquals("", String.join("\n", missing));
    }

    private static boolean isGuarded(String className, String problem) {
        String pattern = GUARDED.get(className.substring(PLUGIN.length()).replaceFirst("\\$.*", ""));
        return pattern != null && problem.matches(pattern);
    }
}

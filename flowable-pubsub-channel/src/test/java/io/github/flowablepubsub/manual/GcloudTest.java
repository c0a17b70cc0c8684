package io.github.flowablepubsub.manual;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.github.flowablepubsub.lab.Manual;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the gcloud commands of the README, the docs and the set-up script against a fake gcloud, and checks their flags
 * against gcloud's reference.
 */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "The commands and the stand-in for gcloud need bash")
class GcloudTest {

    private static final String SET_UP = "docs/setup/pubsub.sh shop orders orders-sub app@example.org";

    /** The flags of each gcloud command that we use. An exclamation mark means that the flag is required. */
    private static final Map<String, List<String>> REFERENCE = Map.ofEntries(
            Map.entry(
                    "run deploy",
                    List.of(
                            "--image!",
                            "--service-account",
                            "--no-cpu-throttling!",
                            "--min-instances!",
                            "--max-instances",
                            "--session-affinity",
                            "--memory")),
            Map.entry("run worker-pools deploy", List.of("--image!", "--service-account", "--instances", "--memory")),
            Map.entry("projects add-iam-policy-binding", List.of("--member!", "--role!", "--condition")),
            Map.entry("iam service-accounts add-iam-policy-binding", List.of("--member!", "--role!")),
            Map.entry("projects describe", List.of("--format")),
            Map.entry("pubsub topics describe", List.of("--format", "--quiet")),
            Map.entry("pubsub schemas describe", List.of("--format")),
            Map.entry("pubsub topics create", List.of("--message-retention-duration")),
            Map.entry("pubsub topics publish", List.of("--message!", "--attribute", "--ordering-key", "--project")),
            Map.entry("services enable", List.of("--project")),
            Map.entry("beta services identity create", List.of("--service!", "--project")),
            Map.entry("pubsub subscriptions describe", List.of("--format", "--quiet")),
            Map.entry("pubsub subscriptions update", List.of("--retain-acked-messages", "--project")),
            Map.entry("pubsub topics add-iam-policy-binding", List.of("--member!", "--role!")),
            Map.entry("pubsub subscriptions add-iam-policy-binding", List.of("--member!", "--role!", "--project")),
            Map.entry(
                    "pubsub subscriptions create",
                    List.of(
                            "--topic!",
                            "--ack-deadline",
                            "--dead-letter-topic",
                            "--enable-message-ordering",
                            "--expiration-period",
                            "--max-delivery-attempts",
                            "--max-retry-delay",
                            "--message-filter",
                            "--message-retention-duration",
                            "--min-retry-delay")));

    static Stream<String> scripts() throws IOException {
        try (Stream<Path> docs = Files.list(Path.of("../docs"))) {
            List<Path> pages = Stream.concat(Stream.of(Path.of("../README.md")), docs)
                    .filter(page -> page.toString().endsWith(".md"))
                    .toList();
            StringBuilder text = new StringBuilder();
            for (Path page : pages) {
                text.append(Files.readString(page));
            }
            return Manual.codeIn(text.toString(), "bash").stream()
                    .filter(block -> block.contains("gcloud ") || block.contains("docs/setup"));
        }
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void theDocumentedCommandsAreValidGcloudCommands(String script, @TempDir Path bin) throws Exception {
        for (String call : calls(script, bin)) {
            List<String> flags = call.lines()
                    .filter(word -> word.startsWith("--"))
                    .map(word -> word.replaceFirst("=.*", ""))
                    .toList();
            List<String> known = REFERENCE.entrySet().stream()
                    .filter(entry -> call.startsWith(entry.getKey().replace(' ', '\n') + "\n"))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("Unknown: gcloud " + call))
                    .getValue();
            assertThat(known.stream().map(flag -> flag.replace("!", "")))
                    .as(call)
                    .containsAll(flags);
            assertThat(flags)
                    .as(call)
                    .containsAll(known.stream()
                            .filter(flag -> flag.endsWith("!"))
                            .map(flag -> flag.replace("!", ""))
                            .toList());
        }
    }

    @Test
    void theSetUpScriptGrantsTheAppTheViewerRoleOnTheTopicAndOnTheAvroSchemasProject(@TempDir Path bin)
            throws Exception {
        assertThat(calls(SET_UP, bin))
                .map(call -> call.replace('\n', ' '))
                .contains(
                        "pubsub topics add-iam-policy-binding orders --member=serviceAccount:app@example.org --role=roles/pubsub.viewer",
                        "projects add-iam-policy-binding sample --member=serviceAccount:app@example.org --role=roles/pubsub.viewer --condition=None");
    }

    @Test
    void rerunningTheSetUpScriptAfterAPermissionErrorGrantsTheRolesWithoutRecreatingResources(@TempDir Path bin)
            throws Exception {
        String refusal = run("DENIED=add-iam-policy-binding " + SET_UP, bin, 1);
        Files.delete(bin.resolve("calls"));

        assertThat(calls(SET_UP, bin))
                .noneMatch(call -> call.contains("\ncreate\n"))
                .filteredOn(call -> call.contains("add-iam-policy-binding"))
                .hasSize(8);
        assertThat(refusal).contains("PERMISSION_DENIED", "roles/pubsub.admin", "run the script again");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--topic=orders", "--topic=returns --dead-letter-topic=orders-sub-dead-letters"})
    void theSetUpScriptDoesNotChangeAnUnrelatedSubscriptionWithTheSameName(String flags, @TempDir Path bin)
            throws Exception {
        calls("gcloud pubsub subscriptions create orders-sub " + flags, bin);
        Files.delete(bin.resolve("calls"));

        assertThat(run(SET_UP, bin, 1)).contains("orders-sub exists with another topic");
        assertThat(bin.resolve("calls")).content().doesNotContain("create", "add-iam-policy-binding");
    }

    /** Runs the script with a fake gcloud, and returns each recorded gcloud call, with one argument per line. */
    private static List<String> calls(String script, Path bin) throws Exception {
        run(script, bin, 0);
        return Splitter.on("\n\n").omitEmptyStrings().splitToList(Files.readString(bin.resolve("calls")));
    }

    /**
     * Runs the script with a fake gcloud, and returns the script's output. The fake stores each topic and Pub/Sub
     * subscription as a file that lists the flags it was created with.
     */
    private static String run(String script, Path bin, int expectedStatus) throws Exception {
        Path gcloud = Files.writeString(
                bin.resolve("gcloud"),
                """
                #!/bin/sh
                printf '%s\\n' "$@" '' >> "$(dirname "$0")/calls"
                resource="$(dirname "$0")/$2-$4"
                case "$*" in
                  *"${DENIED:-nothing is denied}"*) echo PERMISSION_DENIED >&2; exit 1 ;;
                  pubsub*' create '*)
                    [ ! -f "$resource" ] || { echo ALREADY_EXISTS >&2; exit 1; }
                    printf '%s\\n' "$@" > "$resource" ;;
                  *schemaSettings*) echo projects/sample/schemas/order ;;
                  *'value(type)'*) echo AVRO ;;
                  pubsub*' describe '*)
                    [ -f "$resource" ] || { echo NOT_FOUND >&2; exit 1; }
                    sed -n 's#^--.*topic=#projects/shop/topics/#p' "$resource" | paste -s - ;;
                  *) echo 123456789 ;;
                esac
                """);
        assertThat(gcloud.toFile().setExecutable(true)).isTrue();
        ProcessBuilder bash = new ProcessBuilder("bash", "-euc", script)
                .directory(Path.of("..").toFile());
        bash.environment().merge("PATH", bin + ":", (path, first) -> first + path);
        Process process = bash.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(expectedStatus);
        return output;
    }
}

package io.github.flowablepubsub.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.github.flowablepubsub.operations.TableState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks the dependency rules. Packages form layers in the order that {@code docs/contributing/architecture.md} lists
 * them, which also rules out cycles.
 */
class ArchitectureTest {

    private static final String BASE = "io.github.flowablepubsub.";
    private static final Path PAGE = Path.of("../docs/contributing/architecture.md");

    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("flowable-pubsub-test"))
            .importPackages("io.github.flowablepubsub");

    @Test
    void eachPackageDependsOnlyOnLowerLayers() throws IOException {
        List<String> layers = layersFromTopToBottom();
        assertThat(layers)
                .as("the table of packages in %s", PAGE)
                .containsExactlyInAnyOrderElementsOf(CLASSES.stream()
                        .map(c -> part(c.getPackageName()))
                        .filter(name -> !name.isEmpty())
                        .collect(Collectors.toSet()));
        assertThat(CLASSES.stream()
                        .flatMap(c -> c.getDirectDependenciesFromSelf().stream())
                        .filter(d -> d.getTargetClass().getPackageName().startsWith(BASE))
                        .filter(d -> layers.indexOf(part(d.getTargetClass().getPackageName()))
                                < layers.indexOf(part(d.getOriginClass().getPackageName())))
                        .map(Dependency::getDescription))
                .as("dependencies on a package that stands higher in %s", PAGE)
                .isEmpty();
    }

    private static List<String> layersFromTopToBottom() throws IOException {
        return Files.readAllLines(PAGE).stream()
                .dropWhile(line -> !line.startsWith("| package |"))
                .takeWhile(line -> line.startsWith("|"))
                .filter(line -> line.startsWith("| `"))
                .map(line -> line.split("`", -1)[1])
                .toList();
    }

    /** A node's clock may be wrong. Only {@link TableState} reads it, to record when this node queried the inbox. */
    @Tag("database-time")
    @Test
    void messageHandlingUsesOnlyTheDatabaseClock() {
        assertThat(CLASSES.stream()
                        .filter(c -> Set.of(
                                        "inbox",
                                        "store",
                                        "correlation",
                                        "delivery",
                                        "capacity",
                                        "relay",
                                        "wakeup",
                                        "operations",
                                        "monitoring",
                                        "diagram",
                                        "timeline",
                                        "instances",
                                        "retention")
                                .contains(part(c.getPackageName())))
                        .filter(c -> !c.isEquivalentTo(TableState.class))
                        .flatMap(c -> c.getMethodCallsFromSelf().stream())
                        .filter(call -> call.getName().equals("currentTimeMillis")
                                || (call.getName().equals("now")
                                        && call.getTargetOwner()
                                                .getPackageName()
                                                .equals("java.time"))))
                .isEmpty();
    }

    @Test
    void noClassDependsOnJackson3() {
        assertThat(CLASSES.stream()
                        .flatMap(c -> c.getDirectDependenciesFromSelf().stream())
                        .map(d -> d.getTargetClass().getName())
                        .filter(name -> name.startsWith("tools.jackson")))
                .isEmpty();
    }

    @Test
    void theChannelModuleDoesNotDependOnSpring() {
        assertThat(CLASSES.stream()
                        .flatMap(c -> c.getDirectDependenciesFromSelf().stream())
                        .map(d -> d.getTargetClass().getName())
                        .filter(name -> name.startsWith("org.springframework")))
                .isEmpty();
    }

    private static String part(String packageName) {
        return packageName.startsWith(BASE) ? packageName.substring(BASE.length()) : "";
    }
}

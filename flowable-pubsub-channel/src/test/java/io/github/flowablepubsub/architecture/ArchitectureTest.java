package io.github.flowablepubsub.architecture;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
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
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks the dependency rules. The top-level packages form layers, in the order that
 * {@code docs/contributing/architecture.md} lists them.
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
                        .map(c -> layer(c.getPackageName()))
                        .filter(name -> !name.isEmpty())
                        .collect(Collectors.toSet()));
        assertThat(CLASSES.stream()
                        .flatMap(c -> c.getDirectDependenciesFromSelf().stream())
                        .filter(d -> d.getTargetClass().getPackageName().startsWith(BASE))
                        .filter(d -> layers.indexOf(layer(d.getTargetClass().getPackageName()))
                                < layers.indexOf(layer(d.getOriginClass().getPackageName())))
                        .map(Dependency::getDescription))
                .as("dependencies on a package that stands higher in %s", PAGE)
                .isEmpty();
    }

    @Test
    void noPackageOrSubPackageIsPartOfACycle() {
        slices().matching(BASE + "(**)").should().beFreeOfCycles().check(CLASSES);
    }

    /** A reader of the message's path can ignore these two layers, however the table is sorted. */
    @Test
    void theMessagesPathDependsNeitherOnOperationsNorOnTheModelCheck() {
        assertThat(layersThatUse("operations")).containsExactlyInAnyOrder("engine", "operations");
        assertThat(layersThatUse("modelcheck")).containsExactlyInAnyOrder("engine", "operations", "modelcheck");
    }

    @Test
    void theTimerHoldDoesNotDependOnTheConsolesQueries() {
        assertThat(classesThatUse(BASE + "operations.instances.").map(JavaClass::getPackageName))
                .isNotEmpty()
                .doesNotContain(BASE + "engine.timers");
    }

    private static Stream<String> layersThatUse(String layer) {
        return classesThatUse(BASE + layer + ".")
                .map(c -> layer(c.getPackageName()))
                .distinct();
    }

    private static Stream<JavaClass> classesThatUse(String prefix) {
        return CLASSES.stream().filter(c -> c.getDirectDependenciesFromSelf().stream()
                .anyMatch(d -> d.getTargetClass().getName().startsWith(prefix)));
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
                        .filter(c -> Set.of("inbox", "store", "delivery", "operations")
                                        .contains(layer(c.getPackageName()))
                                || c.getPackageName().endsWith(".capacity"))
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
        assertThat(classesThatUse("tools.jackson")).isEmpty();
    }

    /** Spring is optional. These classes are loaded only for an engine that Spring manages. */
    @Test
    void onlyTheClassesOfSpringsTransactionsAndMappersDependOnSpring() {
        assertThat(Stream.concat(classesThatUse("org.springframework"), classesThatUse("org.flowable.common.spring"))
                        .map(JavaClass::getSimpleName))
                .containsOnly("SpringTransaction", "ChainedTransaction", "SpringSends", "SpringMappers");
    }

    private static String layer(String packageName) {
        return packageName.startsWith(BASE)
                ? packageName.substring(BASE.length()).replaceFirst("\\..*", "")
                : "";
    }
}

package io.github.flowablepubsub.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;
import io.github.flowablepubsub.operations.TableState;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Packages follow the data flow; their edges are exactly these, and there is no cycle. */
class ArchitectureTest {

    private static final String BASE = "io.github.flowablepubsub.";

    private static final String EDGES =
            """
            channel -> inbox
            channel -> reading
            connection -> channel
            correlation -> channel
            correlation -> events
            correlation -> inbox
            delivery -> channel
            delivery -> correlation
            delivery -> events
            delivery -> inbox
            engine -> channel
            engine -> connection
            engine -> correlation
            engine -> delivery
            engine -> events
            engine -> inbox
            engine -> mirror
            engine -> operations
            engine -> publisher
            engine -> relay
            engine -> subscriber
            events -> inbox
            operations -> channel
            operations -> correlation
            operations -> delivery
            operations -> events
            operations -> inbox
            operations -> relay
            publisher -> channel
            publisher -> connection
            publisher -> events
            relay -> delivery
            relay -> inbox
            subscriber -> channel
            subscriber -> connection
            subscriber -> delivery
            subscriber -> events
            subscriber -> inbox
            """;

    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("flowable-pubsub-test"))
            .importPackages("io.github.flowablepubsub");

    @Test
    void packageEdgesAreTheListedOnes() {
        Set<String> edges = new TreeSet<>();
        for (JavaClass from : CLASSES) {
            for (Dependency dependency : from.getDirectDependenciesFromSelf()) {
                String source = part(from.getPackageName());
                String target = part(dependency.getTargetClass().getPackageName());
                if (!target.isEmpty() && !source.equals(target)) {
                    edges.add(source + " -> " + target);
                }
            }
        }
        assertThat(edges)
                .isEqualTo(Arrays.stream(EDGES.split("\n"))
                        .map(String::strip)
                        .collect(Collectors.toCollection(TreeSet::new)));
    }

    @Test
    void packagesHaveNoCycle() {
        SlicesRuleDefinition.slices()
                .matching(BASE + "(*)..")
                .should()
                .beFreeOfCycles()
                .check(CLASSES);
    }

    /** A node's clock may be wrong. Only {@link TableState} reads it, to say when this node has looked. */
    @Tag("database-time")
    @Test
    void messagesKnowOnlyTheDatabasesClock() {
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
    void oneBinaryForBothLinesNamesNoJackson3() {
        assertThat(CLASSES.stream()
                        .flatMap(c -> c.getDirectDependenciesFromSelf().stream())
                        .map(d -> d.getTargetClass().getName())
                        .filter(name -> name.startsWith("tools.jackson")))
                .isEmpty();
    }

    @Test
    void theChannelModuleKnowsNoSpring() {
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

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
            capacity -> channel
            capacity -> inbox
            channel -> inbox
            channel -> reading
            channel -> store
            channel -> support
            connection -> channel
            connection -> reading
            connection -> support
            correlation -> channel
            correlation -> events
            correlation -> inbox
            correlation -> pipeline
            correlation -> store
            correlation -> support
            delivery -> capacity
            delivery -> channel
            delivery -> correlation
            delivery -> events
            delivery -> inbox
            delivery -> pipeline
            delivery -> store
            delivery -> support
            deployments -> channel
            deployments -> modelcheck
            deployments -> store
            engine -> capacity
            engine -> channel
            engine -> connection
            engine -> correlation
            engine -> delivery
            engine -> deployments
            engine -> events
            engine -> inbox
            engine -> instances
            engine -> mirror
            engine -> modelcheck
            engine -> operations
            engine -> pipeline
            engine -> publisher
            engine -> relay
            engine -> retention
            engine -> store
            engine -> subscriber
            engine -> support
            engine -> wakeup
            events -> inbox
            events -> support
            inbox -> support
            instances -> channel
            instances -> events
            instances -> inbox
            instances -> operations
            instances -> store
            instances -> support
            modelcheck -> channel
            modelcheck -> inbox
            modelcheck -> reading
            modelcheck -> support
            operations -> channel
            operations -> correlation
            operations -> delivery
            operations -> deployments
            operations -> events
            operations -> inbox
            operations -> modelcheck
            operations -> pipeline
            operations -> relay
            operations -> store
            operations -> support
            pipeline -> channel
            pipeline -> inbox
            pipeline -> reading
            pipeline -> store
            pipeline -> support
            publisher -> capacity
            publisher -> channel
            publisher -> connection
            publisher -> events
            publisher -> store
            publisher -> support
            reading -> support
            relay -> capacity
            relay -> channel
            relay -> delivery
            relay -> inbox
            relay -> store
            relay -> support
            relay -> wakeup
            retention -> channel
            retention -> inbox
            retention -> store
            retention -> support
            store -> inbox
            store -> support
            subscriber -> capacity
            subscriber -> channel
            subscriber -> connection
            subscriber -> delivery
            subscriber -> events
            subscriber -> inbox
            subscriber -> pipeline
            subscriber -> store
            subscriber -> support
            wakeup -> channel
            wakeup -> correlation
            wakeup -> delivery
            wakeup -> events
            wakeup -> inbox
            wakeup -> store
            wakeup -> support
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

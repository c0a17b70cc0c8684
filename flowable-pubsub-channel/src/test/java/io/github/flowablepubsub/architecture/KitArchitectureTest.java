package io.github.flowablepubsub.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.github.flowablepubsub.server.support.Internal;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the dependency rules of {@code flowable-pubsub-test}. */
class KitArchitectureTest {

    private static final String API = "io.github.flowablepubsub.server";
    private static final String BROKER = API + ".broker";
    private static final String SUPPORT = API + ".support";

    /** The packages from top to bottom. */
    private static final List<String> LAYERS = List.of(API, API + ".interleavings", API + ".helpers", BROKER, SUPPORT);

    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> location.contains("flowable-pubsub-test"))
            .importPackages("io.github.flowablepubsub");

    @Test
    void eachPackageDependsOnlyOnLowerLayers() {
        assertThat(CLASSES.stream().map(JavaClass::getPackageName).distinct())
                .containsExactlyInAnyOrderElementsOf(LAYERS);
        assertThat(dependencies()
                        .filter(d -> d.getTargetClass().getPackageName().startsWith(API))
                        .filter(d -> layerOf(d.getTargetClass()) < layerOf(d.getOriginClass()))
                        .map(Dependency::getDescription))
                .as("dependencies on a higher layer of %s", LAYERS)
                .isEmpty();
    }

    @Test
    void everyPublicTypeBelowTheApiIsMarkedInternal() {
        assertThat(CLASSES.stream()
                        .filter(c -> !c.getPackageName().equals(API))
                        .filter(c -> c.isTopLevelClass() && c.getModifiers().contains(JavaModifier.PUBLIC)))
                .isNotEmpty()
                .allMatch(c -> c.isAnnotatedWith(Internal.class), "is marked @Internal");
    }

    /** These dependencies have the scope provided, so a program that only starts the server may lack them. */
    @Test
    void theBrokerUsesNeitherFlowableNorSpringNorJUnit() {
        assertThat(dependencies()
                        .filter(d -> layerOf(d.getOriginClass()) >= LAYERS.indexOf(BROKER))
                        .filter(d ->
                                d.getTargetClass().getName().matches("org\\.(flowable|springframework|junit)\\..*"))
                        .map(Dependency::getDescription))
                .isEmpty();
    }

    @Test
    void theKitOpensNoPrivateMember() {
        assertThat(CLASSES.stream().flatMap(c -> c.getMethodCallsFromSelf().stream()))
                .as("add a method to TestKitAccess instead")
                .noneMatch(call -> call.getName().matches("setAccessible|trySetAccessible|privateLookupIn"));
    }

    private static Stream<Dependency> dependencies() {
        return CLASSES.stream().flatMap(c -> c.getDirectDependenciesFromSelf().stream());
    }

    private static int layerOf(JavaClass type) {
        return LAYERS.indexOf(type.getPackageName());
    }
}

package compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.Internal;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiConstructor;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javassist.CtClass;
import javassist.CtConstructor;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Guards the types that {@code docs/api.md} lists. */
class JavaApiTest {

    private static final String BASE = "io.github.flowablepubsub.";
    private static final Pattern OUR_TYPE = Pattern.compile(Pattern.quote(BASE) + "[a-z.]*[A-Z][\\w$]*");

    private static final Set<String> listed = new TreeSet<>();
    private static List<JApiClass> types;

    @BeforeAll
    static void compare() throws IOException {
        Matcher row = Pattern.compile("(?m)^\\| `([a-z]+)` \\|(.*)")
                .matcher(Files.readString(Release.CURRENT.sources().resolve("docs/api.md")));
        while (row.find()) {
            Pattern.compile("`([A-Z][\\w.]+)`")
                    .matcher(row.group(2))
                    .results()
                    .forEach(type ->
                            listed.add(BASE + row.group(1) + "." + type.group(1).replace('.', '$')));
        }
        listed.add(Internal.class.getName());
        types = compareWith(Release.SCHEMA_4_REVISION_2);
    }

    private static List<JApiClass> compareWith(Release baseline) {
        var options = new JarArchiveComparatorOptions();
        options.getClassPathEntries().addAll(Release.CLASS_PATH);
        // Optional dependencies of the other Flowable and Spring Boot line.
        options.getIgnoreMissingClasses()
                .setIgnoreMissingClassRegularExpression(
                        List.of(Pattern.compile("org\\.(flowable|springframework)\\..*")));
        return new JarArchiveComparator(options).compare(jars(baseline), jars(Release.CURRENT));
    }

    private static List<JApiCmpArchive> jars(Release release) {
        return Release.MODULES.stream()
                .map(module -> new JApiCmpArchive(release.jar(module).toFile(), release.name()))
                .toList();
    }

    @Test
    void everyListedTypeExists() {
        assertThat(publicTypes().map(CtClass::getName)).containsAll(listed);
    }

    @Test
    void everyPublicTypeIsEitherListedOrInternal() {
        assertThat(publicTypes()
                        .filter(type -> !type.getName().contains("$"))
                        .filter(type -> isApi(type.getName()) == type.hasAnnotation(Internal.class))
                        .map(CtClass::getName))
                .as("list these in docs/api.md or mark them @Internal, but not both")
                .isEmpty();
    }

    @Test
    void everyTypeInASignatureIsListed() throws ClassNotFoundException {
        List<String> signatures = new ArrayList<>();
        for (String name :
                publicTypes().map(CtClass::getName).filter(JavaApiTest::isApi).toList()) {
            Class<?> type = Class.forName(name, false, getClass().getClassLoader());
            for (Method method : type.getMethods()) {
                signatures.add(method.toGenericString()
                        .replace(method.getDeclaringClass().getName() + ".", name + "."));
            }
            Stream.of(type.getFields()).forEach(field -> signatures.add(field.toGenericString()));
        }
        assertThat(signatures)
                .isNotEmpty()
                .filteredOn(JavaApiTest::namesInternalType)
                .isEmpty();
    }

    @ParameterizedTest
    @MethodSource(Release.BASELINES)
    void theBaselinesApiIsSourceAndBinaryCompatible(Release baseline) {
        List<String> breaks = new ArrayList<>();
        for (JApiClass type : compareWith(baseline)) {
            String name = type.getFullyQualifiedName();
            if (!isApi(name) || type.getOldClass().filter(JavaApiTest::isPublic).isEmpty()) {
                continue;
            }
            addBreaks(breaks, name, type);
            addBreaks(breaks, name, type.getSuperclass());
            type.getInterfaces().forEach(each -> addBreaks(breaks, name, each));
            type.getFields().forEach(field -> addBreaks(breaks, name + "." + field.getName(), field));
            type.getMethods().forEach(method -> addBreaks(breaks, name + "." + method.getName(), method));
            for (JApiConstructor constructor : type.getConstructors()) {
                constructor
                        .getOldConstructor()
                        .map(CtConstructor::getLongName)
                        .filter(signature -> !namesInternalType(signature))
                        .ifPresent(signature -> addBreaks(breaks, signature, constructor));
            }
        }
        assertThat(breaks).as("add and deprecate instead").isEmpty();
    }

    private static void addBreaks(List<String> breaks, String name, JApiCompatibility element) {
        element.getCompatibilityChanges().stream()
                .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
                .forEach(change -> breaks.add(name + ": " + change.getType()));
    }

    private static Stream<CtClass> publicTypes() {
        return types.stream().flatMap(type -> type.getNewClass().stream()).filter(JavaApiTest::isPublic);
    }

    private static boolean isPublic(CtClass type) {
        return Modifier.isPublic(type.getModifiers());
    }

    private static boolean isApi(String type) {
        return listed.stream().anyMatch(name -> type.equals(name) || type.startsWith(name + "$"));
    }

    private static boolean namesInternalType(String signature) {
        return OUR_TYPE.matcher(signature).results().anyMatch(type -> !isApi(type.group()));
    }
}

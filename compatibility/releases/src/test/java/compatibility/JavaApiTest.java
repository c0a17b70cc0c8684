package compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.Internal;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiMethod;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javassist.CtClass;
import javassist.CtMember;
import javassist.NotFoundException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Checks the promise of {@code docs/api.md}: the latest release's supported types keep their names, and the members
 * that its user pages show keep working.
 */
class JavaApiTest {

    private static final String BASE = "io.github.flowablepubsub.";
    private static final Pattern OUR_TYPE = Pattern.compile(Pattern.quote(BASE) + "[a-z.]*[A-Z][\\w$]*");

    /** The one deliberate break. The promise allows it only with an upgrade step. */
    private static final String REMOVED = BASE + "connection.DefaultCredentials.candidates";

    private static Set<String> listed;
    private static List<JApiClass> types;
    private static List<JApiClass> released;

    @BeforeAll
    static void compareTheJars() throws IOException {
        listed = listedTypes(Release.CURRENT);
        types = compareWith(Release.LATEST);
        Set<String> listedThen = listedTypes(Release.LATEST);
        released = types.stream()
                .filter(type -> isIn(listedThen, type.getFullyQualifiedName()))
                .filter(type -> type.getOldClass().filter(JavaApiTest::isPublic).isPresent())
                .toList();
    }

    private static Set<String> listedTypes(Release release) throws IOException {
        Set<String> listed = new TreeSet<>();
        Matcher row = Pattern.compile("(?m)^\\| `([a-z]+)` \\|(.*)").matcher(release.read("docs/api.md"));
        while (row.find()) {
            Pattern.compile("`([A-Z][\\w.]+)`")
                    .matcher(row.group(2))
                    .results()
                    .forEach(type ->
                            listed.add(BASE + row.group(1) + "." + type.group(1).replace('.', '$')));
        }
        listed.add(Internal.class.getName());
        return listed;
    }

    private static List<JApiClass> compareWith(Release baseline) {
        var options = new JarArchiveComparatorOptions();
        options.getClassPathEntries().addAll(Release.CLASS_PATH);
        // Ignores missing classes that exist only in another major version of Flowable or Spring Boot.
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
    void everyTypeListedInTheApiDocsExists() {
        assertThat(missing(listed.stream(), publicTypes())).isEmpty();
    }

    @Test
    void everyPublicTypeIsEitherListedInTheApiDocsOrMarkedInternal() {
        assertThat(publicTypes()
                        .filter(type -> !type.getName().contains("$"))
                        .filter(type -> isApi(type.getName()) == isInternal(type))
                        .map(CtClass::getName))
                .as("list these in docs/api.md or mark them @Internal, but not both")
                .isEmpty();
    }

    @Test
    void noPublicApiSignatureExposesAnInternalType() throws ClassNotFoundException {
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

    @Test
    void everySupportedTypeOfTheLatestReleaseKeepsItsNameAndStaysSupported() {
        assertThat(released).isNotEmpty();
        Stream<CtClass> supported = publicTypes().filter(type -> isApi(type.getName()));
        assertThat(missing(released.stream().map(JApiClass::getFullyQualifiedName), supported))
                .isEmpty();
    }

    @Test
    void whatTheLatestReleasesUserPagesShowStaysSourceAndBinaryCompatible() throws Exception {
        UserPages pages = new UserPages(Release.LATEST);
        List<String> checked = new ArrayList<>();
        List<String> breaks = new ArrayList<>();
        for (JApiClass type : released) {
            String name = type.getFullyQualifiedName();
            addBreaks(breaks, name, type);
            CtClass before = type.getOldClass().orElseThrow();
            if (isPublic(before.getSuperclass())) {
                addBreaks(breaks, name, type.getSuperclass());
            }
            for (CtClass declared : before.getInterfaces()) {
                type.getInterfaces().stream()
                        .filter(each -> each.getFullyQualifiedName().equals(declared.getName()) && isPublic(declared))
                        .forEach(each -> addBreaks(breaks, name + " implements " + declared.getName(), each));
            }
            BiConsumer<Optional<? extends CtMember>, JApiCompatibility> check =
                    (old, member) -> old.filter(each -> isPromised(each, pages)).ifPresent(each -> {
                        checked.add(name + "." + each.getName());
                        addBreaks(breaks, name + "." + each.getName(), member);
                    });
            type.getFields().forEach(field -> check.accept(field.getOldFieldOptional(), field));
            type.getConstructors().forEach(constructor -> check.accept(constructor.getOldConstructor(), constructor));
            for (JApiMethod method : type.getMethods()) {
                check.accept(method.getOldMethod(), method);
                if (method.getOldMethod().isEmpty() && !isSealed(before) && !before.isAnnotation()) {
                    // A new abstract method breaks the classes that implement the type.
                    addBreaks(breaks, name + "." + method.getName(), method);
                }
            }
        }
        assertThat(checked)
                .contains(
                        BASE + "channel.Delivery.toInstance",
                        BASE + "channel.ReceiverLookup.find",
                        BASE + "engine.PubSubSettings.PubSubSettings",
                        BASE + "inbox.MessageState.PARKED");
        assertThat(breaks).containsExactly(REMOVED + ": METHOD_REMOVED");
        assertThat(Release.CURRENT.read("CHANGELOG.md"))
                .contains("`DefaultCredentials` has lost its `candidates`. **Upgrade:**");
    }

    @Test
    void everyRecordOfTheLatestReleaseKeepsItsComponents() throws NotFoundException {
        List<String> before = new ArrayList<>();
        List<String> after = new ArrayList<>();
        for (JApiClass type : released) {
            before.addAll(components(type.getOldClass().orElseThrow()));
            after.addAll(components(type.getNewClass().orElseThrow()));
        }
        assertThat(before)
                .contains(BASE + "inbox.InboxMessage.messageId")
                .filteredOn(component -> !after.contains(component))
                .containsExactly(REMOVED);
    }

    private static List<String> components(CtClass type) throws NotFoundException {
        boolean isRecord = type.getSuperclass().getName().equals(Record.class.getName());
        return Stream.of(type.getDeclaredFields())
                .filter(field -> isRecord && !Modifier.isStatic(field.getModifiers()))
                .map(field -> type.getName() + "." + field.getName())
                .toList();
    }

    /** A page need not name an abstract method, because a lambda implements it. */
    private static boolean isPromised(CtMember member, UserPages pages) {
        return !namesInternalType(member.getSignature().replace('/', '.'))
                && (Modifier.isAbstract(member.getModifiers()) || pages.show(member));
    }

    /** The test kit has an annotation of its own, because it is built before the channel. */
    private static boolean isInternal(CtClass type) {
        String ofTheKit = BASE + "server.support.Internal";
        return type.hasAnnotation(Internal.class)
                || type.hasAnnotation(ofTheKit)
                || type.getName().equals(ofTheKit);
    }

    private static boolean isSealed(CtClass type) {
        return type.getAttribute("PermittedSubclasses") != null;
    }

    private static List<String> missing(Stream<String> names, Stream<CtClass> types) {
        List<String> present = types.map(CtClass::getName).toList();
        return names.filter(name -> !present.contains(name)).toList();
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
        return isIn(listed, type);
    }

    private static boolean isIn(Set<String> list, String type) {
        return list.stream().anyMatch(name -> type.equals(name) || type.startsWith(name + "$"));
    }

    private static boolean namesInternalType(String signature) {
        return OUR_TYPE.matcher(signature).results().anyMatch(type -> !isApi(type.group()));
    }
}

package io.github.flowablepubsub.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import io.github.flowablepubsub.lab.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.JavaFileObject;
import javax.tools.JavaFileObject.Kind;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;

/** Checks that packages are documented, and that the code named in the contributor docs exists. */
class SourceFilesTest {

    private final List<Path> sources = sources();

    @Test
    void everyPackageIsDocumented() {
        assertThat(sources.stream()
                        .filter(file -> file.toString().contains("src/main/"))
                        .map(Path::getParent)
                        .distinct())
                .allSatisfy(directory ->
                        assertThat(directory.resolve("package-info.java")).exists());
    }

    /** Checks names such as {@code Decision.backOff}, which go stale when code is renamed. */
    @Test
    void theCodeNamedInTheContributorDocsExists() throws IOException {
        Pattern declaration =
                Pattern.compile("(?m)^(?:public |abstract |final |sealed )*(?:class|record|interface|enum) (\\w+)");
        Map<String, String> types = new HashMap<>();
        for (Path source : sources) {
            String text = Files.readString(source);
            declaration.matcher(text).results().forEach(type -> types.put(type.group(1), text));
        }
        Pattern code = Pattern.compile("`([A-Z][a-z]\\w+)(?:\\.(\\w+))?`|\\{@code ([A-Z][a-z]\\w+)}");
        List<Path> guides = new ArrayList<>(List.of(
                Repository.ROOT.resolve("CONTRIBUTING.md"),
                Repository.ROOT.resolve("docs/contributing/checklists.md"),
                Repository.ROOT.resolve("docs/contributing/tests.md"),
                Repository.ROOT.resolve("docs/contributing/limits.md"),
                Repository.ROOT.resolve("docs/contributing/console.md"),
                Repository.ROOT.resolve("docs/contributing/architecture.md")));
        sources.stream().filter(file -> file.endsWith("package-info.java")).forEach(guides::add);
        for (Path guide : guides) {
            Matcher named = code.matcher(Files.readString(guide));
            while (named.find()) {
                String type = named.group(1) == null ? named.group(3) : named.group(1);
                if (!type.equals("Thread")) {
                    assertThat(types.keySet())
                            .as("%s names %s", guide, named.group())
                            .contains(type);
                    if (named.group(2) != null) {
                        assertThat(declares(types.get(type), named.group(2)))
                                .as("%s names %s", guide, named.group())
                                .isTrue();
                    }
                }
            }
        }
    }

    @Test
    void theCheckOfJavaNamesInTheDocsAcceptsDeclarationsButNotUsagesOrComments() {
        String source =
                """
                /** See the class Comment. */
                enum Reason {
                    FIRST(Wording.OURS);
                    private enum Wording {}
                    static final String MESSAGES = ErrorText.SEPARATOR;
                    int backOff() { return called(); }
                }
                """;
        assertThat(List.of("FIRST", "Wording", "MESSAGES", "backOff")).allMatch(name -> declares(source, name));
        assertThat(List.of("Comment", "ErrorText", "OURS", "back", "called")).noneMatch(name -> declares(source, name));
    }

    /**
     * Returns whether the source declares a type, method, field or constant of this name. The source is only parsed,
     * not compiled.
     */
    private static boolean declares(String source, String name) {
        JavaFileObject file = new SimpleJavaFileObject(URI.create("string:///Source.java"), Kind.SOURCE) {
            @Override
            public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                return source;
            }
        };
        JavacTask task =
                (JavacTask) ToolProvider.getSystemJavaCompiler().getTask(null, null, null, null, null, List.of(file));
        try {
            return task.parse().iterator().next().getTypeDecls().stream().anyMatch(type -> declares(type, name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean declares(Tree tree, String name) {
        if (tree instanceof ClassTree type) {
            return type.getSimpleName().contentEquals(name)
                    || type.getMembers().stream().anyMatch(member -> declares(member, name));
        }
        return (tree instanceof MethodTree method && method.getName().contentEquals(name))
                || (tree instanceof VariableTree field && field.getName().contentEquals(name));
    }

    private static List<Path> sources() {
        return Repository.files(Repository.ROOT).stream()
                .filter(file -> file.toString().endsWith(".java"))
                .toList();
    }
}

package compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The current build, the latest release, and each build whose rows {@link Recorder} has stored. Only the latest release
 * has jars, which the script {@code build-release} builds.
 */
enum Release {
    SCHEMA_1("7a0e81e"),
    SCHEMA_2("39f064f"),
    SCHEMA_3("6570609"),
    SCHEMA_4("9ca2565"),
    SCHEMA_4_REVISION_2("6fab99f"),
    SCHEMA_4_REVISION_2_SECOND("80f3e2eb"),
    SCHEMA_4_LAST_WITHOUT_LOCK("4da51369"),
    SCHEMA_4_FIRST_WITH_LOCK("00ee4470"),
    SCHEMA_4_SECOND_WITH_LOCK("554415c2"),
    SCHEMA_4_LAST_WITHOUT_MESSAGE_NAMES("ececb9b8"),
    SCHEMA_4_LAST_WITHOUT_LOOKUP("f343a067"),
    SCHEMA_4_FIRST_WITH_LOOKUP("cc24f82a"),
    SCHEMA_4_FIRST_WITH_AWAITED_AT("bb9d0587"),
    SCHEMA_4_LAST_WITHOUT_TO_INSTANCE("0c4dcdad"),
    SCHEMA_4_FIRST_WITH_TO_INSTANCE("4e637df7"),
    SCHEMA_4_LAST_WITHOUT_TOKEN_CHECK("ecb554b1"),
    SCHEMA_4_FIRST_WITH_TOKEN_CHECK("cf200a7e"),
    SCHEMA_4_LAST_BEFORE_RELEASE("c847bda2"),
    SCHEMA_4_FIRST_RELEASE("cb939c26"),
    SCHEMA_4_REVISION_3("d2097217"),
    LATEST("d2097217"),
    CURRENT("current");

    static final Path STORED = Path.of("stored");
    static final List<String> MODULES = List.of("channel", "starter", "test");
    static final List<String> CLASS_PATH =
            List.of(System.getProperty("java.class.path").split(File.pathSeparator));

    final String commit;

    Release(String commit) {
        this.commit = commit;
    }

    Path jar(String module) {
        String artifact = "flowable-pubsub-" + module;
        if (this == CURRENT) {
            return CLASS_PATH.stream()
                    .map(Path::of)
                    .filter(jar -> jar.getFileName().toString().startsWith(artifact))
                    .findFirst()
                    .orElseThrow();
        }
        return Path.of("../target", commit, artifact, "target", artifact + "-" + commit + ".jar");
    }

    /** Prepares a JVM that runs with this release's channel and starter jars, and logs to a file in {@code target}. */
    ProcessBuilder java(Class<?> main) {
        List<String> classPath = new ArrayList<>(CLASS_PATH);
        for (String module : List.of("channel", "starter")) {
            classPath.set(
                    classPath.indexOf(CURRENT.jar(module).toString()),
                    jar(module).toString());
        }
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return new ProcessBuilder(
                        java,
                        "-Xmx512m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-XX:MetaspaceSize=256m",
                        "-cp",
                        String.join(File.pathSeparator, classPath),
                        main.getName())
                .redirectError(ProcessBuilder.Redirect.appendTo(log(main)));
    }

    File log(Class<?> main) {
        return new File("target", main.getSimpleName() + "-" + commit + ".log");
    }

    /**
     * Returns the SQL statements that a page of this release's docs shows. Reads only the code blocks whose preceding
     * {@code sql:} comment matches the pattern.
     */
    List<String> documentedSql(String page, String markerPattern) throws IOException {
        List<String> statements = Pattern.compile("(?s)<!-- sql: (?:" + markerPattern + ") -->\n```sql\n(.*?);?\n```")
                .matcher(read(page))
                .results()
                .flatMap(block -> Stream.of(block.group(1).split(";\n")))
                .toList();
        assertThat(statements).as("%s in %s", markerPattern, page).isNotEmpty();
        return statements;
    }

    /** The statements that create this release's tables. */
    List<String> createStatements(String database) throws IOException {
        String dialect =
                Map.of("H2", "h2", "PostgreSQL", "postgres", "MariaDB", "mysql").get(database);
        String script = read("flowable-pubsub-channel/src/main/resources/io/github/flowablepubsub/db/create/flowable."
                + dialect + ".create.pubsub.sql");
        return List.of(script.strip().split(";(\n|$)"));
    }

    /** Reads a file of the repository, as it was in this release. */
    String read(String path) throws IOException {
        if (this == CURRENT) {
            return Files.readString(Path.of("../..", path));
        }
        return git("show", commit + ":" + path);
    }

    /** Lists the files that the repository had under these paths in this release. */
    List<String> files(String... paths) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("ls-tree", "-r", "--full-tree", "--name-only", commit));
        arguments.addAll(List.of(paths));
        return git(arguments.toArray(String[]::new)).lines().toList();
    }

    private static String git(String... arguments) throws IOException {
        ProcessBuilder command = new ProcessBuilder("git").redirectErrorStream(true);
        command.command().addAll(List.of(arguments));
        Process git = command.start();
        String text = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(git.onExit().join().exitValue()).as(text).isZero();
        return text;
    }
}

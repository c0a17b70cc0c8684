package io.github.flowablepubsub.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs docs/setup/collect-jars.sh with a stand-in for Maven, and without the extensions of GNU sed. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "The script needs bash")
class CollectJarsTest {

    private static final String WITH_STAND_INS =
            """
            mvn() {
              local out=${*: -1}
              mkdir "${out#*=}"
              cp "${out#*=}/../pom.xml" asked.xml
              touch "${out#*=}"/{flowable-pubsub-starter-1.0.jar,guava-33.4.0-jre.jar,grpc-netty-shaded-1.70.0.jar}
            }
            export -f mvn
            if sed --posix -n p < /dev/null 2> /dev/null; then
              sed() { command sed --posix "$@"; }
              export -f sed
            fi
            PATH=$JDK/bin:$PATH "$0" "$1" "new jars"
            """;

    @TempDir
    Path folder;

    @Test
    void theScriptCollectsTheJarsThatTheWarLacks() throws Exception {
        try (ZipOutputStream war = new ZipOutputStream(Files.newOutputStream(folder.resolve("app.war")))) {
            for (String jar :
                    new String[] {"flowable-engine-7.2.0", "spring-boot-3.5.4", "guava-32.0.1-jre", "grpc-netty-1.70.0"
                    }) {
                war.putNextEntry(new ZipEntry("WEB-INF/lib/" + jar + ".jar"));
            }
        }

        assertThat(collect("app.war", 0)).contains("Left out, the app has it: guava");
        assertThat(folder.resolve("new jars").toFile().list())
                .containsExactlyInAnyOrder("flowable-pubsub-starter-1.0.jar", "grpc-netty-shaded-1.70.0.jar");
        String version = Files.readString(Path.of("pom.xml")).split("</?version>", -1)[1];
        assertThat(folder.resolve("asked.xml")).content().contains("starter</artifactId><version>" + version + "<");
    }

    @Test
    void theScriptRefusesAnAppWithoutFlowableOrWithVersionsTooOldForTheStarter() throws Exception {
        assertThat(collect(".", 1)).contains("has no flowable-engine jar");

        Files.createFile(folder.resolve("flowable-engine-6.8.1.jar"));
        Files.createFile(folder.resolve("spring-boot-2.7.18.jar"));
        assertThat(collect(".", 1)).contains("can't load the starter", "flowable-rest", "Admin UI");
        assertThat(folder.resolve("new jars")).doesNotExist();
    }

    private String collect(String app, int exitCode) throws IOException, InterruptedException {
        Path script = Repository.ROOT.resolve("docs/setup/collect-jars.sh");
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", WITH_STAND_INS, script.toString(), app);
        builder.environment().put("JDK", System.getProperty("java.home"));
        Process process =
                builder.directory(folder.toFile()).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
        return output;
    }
}

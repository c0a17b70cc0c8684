package io.github.flowablepubsub.support.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LibrariesTest {

    private static final String GUAVA = "com/google/common/base/Strings.class";

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"guava-31.1-jre.jar", "guava-100.0-android.jar", "guava.jar", "orders-1.0-shaded.jar"})
    void anOldJarIsIgnoredIfANewerOrUnversionedJarPrecedesItOnTheClassPath(String name) throws IOException {
        assertThat(refusal(jar(name, GUAVA), jar("guava-20.0.jar", GUAVA))).isNull();
    }

    @Test
    void anUnrelatedJarNamedGuavaIsNotMistakenForAnOutdatedGuava() throws IOException {
        URL adapter = jar("guava-3.1.8.jar", "com/github/benmanes/caffeine/guava/CaffeinatedGuava.class");

        assertThat(refusal(adapter, jar("orders.jar", GUAVA))).isNull();
    }

    @Test
    void anOutdatedJarIsRefusedIfItPrecedesANewerVersionOnTheClassPath() throws IOException {
        assertThat(refusal(jar("guava-31.0.1-jre.jar", GUAVA), jar("guava-33.0.0-jre.jar", GUAVA)))
                .hasMessageContaining("guava is 31.0.1 (needs 31.1 or later)");
    }

    @Test
    void anOutdatedJackson2IsRefusedEvenIfJackson3IsOnTheClassPath() throws IOException {
        URL three = jar("jackson-databind-3.0.0.jar", "tools/jackson/databind/ObjectMapper.class");
        URL two = jar("jackson-databind-2.13.5.jar", "com/fasterxml/jackson/databind/ObjectMapper.class");

        assertThat(refusal(three, two)).hasMessageContaining("jackson-databind is 2.13.5");
    }

    private static Throwable refusal(URL... classPath) throws IOException {
        try (URLClassLoader app = new URLClassLoader(classPath, null)) {
            return catchThrowable(() -> Libraries.requireSupported(true, app));
        }
    }

    private URL jar(String name, String entry) throws IOException {
        Path file = folder.resolve(name);
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(file), new Manifest())) {
            jar.putNextEntry(new JarEntry(entry));
        }
        return file.toUri().toURL();
    }
}

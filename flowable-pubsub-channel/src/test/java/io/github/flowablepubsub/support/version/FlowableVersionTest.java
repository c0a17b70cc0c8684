package io.github.flowablepubsub.support.version;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.LogLines;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.flowable.common.engine.impl.FlowableVersions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FlowableVersionTest {

    @ParameterizedTest
    @ValueSource(strings = {"8.1.0", "9.0.0", "10.0.1"})
    void aNewerMajorOrMinorVersionIsAcceptedWithOneWarning(String version) throws Exception {
        assertThat(logOfTwoChecksOn(version))
                .singleElement()
                .asString()
                .startsWith("WARN")
                .contains("found " + version);
    }

    @ParameterizedTest
    @ValueSource(strings = {"6.8.0", "7.2.0", "8.0.0", "8.0.12"})
    void aTestedVersionOrItsPatchLogsNothing(String version) throws Exception {
        assertThat(logOfTwoChecksOn(version)).isEmpty();
    }

    @Test
    void theWarningNamesTheNewestVersionInTheDocs() throws Exception {
        String newest = Pattern.compile("(?m)^\\| (\\d+\\.\\d+) \\|")
                .matcher(Files.readString(Path.of("../docs/versions.md")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);

        assertThat(logOfTwoChecksOn("99.0.0")).singleElement().asString().contains("up to Flowable " + newest + ",");
    }

    private static List<String> logOfTwoChecksOn(String version) throws Exception {
        try (FreshVersions loader = new FreshVersions();
                LogLines log = new LogLines()) {
            @SuppressWarnings("unchecked")
            List<Object> releases = (List<Object>) loader.loadClass(FlowableVersions.class.getName())
                    .getField("FLOWABLE_VERSIONS")
                    .get(null);
            releases.add(new org.flowable.common.engine.impl.FlowableVersion(version + ".0"));
            var check = loader.loadClass(FlowableVersion.class.getName()).getMethod("requireSupported");
            check.invoke(null);
            check.invoke(null);
            return log.all().stream()
                    .filter(line -> line.contains("docs/versions.md"))
                    .toList();
        }
    }

    /** Loads its own copies of the two classes that hold the version, so that other tests keep the real one. */
    private static final class FreshVersions extends URLClassLoader {

        private static final List<Class<?>> COPIED = List.of(FlowableVersion.class, FlowableVersions.class);

        FreshVersions() {
            super(
                    COPIED.stream()
                            .map(type ->
                                    type.getProtectionDomain().getCodeSource().getLocation())
                            .toArray(URL[]::new),
                    FlowableVersion.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            boolean copied = COPIED.stream().anyMatch(type -> type.getName().equals(name));
            return copied && findLoadedClass(name) == null ? findClass(name) : super.loadClass(name, resolve);
        }
    }
}

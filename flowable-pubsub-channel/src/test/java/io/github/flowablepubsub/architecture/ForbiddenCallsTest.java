package io.github.flowablepubsub.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks the sources of all published modules for calls that look harmless in a small database. */
class ForbiddenCallsTest {

    @Test
    void nothingCallsLatestVersion() throws IOException {
        assertThat(callersOf("latestVersion"))
                .as("latestVersion() is quadratic on MySQL; use LatestDefinitions")
                .isEmpty();
    }

    @Test
    void theSearchFindsACallInEachModule() throws IOException {
        assertThat(callersOf("stream").stream().map(file -> file.getName(0).toString()))
                .contains("flowable-pubsub-channel", "flowable-pubsub-starter", "flowable-pubsub-test");
    }

    private static List<Path> callersOf(String method) throws IOException {
        Pattern call = Pattern.compile("\\." + method + "\\(|::" + method + "\\b");
        List<Path> callers = new ArrayList<>();
        for (Path file : Repository.files(Repository.ROOT)) {
            Path relative = Repository.ROOT.relativize(file);
            if (relative.toString().matches("flowable-pubsub-\\w+.src.main.+\\.java")
                    && call.matcher(Files.readString(file)).find()) {
                callers.add(relative);
            }
        }
        return callers;
    }
}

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

/** Keeps "Add a database" in {@code docs/contributing/checklists.md} complete. */
class DatabaseChecklistTest {

    private static final Pattern ASKS_WHICH_DATABASE =
            Pattern.compile("[dD]atabase(Id|Type|ProductName)|getErrorCode|FailureRule\\.sqlState|\"org\\.postgresql");

    @Test
    void theChecklistNamesEachFileThatBranchesOnTheDatabase() throws IOException {
        List<String> names = new ArrayList<>();
        for (Path file : Repository.files(Path.of("src/main"))) {
            if (ASKS_WHICH_DATABASE.matcher(Files.readString(file)).find()) {
                names.add(file.getFileName().toString().replace(".java", "") + "`");
            }
        }
        String guide = Files.readString(Repository.ROOT.resolve("docs/contributing/checklists.md"));
        String checklist = guide.substring(guide.indexOf("## Add a database")).split("\n## ", 2)[0];

        assertThat(names).isNotEmpty();
        assertThat(checklist).contains(names);
    }
}

package io.github.flowablepubsub.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Applies the steps of {@code docs/tutorial.md} to a copy of the quick start, as a reader would. */
final class Tutorial {

    static final String PROCESS = "src/main/resources/processes/order.bpmn20.xml";

    private static final Pattern DELETE = Pattern.compile("delete the element `([^`]+)`");
    private static final Pattern EDIT = Pattern.compile(
            "(?:Create|Replace|(In)|(add to)) `([^`]+)`" + "(?:, (replace|add before) `([^`]+)`)?(?: with)?:\n\n\\z");
    private static final Pattern CURL = Pattern.compile("(?m)^curl '.*/topics/(\\w+)\\?type=(\\w+)' -d '(.*)'$");

    record Message(String topic, String type, String body) {}

    /** The content of each file, by its path in the project. */
    final Map<String, String> files = project("quick-start");

    private final String[] steps = Manual.read("docs/tutorial.md").split("\n## ", -1);

    private Tutorial() throws IOException {}

    /** Returns the reader's project after the given step. Step 0 is the quick start. */
    static Tutorial after(int lastStep) throws IOException {
        Tutorial tutorial = new Tutorial();
        for (int step = 1; step <= lastStep; step++) {
            tutorial.follow(step);
        }
        return tutorial;
    }

    /** Returns the channel and event files. */
    Map<String, String> eventRegistry() {
        Map<String, String> found = new TreeMap<>(files);
        found.keySet().removeIf(file -> !file.contains("eventregistry"));
        return found;
    }

    static Map<String, String> project(String directory) throws IOException {
        Path root = Repository.ROOT.resolve(directory);
        Map<String, String> files = new TreeMap<>();
        for (Path file : Repository.files(root)) {
            files.put(root.relativize(file).toString().replace('\\', '/'), Files.readString(file));
        }
        return files;
    }

    /** Applies the file edits of one tutorial step, and returns the messages that the step's curl commands publish. */
    List<Message> follow(int step) {
        assertThat(steps[step]).startsWith(step + ". ");
        for (Manual.Block block : Manual.blocksIn(steps[step])) {
            Matcher edit = EDIT.matcher(steps[step].substring(0, block.offset()));
            if (!edit.find()) {
                continue;
            }
            String file = edit.group(3);
            String text = block.text() + "\n";
            if (edit.group(1) != null) {
                String place = edit.group(5);
                assertThat(files.get(file)).containsOnlyOnce(place);
                String replacement = edit.group(4).equals("replace") ? text : text + place;
                files.put(file, files.get(file).replace(place, replacement));
            } else {
                files.put(file, edit.group(2) != null ? files.get(file) + text : text);
            }
        }
        Matcher delete = DELETE.matcher(steps[step]);
        if (delete.find()) {
            String element = "(?s)<%1$s.*</%1$s>".formatted(delete.group(1));
            assertThat(files.get(PROCESS)).containsPattern(element);
            files.put(PROCESS, files.get(PROCESS).replaceFirst(element, ""));
        }
        return CURL.matcher(steps[step])
                .results()
                .map(curl -> new Message(curl.group(1), curl.group(2), curl.group(3)))
                .toList();
    }
}

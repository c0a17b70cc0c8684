package io.github.flowablepubsub.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.stream.Stream;

/** Reads the files under {@code docs/recipes}, and derives variants of their models. Each recipe has a folder. */
public final class Recipes {
    private static final Path ROOT = Repository.ROOT.resolve("docs/recipes");

    private Recipes() {}

    public static List<String> folders() {
        return namesIn(ROOT).stream()
                .filter(name -> Files.isDirectory(ROOT.resolve(name)))
                .toList();
    }

    /** Returns a file's text, such as that of {@code parcels/parcels.bpmn}. */
    public static String read(String file) {
        return Manual.read("docs/recipes/" + file);
    }

    /** Returns the text of each BPMN file of a recipe, by the file's name. */
    public static Map<String, String> models(String folder) {
        return files(folder, ".*\\.bpmn");
    }

    /** Returns the text of each event and channel file of a recipe, by the file's name. */
    public static Map<String, String> eventsAndChannels(String folder) {
        return files(folder, ".*\\.(event|channel)");
    }

    /** Deploys a recipe's BPMN files under their own names. */
    public static void deployModels(Node node, String folder) {
        var deployment = node.engine.getRepositoryService().createDeployment();
        models(folder).forEach(deployment::addString);
        deployment.deploy();
    }

    /** Adds elements to a model's process. */
    public static String with(String model, String elements) {
        return changed(model, "</process>", Matcher.quoteReplacement(elements) + "$0");
    }

    /** Replaces each match of a regular expression. Fails if there is none, because the variant would test nothing. */
    public static String changed(String file, String regex, String replacement) {
        assertThat(file).containsPattern(regex);
        return file.replaceAll(regex, replacement);
    }

    /** Replaces the service task with this id, which must have no child elements. */
    public static String withStep(String model, String id, String replacement) {
        return changed(model, "<serviceTask id=\"" + id + "\"[^>]*/>", Matcher.quoteReplacement(replacement));
    }

    private static Map<String, String> files(String folder, String regex) {
        Map<String, String> files = new TreeMap<>();
        namesIn(ROOT.resolve(folder)).stream()
                .filter(name -> name.matches(regex))
                .forEach(name -> files.put(name, read(folder + "/" + name)));
        return files;
    }

    private static List<String> namesIn(Path folder) {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> folder.relativize(file).toString())
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

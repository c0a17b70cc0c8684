package io.github.flowablepubsub.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Reads the code blocks of the README and the manual. Pages are named by their path in the repository.
 *
 * <p>The sample's build compiles this file too, so it may use only the JDK.
 */
public final class Manual {
    private static final Pattern BLOCK = Pattern.compile(
            "(?:<!-- ([^\n>]+) -->\\s*)?^( *)```(\\w*)\n(.*?)\n *```$", Pattern.DOTALL | Pattern.MULTILINE);

    /**
     * A fenced code block.
     *
     * @param marker the text of the comment before it, such as {@code sql: repair}; empty if it has none
     * @param text its lines, without the indentation of a surrounding list, and without a final line break
     * @param offset where the block, or its marker, begins in the Markdown
     */
    public record Block(String marker, String language, String text, int offset) {}

    private Manual() {}

    /** Returns the text of the page's first block with this marker. */
    public static String block(String page, String marker) {
        return blocks(page).stream()
                .filter(block -> block.marker().equals(marker))
                .findFirst()
                .orElseThrow(() -> new AssertionError(page + " has no block " + marker))
                .text();
    }

    public static List<Block> blocks(String page) {
        return blocksIn(read(page));
    }

    /** Returns the blocks of some Markdown, such as one section of a page. */
    public static List<Block> blocksIn(String markdown) {
        return BLOCK.matcher(markdown)
                .results()
                .map(found -> new Block(
                        Objects.requireNonNullElse(found.group(1), ""),
                        found.group(3),
                        found.group(4).replaceAll("(?m)^" + found.group(2), ""),
                        found.start()))
                .toList();
    }

    /** Returns the text of each block in this language. */
    public static List<String> codeIn(String markdown, String language) {
        return blocksIn(markdown).stream()
                .filter(block -> block.language().equals(language))
                .map(Block::text)
                .toList();
    }

    public static String read(String page) {
        try {
            return Files.readString(Repository.ROOT.resolve(page));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

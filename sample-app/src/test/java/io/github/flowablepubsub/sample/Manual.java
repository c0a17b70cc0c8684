package io.github.flowablepubsub.sample;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the code blocks of the manual's pages. */
final class Manual {

    private Manual() {}

    /** Returns the code block that follows a comment such as {@code <!-- java: webflux -->}. */
    static String snippet(String page, String marker) throws IOException {
        String text = Files.readString(Path.of("..", "docs", page));
        Matcher block = Pattern.compile("<!-- " + marker + " -->\\s*```\\w+\\n(.*?)```", Pattern.DOTALL)
                .matcher(text);
        if (!block.find()) {
            throw new IllegalArgumentException(page + " has no block " + marker);
        }
        return block.group(1);
    }
}

package io.github.flowablepubsub.starter.endpoint;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.util.MimeType;

/** Serves the static files of the browser console, which calls {@link InboxEndpoint} like any other client. */
final class InboxConsole {

    private static final Map<String, String> FILES = Map.of("console", "text/html", "console.css", "text/css");
    private static final Pattern SCRIPT = Pattern.compile("[a-z]+\\.js");

    private InboxConsole() {}

    /** Returns the console's file with the given name; null if there is none. */
    static @Nullable WebEndpointResponse<Object> file(String name) {
        String type = SCRIPT.matcher(name).matches() ? "text/javascript" : FILES.get(name);
        if (type == null) {
            return null;
        }
        String resource =
                "/io/github/flowablepubsub/starter/console/" + (name.equals("console") ? "console.html" : name);
        try (InputStream file = InboxConsole.class.getResourceAsStream(resource)) {
            if (file == null) {
                return null;
            }
            String text = new String(file.readAllBytes(), StandardCharsets.UTF_8);
            return new WebEndpointResponse<>(text, MimeType.valueOf(type + ";charset=UTF-8"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

package io.github.flowablepubsub.starter.endpoint;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.util.MimeType;

/** Serves the static files of the browser console, which calls {@link InboxEndpoint} like any other client. */
final class InboxConsole {

    private static final Pattern SCRIPT = Pattern.compile("[a-z]+\\.js");
    private static final Pattern STYLE_SHEET = Pattern.compile("[a-z]+\\.css");

    /** The diagram library, which the build unpacks from its WebJar. */
    private static final String LIBRARY = "bpmn-visualization/bpmn-visualization.min.js";

    /** Turns the library into a module. The page's security policy allows an import, but no added script element. */
    private static final String LIBRARY_EXPORT = "\nexport default bpmnvisu;\n";

    private InboxConsole() {}

    /** Returns the console's file with the given name; null if there is none. */
    static @Nullable WebEndpointResponse<Object> file(String name) {
        if (name.equals("console")) {
            return read("console.html", "text/html", "");
        } else if (name.equals("bpmn-visualization.js")) {
            return read(LIBRARY, "text/javascript", LIBRARY_EXPORT);
        } else if (SCRIPT.matcher(name).matches()) {
            return read(name, "text/javascript", "");
        } else if (STYLE_SHEET.matcher(name).matches()) {
            return read(name, "text/css", "");
        }
        return null;
    }

    private static @Nullable WebEndpointResponse<Object> read(String name, String type, String suffix) {
        String resource = "/io/github/flowablepubsub/starter/console/" + name;
        try (InputStream file = InboxConsole.class.getResourceAsStream(resource)) {
            if (file == null) {
                return null;
            }
            String text = new String(file.readAllBytes(), StandardCharsets.UTF_8) + suffix;
            return new WebEndpointResponse<>(text, MimeType.valueOf(type + ";charset=UTF-8"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

package io.github.flowablepubsub.starter.endpoint;

import com.google.common.base.Suppliers;
import com.google.common.html.HtmlEscapers;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.core.io.support.ResourcePatternResolver;
import org.springframework.util.MimeType;

/** Serves the static files of the browser console, which calls {@link InboxEndpoint} like any other client. */
final class InboxConsole {

    private static final String ROOT = "/io/github/flowablepubsub/starter/console/";
    private static final MimeType HTML = MimeType.valueOf("text/html;charset=UTF-8");

    /** Allows one folder, and no dot but the extension's, so that a name can't lead out of the console's resources. */
    private static final Pattern SCRIPT = Pattern.compile("([a-z]+/)?[a-z-]+\\.js");

    private static final Pattern STYLE_SHEET = Pattern.compile("[a-z]+\\.css");

    /** The diagram library, which the build unpacks from its WebJar. */
    private static final String LIBRARY = "bpmn-visualization/bpmn-visualization.min.js";

    /** The name under which the diagram library is served. */
    private static final String LIBRARY_NAME = "bpmn-visualization.js";

    /**
     * JavaScript that is appended to the diagram library to make it an ES module, because the page's Content Security
     * Policy allows an import but no added script element. Also shadows {@code DOMParser}, which the policy forbids and
     * the library would otherwise call while loading.
     */
    private static final String LIBRARY_EXPORT = "\nvar DOMParser;\nexport default bpmnvisu;\n";

    private static final Supplier<ConsoleCaching> CACHING = Suppliers.memoize(() -> new ConsoleCaching(assets()));

    private InboxConsole() {}

    /** Returns the console's file with the given name, such as {@code order/order.js}; null if there is none. */
    static @Nullable WebEndpointResponse<Object> file(String name) {
        return isPage(name) ? page() : asset(name);
    }

    /** Returns the response for a path such as {@code assets/HASH/order/order.js}; null if there is no such file. */
    static @Nullable Object hashedFile(List<String> path) {
        String name = ConsoleCaching.fileName(path);
        WebEndpointResponse<Object> file = name == null ? null : asset(name);
        return file == null ? null : CACHING.get().response(path, file);
    }

    private static WebEndpointResponse<Object> page() {
        String page = Objects.requireNonNull(text("console.html"))
                .replace("{assets}", CACHING.get().prefix());
        return new WebEndpointResponse<>(page, HTML);
    }

    /** Returns the script or style sheet with the given name; null if there is none. */
    private static @Nullable WebEndpointResponse<Object> asset(String name) {
        if (name.equals(LIBRARY_NAME)) {
            return read(LIBRARY, "text/javascript", LIBRARY_EXPORT);
        } else if (SCRIPT.matcher(name).matches()) {
            return read(name, "text/javascript", "");
        } else if (STYLE_SHEET.matcher(name).matches()) {
            return read(name, "text/css", "");
        }
        return null;
    }

    /**
     * Returns the text of each script and style sheet by its name, as it is served. The map is empty if the class loader
     * can't list the files, as in a jar that was repackaged without directory entries.
     */
    static Map<String, String> assets() {
        Map<String, String> texts = new HashMap<>();
        for (String resource : resources()) {
            String name = resource.equals(LIBRARY) ? LIBRARY_NAME : resource;
            WebEndpointResponse<Object> file = asset(name);
            if (file != null) {
                texts.put(name, String.valueOf(file.getBody()));
            }
        }
        return texts;
    }

    private static List<String> resources() {
        ResourcePatternResolver resolver = new PathMatchingResourcePatternResolver(InboxConsole.class.getClassLoader());
        List<String> names = new ArrayList<>();
        try {
            for (Resource resource : resolver.getResources("classpath*:" + ROOT + "**/*.*")) {
                String url = resource.getURL().toString();
                names.add(url.substring(url.lastIndexOf(ROOT) + ROOT.length()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return names;
    }

    /** Returns whether a path segment is {@code console}, the name of the console's HTML page. */
    static boolean isPage(@Nullable Object name) {
        return "console".equals(name);
    }

    /**
     * Returns an HTML page that redirects from {@code console/} to {@code console}. An HTTP redirect is impossible,
     * because a {@link WebEndpointResponse} has no headers.
     */
    static WebEndpointResponse<Object> redirect() {
        return Objects.requireNonNull(read("redirect.html", "text/html", ""));
    }

    /**
     * Returns the 403 page for a user who may not see the console. The page is self-contained, because the user can't
     * load the console's scripts or style sheets either.
     */
    static WebEndpointResponse<Object> forbidden(String why) {
        String page = Objects.requireNonNull(text("forbidden.html"))
                .replace("{why}", HtmlEscapers.htmlEscaper().escape(why));
        return new WebEndpointResponse<>(page, Responses.FORBIDDEN, HTML);
    }

    private static @Nullable WebEndpointResponse<Object> read(String name, String type, String suffix) {
        String text = text(name);
        return text == null
                ? null
                : new WebEndpointResponse<>(text + suffix, MimeType.valueOf(type + ";charset=UTF-8"));
    }

    private static @Nullable String text(String name) {
        try (InputStream file = InboxConsole.class.getResourceAsStream(ROOT + name)) {
            return file == null ? null : new String(file.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

package io.github.flowablepubsub.sample.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** Checks a page's accessibility with axe-core, at desktop and phone width, in light and dark mode. */
public final class Accessibility {

    private Accessibility() {}

    /**
     * Fails if axe finds a violation, or the page scrolls sideways. Leaves the browser at desktop width, in light mode.
     */
    public static void check(Browser browser) throws IOException {
        try (InputStream axe = Objects.requireNonNull(
                Accessibility.class.getResourceAsStream("/META-INF/resources/webjars/axe-core/4.6.3/axe.min.js"))) {
            browser.run(new String(axe.readAllBytes(), StandardCharsets.UTF_8));
        }
        for (int width : List.of(375, 1280)) {
            for (String scheme : List.of("dark", "light")) {
                browser.look(width, scheme);
                browser.run("window.found = null; axe.run({rules: {'label-content-name-mismatch': {enabled: true}}})"
                        + ".then(result => window.found ="
                        + " result.violations.map(each => each.id + ': ' + each.nodes.map(node => node.html)).join())");
                await().atMost(Duration.ofMinutes(1)).until(() -> browser.run("return window.found") != null);
                assertThat(browser.run("return window.found"))
                        .as("%s %s", width, scheme)
                        .isEqualTo("");
                assertThat(browser.run(
                                "return document.documentElement.scrollWidth - document.documentElement.clientWidth"))
                        .as("scrolls to the side")
                        .isEqualTo(0L);
            }
        }
    }
}

package io.github.flowablepubsub.sample.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.flowablepubsub.sample.browser.Browser;
import io.github.flowablepubsub.server.PubSubServer;
import java.net.URLClassLoader;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;

/** Follows "Wrapped responses" in docs/console.md. */
@Tag("extended")
@Tag("slow")
class WrappedResponsesTest {

    private static final String ADVICE =
            """
            package com.example.shop;

            import java.util.Map;
            import org.springframework.core.MethodParameter;
            import org.springframework.http.MediaType;
            import org.springframework.http.server.*;
            import org.springframework.web.bind.annotation.*;
            import org.springframework.web.servlet.mvc.method.annotation.ResponseBodyAdvice;

            @RestController
            %s
            class Envelope implements ResponseBodyAdvice<Object> {
                @GetMapping("/orders")
                Map<String, Object> orders() {
                    return Map.of("open", 1);
                }

                public boolean supports(MethodParameter returned, Class converter) {
                    return true;
                }

                public Object beforeBodyWrite(Object body, MethodParameter returned, MediaType type, Class converter,
                        ServerHttpRequest request, ServerHttpResponse response) {
                    return body instanceof String ? body : Map.of("data", body);
                }
            }
            """;

    @TempDir
    Path folder;

    @Test
    void theConsoleNamesTheLikelyCause() throws Exception {
        assertThat(overviewWith("@RestControllerAdvice"))
                .contains("probably wraps all responses with a ResponseBodyAdvice");
    }

    @Test
    void theManualsFixRestoresTheConsole() throws Exception {
        String limited =
                """
                @RestControllerAdvice(basePackages = "com.example.shop")
                """;
        assertThat(overviewWith(limited)).contains("Nothing is parked");
    }

    private String overviewWith(String annotation) throws Exception {
        assumeTrue(Browser.isInstalled(), "chromium and chromedriver are on the PATH");
        try (URLClassLoader shop = SnippetCompiler.compile(ADVICE.formatted(annotation), folder);
                PubSubServer server = PubSubServer.start();
                ConfigurableApplicationContext app = ConsoleApp.run(
                        server,
                        shop.loadClass("com.example.shop.Envelope"),
                        "--spring.security.user.password=letmein",
                        "--spring.security.user.roles=READER");
                Browser browser = Browser.start()) {
            browser.open(ConsoleApp.endpoint(app) + "/console");
            browser.logIn("user", "letmein");
            String text = browser.textWith("Try again|Problems");
            assertThat(browser.run(
                            "return fetch('/orders', {headers: {Accept: 'application/json'}}).then(own => own.text())"))
                    .isEqualTo("{\"data\":{\"open\":1}}");
            return text;
        }
    }
}

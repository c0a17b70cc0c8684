package io.github.flowablepubsub.starter.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;
import org.springframework.web.servlet.DispatcherServlet;

class InboxConsoleTest {

    /** An application without Spring Security's firewall may pass such names on. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "../console/console.js",
                "order/../console.js",
                "./console.js",
                "/console.js",
                "order\\..\\console.js"
            })
    void aNameThatLeavesItsFolderIsNotServed(String name) {
        assertThat(InboxConsole.file("console.js")).isNotNull();
        assertThat(InboxConsole.file(name)).isNull();
        assertThat(InboxConsole.hashedFile(List.of("assets", "0", "console.js")))
                .isNotNull();
        assertThat(InboxConsole.hashedFile(List.of("assets", "0", name))).isNull();
    }

    @Test
    void theHashCoversEachScriptAndStyleSheet() {
        Map<String, String> files = InboxConsole.assets();
        String prefix = prefixInSpringMvc(files);
        assertThat(prefixInSpringMvc(new TreeMap<>(files).descendingMap())).isEqualTo(prefix);

        for (String name : List.of("console.js", "order.css", "diagram/bpmn.js", "bpmn-visualization.js")) {
            Map<String, String> changed = new HashMap<>(files);
            changed.computeIfPresent(name, (key, text) -> text + " ");
            assertThat(prefixInSpringMvc(changed)).as(name).isNotEqualTo(prefix);
        }
    }

    @Test
    void filesThatCannotBeListedGetNoHash() {
        assertThat(prefixInSpringMvc(Map.of())).isEmpty();
    }

    private static String prefixInSpringMvc(Map<String, String> files) {
        MockHttpServletRequest request = new MockHttpServletRequest();
        request.setAttribute(DispatcherServlet.WEB_APPLICATION_CONTEXT_ATTRIBUTE, "any");
        RequestContextHolder.setRequestAttributes(new ServletRequestAttributes(request));
        try {
            return new ConsoleCaching(files).prefix();
        } finally {
            RequestContextHolder.resetRequestAttributes();
        }
    }
}

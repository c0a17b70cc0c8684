package io.github.flowablepubsub.server;

import java.util.List;
import java.util.stream.Collectors;
import org.flowable.engine.ProcessEngine;

/**
 * Asserts that the deployed channels, events and models fit together. Works with and without Spring.
 *
 * <pre>{@code
 * ModelAssertions.assertNoFindings(processEngine);
 * }</pre>
 */
public final class ModelAssertions {

    private ModelAssertions() {}

    /**
     * Runs the model check on what the engine has deployed now, whatever {@code model-check.mode} is. Only errors fail
     * the assertion, not hints. Errors listed in {@code model-check.ignore} are skipped.
     *
     * @throws AssertionError with all errors, if there are any
     * @throws IllegalStateException if the engine runs without the plugin, or its definitions can't be read
     */
    public static void assertNoFindings(ProcessEngine engine) {
        assertEmpty(new PluginCalls(engine).checkModels(), "The deployed models do not fit together");
    }

    /**
     * Runs the model check as {@link #assertNoFindings} does, but fails on hints too. A hint is a guess, so list it in
     * {@code model-check.ignore} if the model is right.
     *
     * @throws AssertionError with all errors and hints, if there are any
     * @throws IllegalStateException if the engine runs without the plugin, or its definitions can't be read
     */
    public static void assertNoHints(ProcessEngine engine) {
        assertEmpty(new PluginCalls(engine).checkModelsWithHints(), "The model check has hints or errors");
    }

    private static void assertEmpty(List<?> findings, String headline) {
        if (!findings.isEmpty()) {
            throw new AssertionError(findings.stream()
                    .map(Object::toString)
                    .collect(Collectors.joining("\n - ", headline + ":\n - ", "")));
        }
    }
}

package io.github.flowablepubsub.server;

import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.flowable.engine.ProcessEngine;

/**
 * Asserts that the deployed channels, events and models fit together. It works with and without Spring.
 *
 * <pre>{@code
 * ModelAssertions.assertNoFindings(processEngine);
 * }</pre>
 */
public final class ModelAssertions {

    /** Named as text, because the plugin's own tests depend on this module, which therefore can't depend on the plugin. */
    private static final String RUNTIME = "io.github.flowablepubsub.engine.PubSubRuntime";

    private ModelAssertions() {}

    /**
     * Runs the model check on what the engine has deployed now, whatever {@code model-check.mode} is. Hints do not count, nor do errors
     * that {@code model-check.ignore} accepts.
     *
     * @throws AssertionError with all errors, if there are any
     * @throws IllegalStateException if the engine runs without the plugin, or its definitions can't be read
     */
    public static void assertNoFindings(ProcessEngine engine) {
        List<?> findings = (List<?>) call(call(runtime(engine), "inbox"), "checkModels");
        if (!findings.isEmpty()) {
            throw new AssertionError(findings.stream()
                    .map(Object::toString)
                    .collect(Collectors.joining("\n - ", "The deployed models do not fit together:\n - ", "")));
        }
    }

    private static Object runtime(ProcessEngine engine) {
        return Objects.requireNonNullElse(
                        engine.getProcessEngineConfiguration().getEngineLifecycleListeners(), List.of())
                .stream()
                .filter(listener -> listener.getClass().getName().equals(RUNTIME))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("Engine " + engine.getName()
                        + " runs without the Pub/Sub plugin. Add flowable-pubsub-channel, and leave it enabled"));
    }

    private static Object call(Object target, String method) {
        try {
            return target.getClass().getMethod(method).invoke(target);
        } catch (InvocationTargetException e) {
            throw new IllegalStateException("The model check failed", e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "flowable-pubsub-test needs flowable-pubsub-channel of the same version", e);
        }
    }
}

package io.github.flowablepubsub.server.helpers;

import io.github.flowablepubsub.server.support.Internal;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.flowable.engine.ProcessEngine;
import org.jspecify.annotations.Nullable;

/**
 * An object of the plugin, used by reflection. This module can't depend on the plugin, because the plugin's tests
 * depend on this module.
 */
@Internal
public record PluginObject(@Nullable Object value) {

    private static final String ROOT = "io.github.flowablepubsub.";

    private interface Access {
        @Nullable
        Object get() throws ReflectiveOperationException;
    }

    /** Returns the engine's {@code PubSubRuntime}. */
    public static PluginObject runtimeOf(ProcessEngine engine) {
        return Objects.requireNonNullElse(
                        engine.getProcessEngineConfiguration().getEngineLifecycleListeners(), List.of())
                .stream()
                .filter(listener -> listener.getClass().getName().equals(ROOT + "engine.PubSubRuntime"))
                .findFirst()
                .map(PluginObject::new)
                .orElseThrow(() -> new IllegalStateException("Engine " + engine.getName()
                        + " runs without the Pub/Sub plugin. Add flowable-pubsub-channel, and leave it enabled"));
    }

    /** Calls a public method. An argument may be another {@code PluginObject}. */
    public PluginObject call(String method, @Nullable Object... arguments) {
        Object[] values = unwrap(arguments);
        return access(() -> find(as(Object.class).getClass(), method, values).invoke(value, values));
    }

    /** Creates an object of a class, whose name is relative to the plugin's root package. */
    public PluginObject create(String type, Object... arguments) {
        Object[] values = unwrap(arguments);
        Class<?>[] types = Arrays.stream(values).map(Object::getClass).toArray(Class<?>[]::new);
        return access(() -> load(type).getConstructor(types).newInstance(values));
    }

    public <T> T as(Class<T> type) {
        return type.cast(Objects.requireNonNull(value));
    }

    public String text() {
        return as(Object.class).toString();
    }

    @Nullable
    public String textOrNull() {
        return value == null ? null : text();
    }

    public List<PluginObject> elements() {
        Collection<?> elements = as(Collection.class);
        return elements.stream().map(PluginObject::new).toList();
    }

    private Class<?> load(String type) throws ClassNotFoundException {
        return Class.forName(ROOT + type, true, as(Object.class).getClass().getClassLoader());
    }

    private static Object[] unwrap(@Nullable Object[] arguments) {
        return Arrays.stream(arguments)
                .map(argument -> argument instanceof PluginObject wrapped ? wrapped.value : argument)
                .toArray();
    }

    private static Method find(Class<?> type, String name, Object[] arguments) throws NoSuchMethodException {
        for (Method method : type.getMethods()) {
            if (method.getName().equals(name) && accepts(method, arguments)) {
                return method;
            }
        }
        throw new NoSuchMethodException(type.getName() + "." + name);
    }

    private static boolean accepts(Method method, Object[] arguments) {
        Class<?>[] types = method.getParameterTypes();
        boolean accepts = types.length == arguments.length;
        for (int i = 0; accepts && i < types.length; i++) {
            accepts = arguments[i] == null || types[i].isInstance(arguments[i]);
        }
        return accepts;
    }

    private static PluginObject access(Access access) {
        try {
            return new PluginObject(access.get());
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof IllegalArgumentException refused) {
                throw refused;
            }
            throw new IllegalStateException("The plugin failed: " + e.getCause(), e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "flowable-pubsub-test needs flowable-pubsub-channel of the same version", e);
        }
    }
}

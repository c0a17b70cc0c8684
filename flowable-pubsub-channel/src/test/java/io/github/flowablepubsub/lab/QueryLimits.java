package io.github.flowablepubsub.lab;

import java.lang.reflect.Field;

/** Reads the limits of the production code, also private ones, so that a test still crosses a limit that is raised. */
public final class QueryLimits {

    private QueryLimits() {}

    /** Returns the value of a constant such as {@code delivery.wakeup.WakeUp.MAX_BATCH}. */
    public static int of(String constant) {
        int dot = constant.lastIndexOf('.');
        try {
            Field field = Class.forName("io.github.flowablepubsub." + constant.substring(0, dot))
                    .getDeclaredField(constant.substring(dot + 1));
            field.setAccessible(true);
            return field.getInt(null);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("There is no constant " + constant, e);
        }
    }
}

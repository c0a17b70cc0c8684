package io.github.flowablepubsub.support;

import io.github.flowablepubsub.Internal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/** Logs at a level that is chosen at run time. SLF4J 1.7, which Spring Boot 2 needs, has no {@code atLevel}. */
@Internal
public final class Logs {

    private Logs() {}

    /** Logs one line. As in SLF4J, a last argument that is an exception is logged with its stack trace. */
    public static void at(Level level, Logger log, String format, @Nullable Object... arguments) {
        switch (level) {
            case ERROR -> log.error(format, arguments);
            case WARN -> log.warn(format, arguments);
            case INFO -> log.info(format, arguments);
            case DEBUG -> log.debug(format, arguments);
            case TRACE -> log.trace(format, arguments);
        }
    }
}

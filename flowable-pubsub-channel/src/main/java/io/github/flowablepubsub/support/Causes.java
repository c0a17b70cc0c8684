package io.github.flowablepubsub.support;

import io.github.flowablepubsub.Internal;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.flowable.common.engine.api.FlowableException;
import org.jspecify.annotations.Nullable;

/** Walks the cause chain of a failure, because Flowable, MyBatis and Spring each wrap the original exception. */
@Internal
public final class Causes {

    /** Separates an exception from its cause in an error text. */
    public static final String CAUSED_BY = ", caused by "; // Stored format: read back from LAST_ERROR_. Never reword.

    /** Bounds the length of a cause chain, because third-party exceptions may form a cycle or an endless chain. */
    private static final int MAX_LINKS = 100;

    private static final int MAX_NAMES = 10;

    private Causes() {}

    /** Returns a failure and its causes, outermost first, including the next exceptions of an {@link SQLException}. */
    public static List<Throwable> chain(Throwable failure) {
        List<Throwable> links = new ArrayList<>();
        follow(failure, links);
        return links;
    }

    @SuppressWarnings("ReferenceEquality")
    private static void follow(@Nullable Throwable failure, List<Throwable> links) {
        if (failure != null && links.size() < MAX_LINKS && links.stream().noneMatch(link -> link == failure)) {
            links.add(failure);
            if (failure instanceof SQLException sql) {
                follow(sql.getNextException(), links);
            }
            follow(failure.getCause(), links);
        }
    }

    /** Wraps a failure that the plugin classifies and logs itself, so that the engine does not log it as an error. */
    public static FlowableException unlogged(RuntimeException failure) {
        if (failure instanceof FlowableException ofEngine) {
            return ofEngine;
        }
        FlowableException quiet = new FlowableException(String.valueOf(failure.getMessage()), failure);
        quiet.setLogged(false);
        return quiet;
    }

    public static Throwable root(Throwable failure) {
        List<Throwable> chain = chain(failure);
        return chain.get(chain.size() - 1);
    }

    public static boolean include(Throwable failure, Class<? extends Throwable> type) {
        return chain(failure).stream().anyMatch(type::isInstance);
    }

    /**
     * Returns the class names of a failure and its causes, outermost first. The exception messages are left out,
     * because they may quote a message body.
     */
    public static String names(Throwable failure) {
        return chain(failure).stream()
                .limit(MAX_NAMES)
                .map(link -> link.getClass().getName() + sqlState(link))
                .collect(Collectors.joining(CAUSED_BY));
    }

    /**
     * Returns an {@code SQLException}'s SQLState as a suffix for its class name, such as {@code " [23505]"}. Returns an
     * empty string for any other exception.
     */
    public static String sqlState(Throwable link) {
        return link instanceof SQLException sql ? " [" + sql.getSQLState() + "]" : "";
    }
}

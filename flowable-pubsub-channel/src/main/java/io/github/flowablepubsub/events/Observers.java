package io.github.flowablepubsub.events;

import java.util.List;

/**
 * Listeners, measures and tracing, in the form that earlier releases took.
 *
 * @deprecated use {@code PubSubSettings.setListeners}, {@code setMeasures} and {@code setTracing}
 */
@Deprecated
public record Observers(List<InboxListener> listeners, Measures measures, Tracing tracing) {

    /** No listeners, no measures and no tracing. */
    public static final Observers NONE = new Observers(List.of(), Measures.NONE);

    /** Creates observers with an unmodifiable copy of the listeners. */
    public Observers {
        listeners = List.copyOf(listeners);
    }

    /** Creates observers without tracing. */
    public Observers(List<InboxListener> listeners, Measures measures) {
        this(listeners, measures, Tracing.NONE);
    }

    /** Creates observers with one listener, and without measures or tracing. */
    public static Observers listener(InboxListener listener) {
        return new Observers(List.of(listener), Measures.NONE);
    }
}

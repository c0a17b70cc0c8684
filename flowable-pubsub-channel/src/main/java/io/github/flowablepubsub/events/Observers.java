package io.github.flowablepubsub.events;

import java.util.List;

/** @deprecated use {@code PubSubSettings.setListeners}, {@code setMeasures} and {@code setTracing} */
@Deprecated
public record Observers(List<InboxListener> listeners, Measures measures, Tracing tracing) {

    public static final Observers NONE = new Observers(List.of(), Measures.NONE);

    public Observers {
        listeners = List.copyOf(listeners);
    }

    public Observers(List<InboxListener> listeners, Measures measures) {
        this(listeners, measures, Tracing.NONE);
    }

    public static Observers listener(InboxListener listener) {
        return new Observers(List.of(listener), Measures.NONE);
    }
}

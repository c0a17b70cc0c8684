package io.github.flowablepubsub.modelcheck;

import io.github.flowablepubsub.Internal;
import java.util.List;
import org.flowable.eventregistry.model.EventModel;
import org.flowable.eventregistry.model.EventPayload;

/** A deployed event definition. */
@Internal
public record EventFile(Origin origin, EventModel model) {

    static EventFile blank(Origin origin) {
        EventModel model = new EventModel();
        model.setKey(origin.key());
        return new EventFile(origin, model);
    }

    String key() {
        return origin.key();
    }

    List<String> fields() {
        return model.getPayload().stream().map(EventPayload::getName).toList();
    }

    List<String> correlationParameters() {
        return model.getCorrelationParameters().stream()
                .map(EventPayload::getName)
                .toList();
    }
}

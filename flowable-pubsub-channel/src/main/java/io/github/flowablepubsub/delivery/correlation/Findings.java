package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.delivery.correlation.Ignored.Code;
import io.github.flowablepubsub.support.Setting;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.eventsubscription.api.EventSubscription;

/** Names the finding by which the application confirms a delivery that a {@linkplain TriggerChecks check} would stop. */
record Findings(Receivers receivers, Ignored ignored) {

    boolean isIgnored(Code code, EventSubscription to, String element) {
        return ignored.contains(code, receivers.definitionKey(to), element);
    }

    String howToIgnore(Code code, EventSubscription to, String element) {
        return howToIgnore(code, to, Stream.of(element));
    }

    String howToIgnore(Code code, EventSubscription to, Stream<String> elements) {
        String prefix = code + ":" + receivers.definitionKey(to) + "/";
        return elements.map(prefix::concat)
                .collect(Collectors.joining(",", "add ", " to " + Setting.MODEL_CHECK_IGNORE));
    }
}

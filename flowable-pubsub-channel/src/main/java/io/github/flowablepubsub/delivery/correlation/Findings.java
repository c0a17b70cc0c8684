package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.delivery.correlation.Ignored.Code;
import io.github.flowablepubsub.support.Setting;
import org.flowable.eventsubscription.api.EventSubscription;

/** Names the finding by which the application confirms a delivery that a {@linkplain TriggerChecks check} would stop. */
record Findings(Receivers receivers, Ignored ignored) {

    boolean isIgnored(Code code, EventSubscription to, String element) {
        return ignored.contains(code, receivers.definitionKey(to), element);
    }

    String howToIgnore(Code code, EventSubscription to, String element) {
        return "add " + code + ":" + receivers.definitionKey(to) + "/" + element + " to " + Setting.MODEL_CHECK_IGNORE;
    }
}

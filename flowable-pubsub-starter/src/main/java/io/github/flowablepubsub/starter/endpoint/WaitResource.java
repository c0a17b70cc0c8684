package io.github.flowablepubsub.starter.endpoint;

import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.Waits;
import java.util.List;

/** Serves the endpoint's groups of waiting instances, and those that nearly match a message. */
record WaitResource(PubSubInboxService service) {

    record Groups(List<Waits.Group> groups) {}

    record Similar(List<WaitingInstance> instances) {}

    Groups groups(Waits.Filter filter) {
        return new Groups(service.waitGroups(filter));
    }

    Similar similar(long row) {
        return new Similar(service.similar(row));
    }
}

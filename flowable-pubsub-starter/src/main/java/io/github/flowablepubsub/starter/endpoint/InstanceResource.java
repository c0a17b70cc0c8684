package io.github.flowablepubsub.starter.endpoint;

import io.github.flowablepubsub.inbox.AuditEntry;
import io.github.flowablepubsub.operations.Diagram;
import io.github.flowablepubsub.operations.PubSubInboxService;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/** Serves the endpoint's diagrams, audit trail and retries of sends. */
record InstanceResource(PubSubInboxService service) {

    record DiagramResponse(@Nullable Diagram diagram) {}

    record AuditPage(List<AuditEntry> entries, @Nullable Long next) {}

    DiagramResponse diagram(String instance) {
        return new DiagramResponse(service.diagram(instance).orElse(null));
    }

    AuditPage audit(@Nullable Long before, int limit) {
        List<AuditEntry> entries = service.audit(Objects.requireNonNullElse(before, Long.MAX_VALUE), limit);
        return new AuditPage(
                entries, entries.size() < limit ? null : entries.get(limit - 1).id());
    }

    WebEndpointResponse<Object> retrySend(String job, String actor, @Nullable String why) {
        if (service.retrySend(job, actor, why)) {
            return Responses.done();
        }
        return Responses.refused("This job is not a failed send; it may have been retried already");
    }
}

package io.github.flowablepubsub.starter.endpoint;

import io.github.flowablepubsub.operations.PubSubInboxService;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/** Serves the variables of an instance, if the application allows that. */
record VariableResource(PubSubInboxService service, boolean showVariables) {

    WebEndpointResponse<Object> of(String instance) {
        if (!showVariables) {
            return Responses.problem(
                    Responses.FORBIDDEN,
                    "Variables are hidden. To show them to every user of the console, set flowable.pubsub.admin.show-variables=true");
        }
        if (instance.isBlank()) {
            throw new IllegalArgumentException(
                    "The instance is missing: give the id of a process or case instance as q");
        }
        return Responses.ok(service.variables(instance));
    }
}

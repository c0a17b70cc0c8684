package io.github.flowablepubsub.starter;

import java.security.Principal;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvoker;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvokerAdvisor;
import org.springframework.boot.actuate.endpoint.invoke.OperationParameter;
import org.springframework.boot.actuate.endpoint.invoke.OperationParameters;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * Answers requests to {@link InboxEndpoint} that can't be done with 400 and why. That is also one with a parameter that the
 * operation does not have: Spring would leave it out, and with it the filter that was meant. Whoever is not logged in, or lacks a role, gets 403.
 *
 * @param requireLogin whether a login is needed
 */
record InboxRequests(boolean requireLogin, InboxAccess access) implements OperationInvokerAdvisor {

    /** Spring Security adds it to the address after a login by form. */
    private static final String AFTER_LOGIN = "continue";

    /** With WebFlux an anonymous user comes as a principal, too. */
    private static boolean isNobody(@Nullable Principal principal) {
        return principal == null || principal.getClass().getSimpleName().startsWith("Anonymous");
    }

    @Override
    public OperationInvoker apply(
            EndpointId endpoint,
            @Nullable OperationType type,
            OperationParameters parameters,
            OperationInvoker invoker) {
        if (!endpoint.equals(EndpointId.of(InboxEndpoint.ID))) {
            return invoker;
        }
        List<String> known = parameters.stream()
                .filter(parameter -> !parameter.getType().equals(SecurityContext.class))
                .map(OperationParameter::getName)
                .toList();
        return context -> {
            SecurityContext login =
                    Objects.requireNonNullElse(context.resolveArgument(SecurityContext.class), SecurityContext.NONE);
            if (requireLogin && isNobody(login.getPrincipal())) {
                String why =
                        "Nobody is logged in. Protect the actuator with Spring Security, or let everybody who reaches this"
                                + " address change messages: flowable.pubsub.admin.require-login=false";
                return Responses.problem(Responses.FORBIDDEN, why);
            }
            if (!access.mayRead(login)) {
                return InboxAccess.needs("read-roles");
            }
            if (type != OperationType.READ && !access.mayWrite(login)) {
                return InboxAccess.needs("write-roles");
            }
            try {
                for (String name : context.getArguments().keySet()) {
                    if (!known.contains(name) && !name.equals(AFTER_LOGIN)) {
                        throw InboxParameters.unknown("parameter " + name, known);
                    }
                }
                return invoker.invoke(context);
            } catch (IllegalArgumentException e) {
                return new WebEndpointResponse<>(
                        Map.of("why", String.valueOf(e.getMessage())), WebEndpointResponse.STATUS_BAD_REQUEST);
            }
        };
    }
}

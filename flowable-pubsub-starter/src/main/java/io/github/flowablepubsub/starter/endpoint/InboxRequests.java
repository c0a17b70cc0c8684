package io.github.flowablepubsub.starter.endpoint;

import io.github.flowablepubsub.Internal;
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
 * Guards requests to {@link InboxEndpoint}: a missing login or role gets 403, and an invalid request gets 400 with the
 * reason. An unknown parameter is invalid, because Spring would silently drop it, and with it the intended filter.
 *
 * @param requireLogin whether a login is needed
 */
@Internal
public record InboxRequests(boolean requireLogin, InboxAccess access) implements OperationInvokerAdvisor {

    /** A parameter to ignore: Spring Security appends it to the URL after a form login. */
    private static final String AFTER_LOGIN = "continue";

    /** The page's own parameter: the view to show. A form login keeps a URL's query, but drops its fragment. */
    private static final String VIEW = "at";

    /** Returns whether nobody is logged in. WebFlux represents an anonymous user by a principal too. */
    private static boolean isNobody(@Nullable Principal principal) {
        return principal == null || principal.getClass().getSimpleName().startsWith("Anonymous");
    }

    private static String withoutRole(SecurityContext login) {
        String who = isNobody(login.getPrincipal())
                ? "You are not logged in."
                : "You are logged in as " + SessionResource.user(login) + ", but have no role for this console.";
        return who + " Ask your administrator for a read or write role, then log in again.";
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
            boolean isPage = type == OperationType.READ
                    && InboxConsole.isPage(context.getArguments().get("what"));
            if (requireLogin && isNobody(login.getPrincipal())) {
                String why =
                        "Nobody is logged in. Protect the actuator with Spring Security, or let everybody who reaches this"
                                + " address change messages: flowable.pubsub.admin.require-login=false";
                return isPage ? InboxConsole.forbidden(why + ".") : Responses.problem(Responses.FORBIDDEN, why);
            }
            if (!access.mayRead(login)) {
                return isPage ? InboxConsole.forbidden(withoutRole(login)) : access.needsReadRole();
            }
            if (type != OperationType.READ && !access.mayWrite(login)) {
                return access.needsWriteRole();
            }
            try {
                for (String name : context.getArguments().keySet()) {
                    if (!known.contains(name)
                            && !name.equals(AFTER_LOGIN)
                            && !(name.equals(VIEW) && type == OperationType.READ)) {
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

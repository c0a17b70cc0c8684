package io.github.flowablepubsub.starter.endpoint;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.starter.PubSubProperties;
import java.util.List;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * Who may read and change the inbox over HTTP. Both need a configured role, unless the application has switched the
 * login off.
 */
@Internal
public record InboxAccess(boolean requireLogin, List<String> readRoles, List<String> writeRoles) {

    public static InboxAccess of(PubSubProperties.Admin admin) {
        return new InboxAccess(admin.requireLogin(), admin.readRoles(), admin.writeRoles());
    }

    private boolean everyoneMayRead() {
        return !requireLogin && readRoles.isEmpty();
    }

    boolean mayRead(SecurityContext login) {
        return everyoneMayRead() || hasAny(login, readRoles) || hasWriteRole(login);
    }

    boolean mayWrite(SecurityContext login) {
        return (everyoneMayRead() && writeRoles.isEmpty()) || hasWriteRole(login);
    }

    /**
     * Returns whether the user has one of the write roles. Editing a message, pausing or resuming a channel, and
     * retrying a job require such a role even if the login is switched off.
     */
    boolean hasWriteRole(SecurityContext login) {
        return hasAny(login, writeRoles);
    }

    private static boolean hasAny(SecurityContext login, List<String> roles) {
        return roles.stream().anyMatch(login::isUserInRole);
    }

    WebEndpointResponse<Object> needsReadRole() {
        return needs("read-roles or write-roles");
    }

    WebEndpointResponse<Object> needsWriteRole() {
        return writeRoles.isEmpty()
                ? Responses.problem(
                        Responses.FORBIDDEN,
                        "Nobody may do this, because flowable.pubsub.admin.write-roles lists no role. Set that property, and log in with such a role")
                : needs("write-roles");
    }

    private static WebEndpointResponse<Object> needs(String property) {
        return Responses.problem(
                Responses.FORBIDDEN,
                "You have no role that allows this. Ask your administrator for one of those in flowable.pubsub.admin."
                        + property);
    }
}

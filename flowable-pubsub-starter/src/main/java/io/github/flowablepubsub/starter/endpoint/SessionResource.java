package io.github.flowablepubsub.starter.endpoint;

import java.security.Principal;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;

/** Tells the console who is logged in, what they may do, and their CSRF token. */
record SessionResource(InboxAccess access, boolean showPayload, boolean showVariables) {
    private static final String CSRF_TOKEN = "org.springframework.security.web.csrf.CsrfToken";

    record Session(
            @Nullable String user,
            boolean mayWrite,
            boolean mayPause,
            boolean mayEdit,
            boolean mayRetryJobs,
            boolean mayRemoveTokens,
            boolean mayReadVariables,
            @Nullable Csrf csrf) {}

    record Csrf(String header, String token) {}

    Session of(SecurityContext login) {
        boolean hasRole = access.hasWriteRole(login);
        return new Session(
                user(login),
                access.mayWrite(login),
                hasRole,
                hasRole && showPayload,
                hasRole,
                hasRole,
                showVariables,
                csrf());
    }

    static @Nullable String user(SecurityContext login) {
        Principal principal = login.getPrincipal();
        return principal == null ? null : principal.getName();
    }

    /**
     * Returns the request's CSRF token, if any. It is read by reflection, because the starter does not depend on Spring
     * Security.
     */
    private static @Nullable Csrf csrf() {
        RequestAttributes request = RequestContextHolder.getRequestAttributes();
        Object token = request == null ? null : request.getAttribute(CSRF_TOKEN, RequestAttributes.SCOPE_REQUEST);
        if (token == null) {
            return null;
        }
        BeanWrapper properties = new BeanWrapperImpl(token);
        return new Csrf(
                String.valueOf(properties.getPropertyValue("headerName")),
                String.valueOf(properties.getPropertyValue("token")));
    }
}

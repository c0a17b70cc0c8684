package io.github.flowablepubsub.starter.endpoint;

import static org.springframework.boot.actuate.endpoint.web.WebEndpointHttpMethod.GET;
import static org.springframework.boot.actuate.endpoint.web.WebEndpointHttpMethod.POST;

import com.google.common.collect.Lists;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.operations.PubSubInboxService;
import java.util.List;
import java.util.Map;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointHttpMethod;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;

/**
 * The Actuator endpoint that offers {@code PubSubInboxService} over HTTP. Actuator needs one Java method for each
 * combination of HTTP method and number of path segments. These methods dispatch to {@link InboxRoutes}.
 */
@WebEndpoint(id = InboxEndpoint.ID)
@Internal
public class InboxEndpoint {

    public static final String ID = "pubsubinbox";

    /**
     * The security context and all parameters of an HTTP request. {@link InboxRequests} builds this argument, because
     * Actuator passes on only the parameters that the endpoint method declares.
     */
    public record Call(SecurityContext login, Map<String, Object> parameters) {}

    private final InboxAccess access;
    private final List<Route> routes;

    /**
     * Creates the endpoint.
     *
     * @param plugin provides the state of the channels
     * @param showPayload whether bodies, and errors that may quote them, are shown
     * @param showVariables whether the variables of instances are shown
     */
    public InboxEndpoint(
            PubSubInboxService service,
            PubSubEngineConfigurator plugin,
            boolean showPayload,
            boolean showVariables,
            InboxAccess access) {
        this.access = access;
        this.routes = new InboxRoutes(service, plugin, showPayload, showVariables, access).all();
    }

    @ReadOperation
    public WebEndpointResponse<Object> findMessages(Call call) {
        return dispatch(call, GET);
    }

    @ReadOperation
    public WebEndpointResponse<Object> readResource(Call call, @Selector String what) {
        WebEndpointResponse<Object> file = InboxConsole.file(what);
        return file == null ? dispatch(call, GET, what) : file;
    }

    @ReadOperation
    public WebEndpointResponse<Object> readItem(Call call, @Selector String resource, @Selector String view) {
        WebEndpointResponse<Object> file = InboxConsole.file(resource + "/" + view);
        return file == null ? dispatch(call, GET, resource, view) : file;
    }

    /**
     * Handles the paths that no other operation matches: {@code console/} with a trailing slash, and the console's files
     * below {@code assets/HASH/}. Jersey prefers this pattern to a plain one with as many slashes, so the paths of
     * {@link #readItem} come here too. The first selector keeps those of {@link #readResource} away.
     */
    @ReadOperation
    public Object readOther(
            Call call, @Selector String folder, @Selector(match = Selector.Match.ALL_REMAINING) String[] rest) {
        // WebFlux repeats the first segment among the remaining ones. No path of ours begins with two equal segments.
        List<String> path = rest.length > 0 && rest[0].equals(folder) ? List.of(rest) : Lists.asList(folder, rest);
        if (path.size() == 1 && InboxConsole.isPage(folder)) {
            return InboxConsole.redirect();
        } else if (path.size() == 2) {
            return readItem(call, folder, path.get(1));
        }
        Object file = InboxConsole.hashedFile(path);
        return file == null ? Responses.problem(WebEndpointResponse.STATUS_NOT_FOUND, "There is no such route") : file;
    }

    @WriteOperation
    public WebEndpointResponse<Object> changeMessages(Call call, @Selector String action) {
        return dispatch(call, POST, action);
    }

    @WriteOperation
    public WebEndpointResponse<Object> changeMessage(Call call, @Selector String id, @Selector String action) {
        return dispatch(call, POST, id, action);
    }

    @WriteOperation
    public WebEndpointResponse<Object> changeItem(
            Call call, @Selector String resource, @Selector String key, @Selector String action) {
        return dispatch(call, POST, resource, key, action);
    }

    private WebEndpointResponse<Object> dispatch(Call call, WebEndpointHttpMethod method, String... segments) {
        List<String> path = List.of(segments);
        Route route = find(method, path);
        if (route.needsWriteRole() && !access.hasWriteRole(call.login())) {
            return access.needsWriteRole();
        }
        return route.handler().apply(new RouteRequest(route, path, call.parameters(), call.login()));
    }

    private Route find(WebEndpointHttpMethod method, List<String> path) {
        List<Route> candidates = routes.stream()
                .filter(route -> route.method() == method && route.path().size() == path.size())
                .toList();
        return candidates.stream()
                .filter(route -> route.matches(path))
                .findFirst()
                .orElseThrow(() -> InboxParameters.unknown(
                        String.join("/", path),
                        candidates.stream()
                                .map(route -> String.join("/", route.path()))
                                .toList()));
    }
}

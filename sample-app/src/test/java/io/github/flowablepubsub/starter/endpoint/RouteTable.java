package io.github.flowablepubsub.starter.endpoint;

import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.actuate.endpoint.web.WebEndpointHttpMethod;

/**
 * Lists the inbox endpoint's paths from its route table, so that tests of all routes automatically cover new routes.
 */
public final class RouteTable {

    private RouteTable() {}

    /** Returns the path of each POST route, with the id in place of a variable segment. */
    public static List<String> writingPaths(String id) {
        return routes(WebEndpointHttpMethod.POST).map(route -> path(route, id)).toList();
    }

    /** Returns the path of each GET route, with the id in place of a variable segment and as the query {@code q}. */
    public static List<String> readingPaths(String id) {
        return routes(WebEndpointHttpMethod.GET)
                .map(route -> path(route, id) + (route.accepts("q") ? "?q=" + id : ""))
                .toList();
    }

    private static Stream<Route> routes(WebEndpointHttpMethod method) {
        return new InboxRoutes(null, null, false, false, new InboxAccess(true, List.of(), List.of()))
                .all().stream().filter(route -> route.method() == method);
    }

    private static String path(Route route, String id) {
        return route.path().isEmpty()
                ? ""
                : "/" + String.join("/", route.path()).replace(Route.ANY, id);
    }
}

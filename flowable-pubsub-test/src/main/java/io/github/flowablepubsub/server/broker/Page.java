package io.github.flowablepubsub.server.broker;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;

/**
 * One page of a list of topics or Pub/Sub subscriptions, sorted by name.
 *
 * @param items the resources on this page
 * @param next the page token of the next page; empty on the last page
 */
record Page<T>(List<T> items, String next) {

    private static final int DEFAULT_SIZE = 1000;

    /**
     * Returns the page that follows the page token. The page token is the last name on the previous page, so it stays
     * valid when resources are created or deleted.
     */
    static <T> Page<T> of(NavigableMap<String, T> all, int size, String token) {
        int limit = size > 0 ? size : DEFAULT_SIZE;
        List<Map.Entry<String, T>> found =
                all.tailMap(token, false).entrySet().stream().limit(limit + 1L).toList();
        boolean more = found.size() > limit;
        List<Map.Entry<String, T>> page = more ? found.subList(0, limit) : found;
        return new Page<>(
                page.stream().map(Map.Entry::getValue).toList(),
                more ? page.get(limit - 1).getKey() : "");
    }
}

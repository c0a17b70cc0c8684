package io.github.flowablepubsub.reading;

import io.github.flowablepubsub.Internal;

/** Bounds the time and memory that reading one body takes. */
@Internal
public record Limits(int maxDepth, long maxTokens, long maxTreeTokens, long maxInflatedBytes) {

    /** No limits, for content that the application already holds in memory. */
    public static final Limits NONE = new Limits(Integer.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);

    /** Returns a copy without the token limits. */
    public Limits withAnyTokens() {
        return new Limits(maxDepth, Long.MAX_VALUE, Long.MAX_VALUE, maxInflatedBytes);
    }

    void checkDepth(int depth) {
        check(depth, maxDepth, "maxDepth", "The body is nested too deeply");
    }

    void checkTokens(long tokens) {
        check(tokens, maxTokens, "maxTokens", "The body has too many tokens");
    }

    void checkTreeTokens(long tokens) {
        check(tokens, maxTreeTokens, "maxTreeTokens", "Too much of the body is needed in memory");
    }

    void checkInflatedBytes(long bytes) {
        check(bytes, maxInflatedBytes, "maxInflatedBytes", "The compressed body is too large when inflated");
    }

    private static void check(long actual, long limit, String name, String problem) {
        if (actual > limit) {
            throw new UnreadableException(
                    problem + ": consumer.limits." + name + " is " + limit + ". Fix the publisher or raise the limit");
        }
    }
}

package io.github.flowablepubsub.channel;

/**
 * The limits for reading one message body, set by {@code consumer.limits} in a channel file. A message whose body
 * exceeds one of them is unreadable.
 *
 * @param maxDepth maximum levels of nesting
 * @param maxTokens maximum number of tokens: names, values, brackets and tags
 * @param maxTreeTokens maximum number of tokens that may be loaded into memory as a tree, for event fields or
 *     application beans
 * @param maxInflatedBytes maximum size of a gzip or zlib body when inflated
 */
public record BodyLimits(
        @Property(value = "Levels of nesting in a body.", min = "1", max = "1000") int maxDepth,
        @Property(value = "Tokens in a body: names, values, brackets and tags.", min = "1", max = "2147483647")
                long maxTokens,
        @Property(value = "Tokens of a body that fields and beans may load into memory.", min = "1", max = "2147483647")
                long maxTreeTokens,
        @Property("Size of a gzip or zlib body when inflated.") ByteSize maxInflatedBytes) {}

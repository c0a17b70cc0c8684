package io.github.flowablepubsub.server.broker;

import io.github.flowablepubsub.server.support.Internal;
import java.util.regex.Pattern;

/**
 * Validates the names of topics, Pub/Sub subscriptions and schemas, and converts between short names ({@code orders})
 * and full names ({@code projects/P/topics/orders}).
 */
@Internal
public final class ResourceNames {

    /** The project of a short name. */
    public static final String DEFAULT_PROJECT = "sample";

    /** What a subscription shows as its topic after the topic was deleted. */
    static final String DELETED_TOPIC = "_deleted-topic_";

    private static final String ID = "(?!goog)[A-Za-z][-A-Za-z0-9_.~+%]{2,254}";
    private static final Pattern TOPIC = Pattern.compile("projects/[^/]+/topics/" + ID);
    private static final Pattern SUBSCRIPTION = Pattern.compile("projects/[^/]+/subscriptions/" + ID);
    private static final Pattern SCHEMA = Pattern.compile("projects/[^/]+/schemas/" + ID);
    private static final Pattern PROJECT = Pattern.compile("projects/[^/]+");

    private ResourceNames() {}

    public static String topic(String name) {
        return full(name, "topics");
    }

    public static String subscription(String name) {
        return full(name, "subscriptions");
    }

    public static String schema(String name) {
        return full(name, "schemas");
    }

    static void requireSchema(String name) {
        require(SCHEMA, name, "projects/P/schemas/S");
    }

    static void requireTopic(String name) {
        require(TOPIC, name, "projects/P/topics/T");
    }

    static void requireSubscription(String name) {
        require(SUBSCRIPTION, name, "projects/P/subscriptions/S");
    }

    /** Returns the prefix of all topic or subscription names in a project. */
    static String prefix(String project, String kind) {
        require(PROJECT, project, "projects/P");
        return project + "/" + kind + "/";
    }

    /** Returns the short name: the last segment of a full name. */
    public static String id(String fullName) {
        return fullName.substring(fullName.lastIndexOf('/') + 1);
    }

    /** Returns the project id in a full name. */
    static String project(String fullName) {
        return fullName.split("/", 3)[1];
    }

    private static String full(String name, String kind) {
        return name.contains("/") ? name : "projects/" + DEFAULT_PROJECT + "/" + kind + "/" + name;
    }

    private static void require(Pattern pattern, String name, String form) {
        if (!pattern.matcher(name).matches()) {
            throw Errors.invalid(
                    "Invalid resource name \"" + name + "\": expected " + form + ", each of at least 3 characters");
        }
    }
}

package io.github.flowablepubsub.connection;

import io.github.flowablepubsub.Internal;
import io.grpc.Status;

/** Suggests a fix for a failed Pub/Sub call, by its gRPC status. */
@Internal
public final class Advice {

    public static final String CREDENTIALS =
            "check the credentials: they are missing, expired or revoked. The log names their source";
    public static final String NETWORK = "check the endpoint, the network and any proxy in between";

    private static final String QUOTA = "a Pub/Sub quota is exhausted: lower the rate, or raise the project's quota";

    private Advice() {}

    public static String forPublish(Status status) {
        if (isAboutCredentials(status)) {
            return CREDENTIALS;
        }
        return switch (status.getCode()) {
            case NOT_FOUND -> "create the topic, or correct its name or project";
            case PERMISSION_DENIED -> "give this app the role roles/pubsub.publisher on the topic";
            case RESOURCE_EXHAUSTED -> QUOTA;
            case INVALID_ARGUMENT ->
                "check the topic's name, and the message against the topic's schema and Pub/Sub's size limits";
            case FAILED_PRECONDITION -> "check the topic's encryption key, schema and message storage policy";
            case UNAVAILABLE, DEADLINE_EXCEEDED -> NETWORK;
            default -> "if it persists, check the status of the Pub/Sub service";
        };
    }

    public static String forPull(Status status) {
        if (isAboutCredentials(status)) {
            return CREDENTIALS;
        }
        return switch (status.getCode()) {
            case NOT_FOUND -> "create the subscription";
            case PERMISSION_DENIED -> "give this app the role roles/pubsub.subscriber on it";
            case RESOURCE_EXHAUSTED -> QUOTA;
            case INVALID_ARGUMENT, FAILED_PRECONDITION, UNIMPLEMENTED ->
                "check that the channel names a pull subscription that is attached to its topic";
            default -> NETWORK;
        };
    }

    /** Returns whether a status is a credentials failure. gRPC may report a failed token refresh as UNAVAILABLE. */
    private static boolean isAboutCredentials(Status status) {
        return status.getCode() == Status.Code.UNAUTHENTICATED
                || String.valueOf(status.getDescription()).startsWith("Credentials failed");
    }
}

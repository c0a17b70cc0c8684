package io.github.flowablepubsub.connection;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.support.version.Libraries;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** Suggests a fix for a failed Pub/Sub call, by its gRPC status. */
@Internal
public final class Advice {

    public static final String CREDENTIALS =
            "check the credentials: they are missing, expired or revoked. The log names their source";
    public static final String NETWORK = "check the endpoint, the network and any proxy in between";

    private static final String QUOTA = "a Pub/Sub quota is exhausted: lower the rate, or raise the project's quota";
    private static final String SCOPES =
            "add the OAuth scope https://www.googleapis.com/auth/pubsub to the credentials, VM or node pool";
    private static final String REGION =
            "set connection.endpoint to the endpoint of a region that the topic's message storage policy allows";

    /** Precedes the usual fix for a status that has other causes too, such as a disabled API or encryption key. */
    private static final String GUESS = "if this error names no other cause, ";

    private Advice() {}

    public static String forPublish(Status status) {
        String general = forAnyCall(status);
        if (general != null) {
            return general;
        }
        return switch (status.getCode()) {
            case NOT_FOUND -> "create the topic, or correct its name or project";
            case PERMISSION_DENIED -> GUESS + "give this app the role roles/pubsub.publisher on the topic";
            case RESOURCE_EXHAUSTED -> QUOTA;
            case INVALID_ARGUMENT ->
                GUESS + "check the topic's name, and the message against the topic's schema and Pub/Sub's size limits";
            case FAILED_PRECONDITION -> GUESS + "check the topic's encryption key, schema and message storage policy";
            case UNAVAILABLE, DEADLINE_EXCEEDED -> NETWORK;
            default -> "if it persists, check the status of the Pub/Sub service";
        };
    }

    public static String forPull(Status status) {
        String general = forAnyCall(status);
        if (general != null) {
            return general;
        }
        return switch (status.getCode()) {
            case NOT_FOUND -> "create the subscription";
            case PERMISSION_DENIED -> GUESS + "give this app the role roles/pubsub.subscriber on it";
            case RESOURCE_EXHAUSTED -> QUOTA;
            case INVALID_ARGUMENT, FAILED_PRECONDITION, UNIMPLEMENTED ->
                GUESS + "check that the channel names a pull subscription that is attached to its topic";
            default -> NETWORK;
        };
    }

    public static String forAck(Status status) {
        return status.getCode() == Status.Code.INVALID_ARGUMENT
                ? "the ack ids have probably expired, which exactly-once delivery refuses: switch it off for the"
                        + " subscription, or raise consumer.maxAckExtension"
                : forPull(status);
    }

    /**
     * Returns the command that lets the app read a schema. The command grants the role on the whole project, because
     * gcloud can't grant a role on a single schema.
     *
     * @param schema {@code projects/PROJECT/schemas/SCHEMA}, with or without a revision
     */
    static String grantOnSchema(String schema) {
        return "gcloud projects add-iam-policy-binding " + schema.replaceFirst("^projects/([^/]+)/.*", "$1")
                + " --member=serviceAccount:APP --role=roles/pubsub.viewer";
    }

    /** Returns advice for a failure whose status code alone would be misleading; otherwise null. */
    private static @Nullable String forAnyCall(Status status) {
        if (status.getCause() != null && Libraries.areCauseOf(status.getCause())) {
            return Libraries.adviceForClient();
        }
        String description = String.valueOf(status.getDescription());
        // gRPC may report a failed token refresh as UNAVAILABLE.
        if (status.getCode() == Status.Code.UNAUTHENTICATED || description.startsWith("Credentials failed")) {
            return CREDENTIALS;
        }
        if (description.contains("insufficient authentication scopes")) {
            return SCOPES;
        }
        return description.contains("message storage policy") ? REGION : null;
    }
}

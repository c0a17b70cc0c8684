package io.github.flowablepubsub.connection;

import com.google.api.gax.core.InstantiatingExecutorProvider;
import com.google.api.gax.grpc.GrpcCallContext;
import com.google.api.gax.rpc.ApiException;
import com.google.api.gax.rpc.StatusCode;
import com.google.cloud.pubsub.v1.stub.GrpcSchemaServiceStub;
import com.google.cloud.pubsub.v1.stub.SchemaServiceStub;
import com.google.pubsub.v1.GetSchemaRequest;
import com.google.pubsub.v1.Schema;
import com.google.pubsub.v1.SchemaView;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.reading.UnreadableException;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Fetches schema revisions from Pub/Sub's schema service, with the endpoint and credentials of a channel. Thread safe.
 */
@Internal
public record SchemaClient(Connections connections) {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /**
     * Fetches the definition of a schema revision, without retrying. New revisions are rare, so each call opens its own
     * connection.
     *
     * @param revision {@code projects/PROJECT/schemas/SCHEMA@ID}
     * @throws UnreadableException if Pub/Sub refuses, and would refuse a retry too
     * @throws IOException if the failure may be transient; its text names the cause and what to check
     */
    public String definition(RegisteredChannel channel, String revision) throws IOException {
        PubSubConnection connection =
                connections.inbound(channel.config().key(), channel.config().connection());
        try {
            return get(connection, revision).getDefinition();
        } catch (ApiException e) {
            StatusCode.Code code = e.getStatusCode().getCode();
            String fix = fixOfRefusal(code, revision);
            if (fix != null) {
                throw new UnreadableException(
                        "Fetching schema revision " + revision + " failed with " + code + "; " + fix, e);
            }
            throw new IOException(code + "; " + adviceOnOutage(code), e);
        }
    }

    /** Reads a schema or one of its revisions, without retrying. */
    static Schema get(PubSubConnection connection, String name) throws IOException {
        var executor = InstantiatingExecutorProvider.newBuilder()
                .setExecutorThreadCount(1)
                .build();
        GetSchemaRequest request = GetSchemaRequest.newBuilder()
                .setName(name)
                .setView(SchemaView.FULL)
                .build();
        GrpcCallContext oneAttempt =
                GrpcCallContext.createDefault().withTimeoutDuration(TIMEOUT).withRetryableCodes(Set.of());
        try (SchemaServiceStub service = GrpcSchemaServiceStub.create(connection.connect(executor))) {
            return service.getSchemaCallable().call(request, oneAttempt);
        }
    }

    /**
     * Returns advice for a schema request that Pub/Sub has refused permanently; null if the failure may be transient.
     */
    private static @Nullable String fixOfRefusal(StatusCode.Code code, String revision) {
        return switch (code) {
            case PERMISSION_DENIED ->
                "add the revision to schema.revisions, or let this app read the schema: "
                        + Advice.grantOnSchema(revision);
            case NOT_FOUND, INVALID_ARGUMENT, FAILED_PRECONDITION, UNIMPLEMENTED ->
                "add the revision to schema.revisions";
            default -> null;
        };
    }

    private static String adviceOnOutage(StatusCode.Code code) {
        return switch (code) {
            case UNAUTHENTICATED -> Advice.CREDENTIALS;
            case RESOURCE_EXHAUSTED -> "check the project's quota of Pub/Sub administrator operations";
            default -> Advice.NETWORK;
        };
    }
}

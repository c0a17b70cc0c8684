package io.github.flowablepubsub.server.broker;

import com.google.pubsub.v1.GetSchemaRequest;
import com.google.pubsub.v1.PubsubMessage;
import com.google.pubsub.v1.Schema;
import com.google.pubsub.v1.SchemaServiceGrpc;
import com.google.pubsub.v1.SchemaSettings;
import com.google.pubsub.v1.SchemaView;
import io.github.flowablepubsub.server.support.Internal;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.HashMap;
import java.util.Map;

/**
 * Keeps schema revisions, and answers {@code GetSchema}. Other calls are answered with {@code UNIMPLEMENTED}. Neither
 * definitions nor messages are validated. Thread safe.
 */
@Internal
public final class SchemaService extends SchemaServiceGrpc.SchemaServiceImplBase {

    /** Schema revisions, keyed by {@code NAME@REVISION}. The key {@code NAME} alone maps to the latest revision. */
    private final Map<String, Schema> revisions = new HashMap<>();

    private final Map<String, Status> failures = new HashMap<>();

    public synchronized String commit(String name, Schema.Type type, String definition) {
        ResourceNames.requireSchema(name);
        String id = "%08x".formatted(0xa0000000 + revisions.size());
        Schema revision = Schema.newBuilder()
                .setName(name)
                .setType(type)
                .setDefinition(definition)
                .setRevisionId(id)
                .build();
        revisions.put(name, revision);
        revisions.put(name + "@" + id, revision);
        return id;
    }

    public synchronized Schema find(String name) {
        return Errors.requireFound(revisions.get(name), name);
    }

    /** Adds the attributes that name the schema, its latest revision and the encoding, unless a test has set them. */
    public PubsubMessage stamp(PubsubMessage message, SchemaSettings settings) {
        return message.toBuilder()
                .putAttributes("googclient_schemaname", settings.getSchema())
                .putAttributes(
                        "googclient_schemarevisionid",
                        find(settings.getSchema()).getRevisionId())
                .putAttributes(
                        "googclient_schemaencoding", settings.getEncoding().name())
                .putAllAttributes(message.getAttributesMap())
                .build();
    }

    public synchronized void fail(String name, Status status) {
        if (status.isOk()) {
            throw new IllegalArgumentException("A failure needs a status other than OK");
        }
        failures.put(find(name).getName(), status);
    }

    public synchronized void heal(String name) {
        failures.remove(find(name).getName());
    }

    synchronized void healAll() {
        failures.clear();
    }

    @Override
    public void getSchema(GetSchemaRequest request, StreamObserver<Schema> responses) {
        Calls.answer(responses, () -> get(request));
    }

    private synchronized Schema get(GetSchemaRequest request) {
        Status failure = failures.get(request.getName().split("@", 2)[0]);
        if (failure != null) {
            throw failure.asRuntimeException();
        }
        Schema revision = find(request.getName());
        return request.getView() == SchemaView.BASIC
                ? revision.toBuilder().clearDefinition().build()
                : revision;
    }
}

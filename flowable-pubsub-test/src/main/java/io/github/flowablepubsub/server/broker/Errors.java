package io.github.flowablepubsub.server.broker;

import com.google.protobuf.Any;
import com.google.rpc.ErrorInfo;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds the gRPC errors that Pub/Sub returns. */
final class Errors {

    private Errors() {}

    static StatusRuntimeException invalid(String description) {
        return Status.INVALID_ARGUMENT.withDescription(description).asRuntimeException();
    }

    static StatusRuntimeException outOfRange(String description) {
        return Status.OUT_OF_RANGE.withDescription(description).asRuntimeException();
    }

    static StatusRuntimeException exists(String name) {
        return Status.ALREADY_EXISTS
                .withDescription("Resource already exists in the project (resource=" + name + ").")
                .asRuntimeException();
    }

    /** Returns the error with which Pub/Sub reports each failed ack id under exactly-once delivery. */
    static StatusRuntimeException ackIdsFailed(Map<String, String> failures) {
        ErrorInfo details = ErrorInfo.newBuilder()
                .setReason("EXACTLY_ONCE_ACKID_FAILURE")
                .setDomain("pubsub.googleapis.com")
                .putAllMetadata(failures)
                .build();
        return StatusProto.toStatusRuntimeException(com.google.rpc.Status.newBuilder()
                .setCode(Status.Code.INVALID_ARGUMENT.value())
                .setMessage("Some acknowledgement ids in the request failed: " + failures)
                .addDetails(Any.pack(details))
                .build());
    }

    static Status notFound(String name) {
        return Status.NOT_FOUND.withDescription("Resource not found (resource=" + name + ").");
    }

    static <T> T requireFound(@Nullable T resource, String name) {
        if (resource == null) {
            throw notFound(name).asRuntimeException();
        }
        return resource;
    }

    static StatusRuntimeException unsupported(String field) {
        return Status.UNIMPLEMENTED
                .withDescription(field + " is not supported by this in-process Pub/Sub server")
                .asRuntimeException();
    }
}

package io.github.flowablepubsub.connection;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A gRPC call that is answered in memory as soon as it starts, and sends nothing. */
final class LocalCall<Q, A> extends ClientCall<Q, A> {

    private final Consumer<Listener<A>> answer;

    LocalCall(Consumer<Listener<A>> answer) {
        this.answer = answer;
    }

    @Override
    public void start(Listener<A> listener, Metadata headers) {
        answer.accept(listener);
    }

    @Override
    public void request(int responses) {}

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {}

    @Override
    public void halfClose() {}

    @Override
    public void sendMessage(Q message) {}
}

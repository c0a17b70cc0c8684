package io.github.flowablepubsub.connection;

import com.google.api.gax.core.BackgroundResource;
import com.google.api.gax.core.CredentialsProvider;
import com.google.api.gax.core.FixedCredentialsProvider;
import com.google.api.gax.core.NoCredentialsProvider;
import com.google.api.gax.grpc.GrpcTransportChannel;
import com.google.api.gax.rpc.ClientContext;
import com.google.auth.Credentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** One gRPC connection for several subscribers. It closes when the last one has ended. Thread safe. */
final class SharedTransport {
    /** Well below the 100 concurrent calls that HTTP/2 servers usually allow: acks need the rest. */
    private static final int MAX_STREAMS = 25;

    private final ClientContext context;
    private int streams;
    private boolean retired;

    SharedTransport(ClientContext context) {
        this.context = context;
    }

    CredentialsProvider credentials() {
        Credentials credentials = context.getCredentials();
        return credentials == null ? NoCredentialsProvider.create() : FixedCredentialsProvider.create(credentials);
    }

    synchronized boolean tryReserve(int more) {
        if (retired || (streams > 0 && streams + more > MAX_STREAMS)) {
            return false;
        }
        streams += more;
        return true;
    }

    /** Takes no more subscribers. */
    synchronized void retire() {
        retired = true;
    }

    private synchronized void release(int fewer) {
        streams -= fewer;
        if (streams == 0) {
            retired = true;
            context.getBackgroundResources().forEach(BackgroundResource::shutdownNow);
        }
    }

    /** One subscriber's view of the connection. Shutting it down releases the streams that were reserved for it. */
    ManagedChannel lease(int reserved, List<ClientInterceptor> interceptors) {
        var transport = (GrpcTransportChannel) Objects.requireNonNull(context.getTransportChannel());
        Channel channel = ClientInterceptors.intercept(transport.getChannel(), interceptors);
        AtomicBoolean released = new AtomicBoolean();
        return new ManagedChannel() {
            @Override
            public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
                return channel.newCall(method, options);
            }

            @Override
            public String authority() {
                return channel.authority();
            }

            @Override
            public ManagedChannel shutdown() {
                if (released.compareAndSet(false, true)) {
                    release(reserved);
                }
                return this;
            }

            @Override
            public ManagedChannel shutdownNow() {
                return shutdown();
            }

            @Override
            public boolean isShutdown() {
                return released.get();
            }

            @Override
            public boolean isTerminated() {
                return released.get();
            }

            @Override
            public boolean awaitTermination(long timeout, TimeUnit unit) {
                return released.get();
            }
        };
    }
}

package io.github.flowablepubsub.connection;

import com.google.api.gax.core.CredentialsProvider;
import com.google.api.gax.core.FixedCredentialsProvider;
import com.google.api.gax.rpc.TransportChannelProvider;
import com.google.auth.oauth2.AccessToken;
import com.google.auth.oauth2.OAuth2Credentials;
import com.google.cloud.pubsub.v1.SubscriptionAdminClient;
import com.google.cloud.pubsub.v1.SubscriptionAdminSettings;
import com.google.pubsub.v1.AcknowledgeRequest;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.support.Causes;
import io.github.flowablepubsub.support.version.Libraries;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether Google's Pub/Sub client works with the libraries on the application's class path. The compatible
 * versions depend on the client's version, so this class makes one trial call instead of comparing version numbers. The
 * call is answered in memory and opens no connection. Thread safe.
 */
@Internal
public final class ClientCheck {

    private static final Logger log = LoggerFactory.getLogger(ClientCheck.class);

    private static boolean tried;

    /**
     * The error of the trial call. It is cached, because the JVM reports the cause of a failed class initialization
     * only once.
     */
    private static @Nullable String linkageError;

    private ClientCheck() {}

    /**
     * Verifies by a trial call that the Pub/Sub client works. The call is made only once per JVM.
     *
     * @throws IllegalStateException if the call has failed with a linkage error
     */
    public static synchronized void require() {
        if (!tried) {
            tried = true;
            linkageError = tryClient();
        }
        if (linkageError != null) {
            // Attach no cause, or Spring Boot would print its own analysis of the error instead of this text.
            throw new IllegalStateException(
                    "The Pub/Sub channel can't start: " + Libraries.adviceForClient() + ". Cause: " + linkageError);
        }
    }

    private static @Nullable String tryClient() {
        try {
            Trial.call();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | ExecutionException | TimeoutException | RuntimeException | LinkageError e) {
            log.debug("The trial call of Google's client has failed", e);
            if (Libraries.areCauseOf(e)) {
                return Causes.root(e).toString();
            }
        }
        return null;
    }

    /** Makes the trial call. It is a separate class, because with incompatible libraries even loading it may fail. */
    private static final class Trial implements ClientInterceptor {

        static void call() throws IOException, InterruptedException, ExecutionException, TimeoutException {
            TransportChannelProvider transport = SubscriptionAdminSettings.defaultGrpcTransportProviderBuilder()
                    .setEndpoint("localhost:443")
                    .setChannelConfigurator(channel -> channel.usePlaintext())
                    .setInterceptorProvider(() -> List.of(new Trial()))
                    .build();
            CredentialsProvider credentials =
                    FixedCredentialsProvider.create(OAuth2Credentials.create(new AccessToken("trial", null)));
            try (SubscriptionAdminClient client = SubscriptionAdminClient.create(SubscriptionAdminSettings.newBuilder()
                    .setTransportChannelProvider(transport)
                    .setCredentialsProvider(credentials)
                    .build())) {
                client.acknowledgeCallable()
                        .futureCall(AcknowledgeRequest.newBuilder()
                                .setSubscription("projects/trial/subscriptions/trial")
                                .build())
                        .get(10, TimeUnit.SECONDS);
            }
        }

        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            return new LocalCall<>(listener -> {
                listener.onMessage(method.parseResponse(InputStream.nullInputStream()));
                listener.onClose(Status.OK, new Metadata());
            });
        }
    }
}

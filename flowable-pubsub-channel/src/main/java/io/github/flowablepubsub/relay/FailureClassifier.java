package io.github.flowablepubsub.relay;

/** @deprecated use {@link io.github.flowablepubsub.delivery.FailureClassifier} */
@Deprecated
@FunctionalInterface
public interface FailureClassifier extends io.github.flowablepubsub.delivery.FailureClassifier {

    static FailureClassifier standard() {
        return io.github.flowablepubsub.delivery.FailureClassifier.standard()::classify;
    }
}

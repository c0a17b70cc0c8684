package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.correlation.LostRaceException;
import io.github.flowablepubsub.inbox.FailureKind;
import io.github.flowablepubsub.store.DatabaseFailures;
import org.flowable.common.engine.api.FlowableObjectNotFoundException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Says what kind a failure is: by the plugin's own signals first, then by the app's classifier, then by {@link DatabaseFailures}. Thread
 * safe.
 */
@Internal
public final class CompositeFailureClassifier {

    private static final Logger log = LoggerFactory.getLogger(CompositeFailureClassifier.class);

    private final FailureClassifier classifier;

    public CompositeFailureClassifier(FailureClassifier classifier) {
        this.classifier = classifier;
    }

    public FailureKind kind(Throwable failure) {
        if (failure instanceof LostRaceException) {
            return FailureKind.RACE;
        }
        FailureKind kind = null;
        try {
            kind = classifier.classify(failure);
        } catch (RuntimeException | Error e) { // must not stop the message
            log.warn(
                    "The failure classifier {} failed with {}; the standard rules judge {}. Fix the classifier.",
                    classifier.getClass().getName(),
                    e.getClass().getName(),
                    failure.getClass().getName());
            log.debug("Failure of the classifier", e);
        }
        return kind == null ? DatabaseFailures.kind(failure) : kind;
    }

    /** Whether another look may find that the receiver has moved, or that it goes well: worth a try at once. */
    public boolean isWorthAnotherTry(Throwable failure) {
        return failure instanceof FlowableObjectNotFoundException
                || kind(failure) == FailureKind.RACE
                || DatabaseFailures.breaksConnection(failure);
    }
}

package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.delivery.correlation.LostRaceException;
import io.github.flowablepubsub.inbox.FailureKind;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.LostRaces;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Classifies a delivery failure. A {@link LostRaceException} is always a race. Any other failure goes to the
 * application's classifier, and to {@link DatabaseFailures} if that classifier gives no answer. Thread safe.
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
        } catch (RuntimeException | Error e) { // a broken classifier must not block the message
            log.warn(
                    "The failure classifier {} failed with {}; the standard rules judge {}. Fix the classifier.",
                    classifier.getClass().getName(),
                    e.getClass().getName(),
                    failure.getClass().getName());
            log.debug("Failure of the classifier", e);
        }
        return kind == null ? DatabaseFailures.kind(failure) : kind;
    }

    /**
     * Returns whether a failure is worth an immediate retry, because a concurrent transaction won or the database
     * connection broke.
     *
     * @param inApplication whether the failure came from the application's code, or from flushing its changes
     */
    public boolean isWorthAnotherTry(Throwable failure, boolean inApplication) {
        FailureKind kind = kind(failure);
        return LostRaces.isLost(failure, kind, inApplication)
                || (kind != FailureKind.PERMANENT && DatabaseFailures.breaksConnection(failure));
    }
}

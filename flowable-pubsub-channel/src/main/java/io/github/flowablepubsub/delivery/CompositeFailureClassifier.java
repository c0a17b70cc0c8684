package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.delivery.correlation.LostRaceException;
import io.github.flowablepubsub.inbox.FailureKind;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.ExceededLimits;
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
        return kind(failure, /* againInApplication= */ false);
    }

    /**
     * Returns the kind of a failure. A step that {@linkplain ExceededLimits exceeds a limit} is blamed only from its
     * message's second failure on, because a busy database or other work on the node may have caused one.
     *
     * @param againInApplication whether the application's code has failed, and the message's previous attempt too
     */
    FailureKind kind(Throwable failure, boolean againInApplication) {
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
        if (kind != null) {
            return kind;
        }
        FailureKind standard = DatabaseFailures.kind(failure);
        return standard == FailureKind.INFRASTRUCTURE && againInApplication && ExceededLimits.byApplication(failure)
                ? FailureKind.PROCESS
                : standard;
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

package io.github.flowablepubsub.inplace;

import io.github.flowablepubsub.guard.LookupMistakeException;

/** Adds the way out of the deprecated methods to each error of this package. */
final class InPlaceErrors {

    private InPlaceErrors() {}

    static LookupMistakeException mistake(String causeAndFix) {
        return new LookupMistakeException(causeAndFix
                + ". Only the deprecated Delivery.to and Delivery.of save changes in place. With Delivery.toInstance or"
                + " Delivery.withoutInstance, an action changes only what it saves");
    }
}

package io.github.flowablepubsub.channel;

import io.github.flowablepubsub.Internal;

/** Tells other packages which method has created a {@link Delivery}, without adding that to its API. */
@Internal
public final class DeprecatedDeliveries {

    private DeprecatedDeliveries() {}

    /** Returns whether the delivery is from {@code Delivery.to} or {@code Delivery.of}. */
    public static boolean include(Delivery delivery) {
        return delivery.isFromDeprecatedMethod();
    }
}

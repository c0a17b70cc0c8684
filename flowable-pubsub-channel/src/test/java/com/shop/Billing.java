package com.shop;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.concurrent.CountDownLatch;

/** An application's failing code. It lies outside the plugin's packages, as it does for users. */
public final class Billing {

    /** The part of a payload that the exception's message quotes. */
    public static final String SECRET = "Erika";

    /** Matches the frame of {@link #book} in a stack trace. */
    public static final String FRAME = "\\tat com\\.shop\\.Billing\\.book\\(Billing\\.java:\\d+\\)";

    private Billing() {}

    /** Calls a library, which throws several frames deeper instead of returning a value. */
    public static <T> T book(Class<T> result) {
        try {
            return result.cast(new ObjectMapper().readValue("[" + SECRET, Object.class));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("Can't book", e);
        }
    }

    /** Hangs until the latch opens, or the thread is interrupted. */
    public static void waitFor(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

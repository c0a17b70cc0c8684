package io.github.flowablepubsub.sample;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The expected final state of all messages and orders, collected while the scripted demo ({@code Story}) runs. Used
 * only by the demo's thread.
 */
public final class Ending {

    /**
     * The expected final state of a message.
     *
     * @param duplicates how many times the message was redelivered
     * @param words a short description of what happened to the message, for the printed report
     */
    record OfMessage(String messageId, String state, @Nullable String reason, int duplicates, String words) {}

    /**
     * The expected final state of an order.
     *
     * @param positionen the number of line items on the order's invoice; null if the order has no invoice
     * @param progress whether the order's process has ended, is running, or was never started
     * @param words a short description of what happened to the order, for the printed report
     */
    record OfOrder(String auftragId, @Nullable Integer positionen, Progress progress, String words) {}

    /** Whether an order's process was never started, is running, or has ended. */
    public enum Progress {
        NONE,
        OPEN,
        ENDED
    }

    private final List<OfMessage> messages = new ArrayList<>();
    private final List<OfOrder> orders = new ArrayList<>();
    private final List<String> deviations = new ArrayList<>();

    void delivered(String messageId, int duplicates, String words) {
        messages.add(new OfMessage(messageId, "DONE", null, duplicates, words));
    }

    void parked(String messageId, String reason, String words) {
        messages.add(new OfMessage(messageId, "PARKED", reason, 0, words));
    }

    void discarded(String messageId, String words) {
        messages.add(new OfMessage(messageId, "DISCARDED", null, 0, words));
    }

    void invoiced(String auftragId, int positionen, String words) {
        orders.add(new OfOrder(auftragId, positionen, Progress.ENDED, words));
    }

    void unknown(String auftragId, String words) {
        orders.add(new OfOrder(auftragId, null, Progress.NONE, words));
    }

    void open(String auftragId, String words) {
        orders.add(new OfOrder(auftragId, null, Progress.OPEN, words));
    }

    /** Records an unexpected result, which makes the demo run fail. */
    void deviation(String what) {
        deviations.add(what);
    }

    List<OfMessage> messages() {
        return messages;
    }

    List<OfOrder> orders() {
        return orders;
    }

    List<String> deviations() {
        return deviations;
    }
}

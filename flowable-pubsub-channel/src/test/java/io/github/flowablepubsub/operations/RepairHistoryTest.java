package io.github.flowablepubsub.operations;

import static io.github.flowablepubsub.inbox.MessageState.PARKED;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Shop;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Plays seeded histories of payments, repeats and repairs, and checks that each payment is booked once. The operator
 * compares messages only if a page says so, and otherwise just retries. Odd seeds have a deduplication key.
 */
@Tag("extended")
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RepairHistoryTest {

    private static final List<String> ORDERS = List.of("A", "B", "C");
    private static final int STEPS = 40;

    private final Lab lab = Lab.start(TestDatabase.valueOf(System.getProperty("repair.database", "H2")));

    @AfterAll
    void stop() {
        lab.close();
    }

    static LongStream seeds() {
        long first = Long.getLong("repair.seed", 0);
        return LongStream.range(first, first + Long.getLong("repair.histories", 10));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachPaymentIsBookedOnce(long seed) {
        History history = new History(seed);
        for (int i = 0; i < STEPS; i++) {
            history.step();
        }
        history.cleanUp();

        for (String order : ORDERS) {
            assertThat(history.shop.booked(order))
                    .as("order %s of seed %d: %s", order, seed, history.log)
                    .containsExactlyInAnyOrderElementsOf(history.payments.stream()
                            .filter(payment -> payment.order().equals(order))
                            .map(Payment::reference)
                            .toList());
        }
    }

    private record Payment(String order, String reference) {}

    private final class History {
        final Shop shop;
        final List<Payment> payments = new ArrayList<>();
        final List<String> log = new ArrayList<>();

        private final Random random;
        private final boolean deduplicates;
        private final String deadLetters;
        private final Set<String> blocked = new HashSet<>();
        private final List<Long> discardedByMistake = new ArrayList<>();

        /** What the operator reads in a row's body. */
        private final Map<Long, Payment> rows = new HashMap<>();

        History(long seed) {
            random = new Random(seed);
            deduplicates = seed % 2 != 0;
            shop = new Shop(
                    new Shop.App(lab.node.engine, lab.node.pubsub.inbox(), lab.server),
                    deduplicates ? Shop.BY_REFERENCE : Shop.NO_KEY);
            deadLetters = shop.deployDeadLetterChannel();
            ORDERS.forEach(shop::start);
            ORDERS.forEach(this::toggle);
        }

        void step() {
            List<InboxMessage> parked = parked();
            int kind = payments.isEmpty() ? 0 : random.nextInt(parked.isEmpty() ? 7 : 12);
            switch (kind) {
                case 0, 1 -> {
                    payments.add(new Payment(any(ORDERS), "P-" + payments.size()));
                    publish(payments.get(payments.size() - 1), "first");
                }
                case 2, 3 -> repeat(any(payments));
                case 4 -> deadLetter(any(payments));
                case 5, 6 -> toggle(any(ORDERS));
                case 7, 8 -> repair(any(parked).id());
                case 9 -> retryAll();
                case 10 -> discardByMistake(any(parked).id());
                default -> undoDiscards();
            }
            shop.settle();
        }

        void cleanUp() {
            List.copyOf(blocked).forEach(this::toggle);
            undoDiscards();
            retryAll();
            shop.settle();
            for (int round = 0; round < 3; round++) {
                parked().forEach(message -> repair(message.id()));
            }
            assertThat(parked()).as("%s", log).isEmpty();
        }

        private void toggle(String order) {
            if (!blocked.remove(order)) {
                blocked.add(order);
            }
            shop.block(order, blocked.contains(order));
            log.add("blocked " + blocked);
        }

        /** Without a deduplication key, a repeat of a booked payment counts as new, as does a parked correction. */
        private void repeat(Payment payment) {
            if (deduplicates || !isBooked(payment)) {
                boolean mayDiffer =
                        deduplicates || (!blocked.contains(payment.order()) && discardedByMistake.isEmpty());
                publish(payment, mayDiffer && random.nextBoolean() ? "corrected" : "first");
            }
        }

        /** Pub/Sub dead-letters a message although the channel has received it. */
        private void deadLetter(Payment payment) {
            boolean onlyFirstBody = lab.inbox.rows("CHANNEL_KEY_ = '" + shop.name + "'").stream()
                    .noneMatch(row -> body(payment, "corrected").equals(row.payload()));
            if (onlyFirstBody && isBooked(payment)) {
                long row = shop.publish(deadLetters, body(payment, "first"), Map.of(), PARKED);
                rows.put(row, payment);
                log.add("dead letter " + row + " of " + payment);
            }
        }

        private void publish(Payment payment, String note) {
            shop.publish(body(payment, note));
            lab.inbox.rows("CHANNEL_KEY_ = '" + shop.name + "'").forEach(row -> rows.putIfAbsent(row.id(), payment));
            log.add(note + " " + payment + ", last row "
                    + rows.keySet().stream().max(Long::compare).orElseThrow());
        }

        private String body(Payment payment, String note) {
            return Shop.payment(payment.order(), payment.reference(), note);
        }

        private void retryAll() {
            String channel = random.nextInt(4) == 0 ? deadLetters : shop.name;
            log.add(shop.inbox.retryAll(InboxFilter.PARKED.withChannel(channel), "erika") + " of " + channel);
        }

        private void discardByMistake(long row) {
            if (deduplicates || shop.inbox.diagnose(row).orElseThrow().later() == null) {
                shop.discard(row);
                discardedByMistake.add(row);
                log.add("discarded " + row + " by mistake");
            }
        }

        private void undoDiscards() {
            discardedByMistake.forEach(row -> shop.sql("undo-discard", row));
            log.add("restored " + discardedByMistake);
            discardedByMistake.clear();
        }

        /** Does what the message's page advises. */
        private void repair(long row) {
            if (shop.message(row).state() != PARKED) {
                return;
            }
            Diagnosis page = shop.inbox.diagnose(row).orElseThrow();
            List<Diagnosis.Copy> same = page.copies().stream()
                    .filter(copy -> rows.get(copy.row()).equals(rows.get(row)))
                    .toList();
            List<InboxMessage.Seen> undelivered = same.stream()
                    .filter(copy -> copy.state() == PARKED)
                    .map(copy -> shop.message(copy.row()).seen())
                    .toList();
            // Beside a later message, the manual says to check the timeline's further ones too.
            if (same.stream().anyMatch(copy -> copy.state() == MessageState.DONE)
                    || (page.later() != null && isBooked(rows.get(row)))) {
                shop.discard(row);
                log.add("discarded " + row);
            } else if (!undelivered.isEmpty()) {
                log.add("kept " + shop.inbox.keep(shop.message(row).seen(), undelivered, false, "erika", "right"));
            } else if (random.nextBoolean()) {
                shop.sql("repair", row);
                log.add("retried " + row + " by SQL");
            } else {
                log.add("retried " + shop.inbox.retry(shop.message(row).seen(), "erika"));
            }
            shop.settle();
        }

        private boolean isBooked(Payment payment) {
            return shop.booked(payment.order()).contains(payment.reference());
        }

        private List<InboxMessage> parked() {
            List<InboxMessage> parked = new ArrayList<>(shop.messages(shop.name, PARKED));
            parked.addAll(shop.messages(deadLetters, PARKED));
            return parked;
        }

        private <T> T any(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }
    }
}

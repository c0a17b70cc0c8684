package io.github.flowablepubsub.server.interleavings;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the messages that have arrived in one run, one at a time, and words their outcomes.
 *
 * <p>After each step, the waiting, yielding and failing messages get another attempt, in the sequence of their arrival. In
 * production, that attempt may come later, as after a look-up's backoff. The runs in which the message arrives later
 * cover that.
 */
final class Deliveries {

    /** A message in one of its channels. */
    record Stored(RunMessage message, InboxRow row) {}

    record Change(RunMessage message, String outcome) {}

    /** A message's arrival, and the outcomes of all messages that it has changed. */
    record Arrival(RunMessage message, List<Change> changes) {

        /** Returns the sentence of the arrival, without an outcome or a full stop. */
        String opening() {
            return "Message " + message.nameAndBody() + " arrives";
        }

        List<String> outcomes() {
            return Deliveries.sentences(changes);
        }

        List<String> sentences() {
            List<String> sentences = new ArrayList<>(outcomes());
            if (message.rows.isEmpty()) {
                sentences.add(0, opening() + ", and is dropped as a duplicate or by a filter.");
            } else if (!changes.isEmpty() && changes.get(0).message() == message) {
                sentences.set(0, opening() + ", and " + changes.get(0).outcome() + ".");
            } else {
                sentences.add(0, opening() + ".");
            }
            return sentences;
        }
    }

    private final Stage stage;
    private final Arrivals arrivals;
    private final ModelNames names;

    /** The last outcome that a step has reported, by row id. */
    private final Map<Long, String> reported = new HashMap<>();

    private final List<Stored> delivered = new ArrayList<>();
    private boolean yielded;

    Deliveries(Stage stage, Arrivals arrivals, ModelNames names) {
        this.stage = stage;
        this.arrivals = arrivals;
        this.names = names;
    }

    /** Lets a message arrive, and delivers what can be delivered. */
    Arrival arrive(Step step) {
        RunMessage message = arrivals.arrive(step);
        return new Arrival(message, deliverAll());
    }

    /** Delivers what the last step has made possible, and returns the sentences for the report. */
    List<String> catchUp() {
        if (find(row -> row.is("OPEN") || row.is("WAITING")).isEmpty()) {
            return List.of();
        }
        arrivals.refresh();
        return sentences(deliverAll());
    }

    private static List<String> sentences(List<Change> changes) {
        return changes.stream()
                .map(change -> "Message " + change.message().name() + " " + change.outcome() + ".")
                .toList();
    }

    private List<Change> deliverAll() {
        List<Change> changes = new ArrayList<>();
        Set<Long> attempted = new HashSet<>();
        long deadline = System.nanoTime() + stage.timeout.toNanos();
        noteChanges(changes, /* attempted= */ null);
        for (Optional<Stored> next = next(attempted); next.isPresent(); next = next(attempted)) {
            InboxRow row = next.get().row();
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException(
                        "Message " + next.get().message().name() + " has had no outcome within " + stage.timeout
                                + ". Is channel " + row.lane().channel() + " paused?");
            }
            if (!row.isDue()) {
                stage.rows.makeDue(row);
            }
            attempted.add(row.id());
            stage.plugin.deliverNext(row.lane());
            arrivals.refresh();
            arrivals.admitAwaited();
            int before = delivered.size();
            int changesBefore = changes.size();
            noteChanges(changes, row.lane());
            if (delivered.size() > before) {
                attempted.clear();
            } else if (changes.size() > changesBefore) {
                // The message to which they yield may have been parked, or have found no receiver.
                all().map(Stored::row)
                        .filter(other -> other.isYielding() && other.id() != row.id())
                        .forEach(other -> attempted.remove(other.id()));
            }
        }
        return changes;
    }

    /** The plugin itself opens a held-back row, when the message before it has left the lane. */
    private Optional<Stored> next(Set<Long> attempted) {
        return find(row -> {
            boolean mayGetFurther = row.isFailing()
                    || row.isYielding()
                    || (row.is("WAITING") && !row.hasReason("HELD_BACK") && row.mayHaveReceiver());
            return (row.isDue() || (mayGetFurther && !attempted.contains(row.id()))) && !arrivals.isBehindOlder(row);
        });
    }

    private void noteChanges(List<Change> changes, InboxRow.@Nullable Lane attempted) {
        for (Stored stored : all().toList()) {
            InboxRow row = stored.row();
            boolean known = row.isDelivered()
                    && delivered.stream().anyMatch(done -> done.row().id() == row.id());
            // A woken row still has the reason of its last attempt.
            boolean mayBeWoken = row.isYielding() && !row.lane().equals(attempted);
            String outcome = row.isDue() || known || mayBeWoken ? null : describe(row);
            if (outcome != null && !outcome.equals(reported.put(row.id(), outcome))) {
                if (row.isDelivered() && attempted == null) {
                    throw Stage.sharedDatabase(
                            "it has delivered message " + stored.message().name());
                } else if (row.isDelivered()) {
                    delivered.add(stored);
                }
                String channel = stored.message().rows.size() > 1
                        ? " in channel " + row.lane().channel()
                        : "";
                changes.add(new Change(stored.message(), outcome + channel));
            }
        }
    }

    private String describe(InboxRow row) {
        String reason = row.outcome().reason();
        if (row.isDelivered()) {
            return "is delivered" + receivers(row);
        } else if (row.isFailing()) {
            return "fails in its delivery, which is rolled back";
        } else if (row.isYielding()) {
            yielded = true;
            return Optional.ofNullable(row.yieldsTo())
                    .flatMap(arrivals::withRow)
                    .map(older -> "yields to message " + older.name() + ", which was published earlier")
                    .orElse("yields to a timer that was due before it was published");
        } else if (row.isCopy() && row.is("DISCARDED")) {
            return "expires, and is discarded as a suspected resend";
        } else if (row.is("WAITING") && row.hasReason("NO_MATCH")) {
            return row.isCopy() ? "waits as a suspected resend" : "waits for a receiver";
        } else if (row.is("WAITING") && row.hasReason("HELD_BACK")) {
            return "waits behind an older message";
        }
        return switch (row.outcome().state()) {
            case "WAITING" -> "waits as " + reason;
            case "PARKED" -> row.hasReason("NO_MATCH") ? "expires, and is parked" : "is parked as " + reason;
            case "DISCARDED" -> row.hasReason("NO_MATCH") ? "expires, and is discarded" : "is discarded as " + reason;
            default -> "triggers nothing (" + reason + ")";
        };
    }

    private String receivers(InboxRow row) {
        Map<String, Long> counts = stage.plugin.triggered(row.triggered()).stream()
                .map(receiver -> names.ofElement(receiver.instance(), receiver.elementId())
                        + names.inInstance(receiver.instance()))
                .collect(Collectors.groupingBy(name -> name, TreeMap::new, Collectors.counting()));
        return counts.isEmpty()
                ? ""
                : counts.entrySet().stream()
                        .map(count -> (count.getValue() > 1 ? count.getValue() + " tokens at " : "") + count.getKey())
                        .collect(Collectors.joining(" and ", " to ", ""));
    }

    /** Returns the messages that have arrived, in that sequence, once for each channel. */
    Stream<Stored> all() {
        return arrivals.arrived().stream()
                .flatMap(message -> message.rows.stream().map(row -> new Stored(message, row)));
    }

    /** Returns the first message, in the sequence of arrival, whose row meets the condition. */
    Optional<Stored> find(Predicate<InboxRow> condition) {
        return all().filter(stored -> condition.test(stored.row())).findFirst();
    }

    boolean hasYielded() {
        return yielded;
    }

    /** Returns the delivered messages, in the sequence of their delivery. */
    List<FinishedRun.Message> delivered() {
        return delivered.stream()
                .map(stored -> stored.message().outcome(stored.row()))
                .toList();
    }

    /** Returns a text that is equal whenever the same messages have the same outcomes. */
    String situation() {
        return all().map(stored ->
                        stored.message().key + " " + reported.get(stored.row().id()))
                .sorted()
                .collect(Collectors.joining(","));
    }
}

package io.github.flowablepubsub.server.interleavings;

import com.google.pubsub.v1.PubsubMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The built-in checks of one run's messages: none is parked, fails, is left over, or is dropped by mistake. */
final class MessageChecks {

    private final Stage stage;
    private final Scenario scenario;
    private final Arrivals arrivals;
    private final Deliveries deliveries;
    private final ModelNames names;

    /** The instances that had begun when an allowed leftover expired, by its row's id. */
    private final Map<Long, Set<String>> instancesAtExpiry = new HashMap<>();

    private int comparedArrivals;

    MessageChecks(Stage stage, Scenario scenario, Arrivals arrivals, Deliveries deliveries, ModelNames names) {
        this.stage = stage;
        this.scenario = scenario;
        this.arrivals = arrivals;
        this.deliveries = deliveries;
        this.names = names;
    }

    /** Checks for what no later step can undo. */
    Optional<Problem> afterStep() {
        return deliveries
                .all()
                .filter(stored -> stored.row().is("PARKED"))
                .flatMap(stored -> parked(stored).stream())
                .findFirst()
                .or(this::droppedByMistake);
    }

    private Optional<Problem> parked(Deliveries.Stored stored) {
        InboxRow row = stored.row();
        if (row.isCopy() && row.hasReason("DUPLICATE_CONFLICT")) {
            return Optional.of(problem(
                    row,
                    "is parked as DUPLICATE_CONFLICT",
                    "Message " + stored.message().name()
                            + " is equal to an earlier one, so an operator has to decide whether"
                            + " it is a resend.\nIf it is one, name a policy.deduplication.key, which drops it. If it is a"
                            + " separate event,\nlet the messages differ as real ones do, or set that key to none."));
        }
        boolean expired = row.hasReason("NO_MATCH");
        if (!expired && !row.hasReason("LEFTOVER")) {
            return Optional.of(problem(row, "is parked as " + row.outcome().reason(), errorOf(row)));
        } else if (mayBeLeftOver(row)) {
            return expired && !mayBeUndelivered(row.event()) ? missedReceiver(stored) : Optional.empty();
        }
        return Optional.of(
                expired
                        ? problem(
                                row,
                                "has expired without a receiver",
                                "Its time to live ended before anything waited for it, so it is parked.\n"
                                        + advice(row))
                        : problem(row, "is parked as LEFTOVER", errorOf(row) + "\n" + advice(row)));
    }

    /** A message that its instance waits for after all was no leftover: the model has not listened for too long. */
    private Optional<Problem> missedReceiver(Deliveries.Stored stored) {
        InboxRow row = stored.row();
        Set<String> earlier = instancesAtExpiry.computeIfAbsent(
                row.id(), id -> names.observer().instances());
        boolean missed = arrivals.sourcesOf(stored.message()).stream()
                .filter(row::isOf)
                .flatMap(source -> stage
                        .plugin
                        .preview(source, stored.message().publication.content())
                        .stream())
                .flatMap(event -> event.waitingInstances().stream())
                .anyMatch(instance -> earlier.contains(names.rootOf(instance)));
        return missed
                ? Optional.of(problem(
                        row,
                        "has expired before its instance waited for it",
                        "The instance goes on as if the message had never come. Let the model wait for the event at all"
                                + " times,\nor raise policy.buffer.timeToLive. If the message is meant to lapse, set"
                                + " policy.parking.onNoMatch to discard."))
                : Optional.empty();
    }

    private Optional<Problem> droppedByMistake() {
        List<RunMessage> arrived = arrivals.arrived();
        List<RunMessage> fresh = arrived.subList(comparedArrivals, arrived.size());
        comparedArrivals = arrived.size();
        return fresh.stream()
                .flatMap(message -> arrivals.sourcesOf(message).stream()
                        .filter(source -> message.rows.stream().noneMatch(row -> row.isOf(source)))
                        .filter(arrivals::hasDroppedDuplicate)
                        .flatMap(source -> compareWithOriginal(message, source).stream()))
                .findFirst();
    }

    private Optional<Problem> compareWithOriginal(RunMessage dropped, PluginInternals.Source source) {
        List<RunMessage> originals = arrivals.withSameDeduplicationKey(dropped, source);
        if (originals.isEmpty() || originals.stream().anyMatch(original -> isCopy(dropped, original, source))) {
            return Optional.empty();
        }
        return stage.plugin.preview(source, dropped.publication.content()).stream()
                .map(PluginInternals.Event::key)
                .filter(event -> !mayBeUndelivered(event))
                .findFirst()
                .map(event -> new Problem(
                        "A message " + event + " was dropped as a duplicate, although its content differs.",
                        "Message " + dropped.nameAndBody() + " has the deduplication key of\nmessage "
                                + originals.get(0).nameAndBody() + ".\nChoose a policy.deduplication.key that tells"
                                + " them apart. If the difference does not matter,\nleave that field out of the event,"
                                + " or add .allowUndelivered(\"" + event + "\")."));
    }

    /** A send job that runs again evaluates its fields again, so its messages may differ. */
    private boolean isCopy(RunMessage dropped, RunMessage original, PluginInternals.Source source) {
        PubsubMessage first = original.publication.content();
        PubsubMessage second = dropped.publication.content();
        String eventId = dropped.kind == Step.Kind.SENT ? RunMessage.eventId(second) : null;
        return first.equals(second)
                || (eventId != null && eventId.equals(RunMessage.eventId(first)))
                || contentOf(first, source).equals(contentOf(second, source));
    }

    /** Returns what the model gets to see of a message: the fields of its events, and for a look-up the whole body. */
    private List<List<Object>> contentOf(PubsubMessage message, PluginInternals.Source source) {
        return stage.plugin.preview(source, message).stream()
                .map(event -> List.<Object>of(event.key(), event.fields(), event.byLookup() ? message.getData() : ""))
                .toList();
    }

    /** Checks a run in which no step is left for messages that can't be delivered. */
    Optional<Problem> undeliverable() {
        return deliveries
                .find(InboxRow::isFailing)
                .map(failing -> problem(failing.row(), "keeps failing in its delivery", errorOf(failing.row())))
                .or(() -> deliveries
                        .find(InboxRow::isYielding)
                        .map(stuck -> problem(stuck.row(), "still yields at the end of the run", errorOf(stuck.row()))))
                .or(() -> deliveries
                        .find(row -> row.is("WAITING") && row.hasReason("NO_EVENT_DEFINITION"))
                        .map(unknown -> problem(unknown.row(), "has no event definition", errorOf(unknown.row()))));
    }

    /** Checks a run in which nothing is left to happen for messages that still wait. */
    Optional<Problem> leftover() {
        return deliveries
                .find(row -> row.is("WAITING")
                        && !row.isCopy()
                        && !mayBeLeftOver(row)
                        && !stage.plugin.discardsInTheEnd(row))
                .map(left -> problem(
                        left.row(),
                        "is left over",
                        "Nothing waits for message " + left.message().name()
                                + " at the end of the run. In production, it"
                                + " is parked when its time to live ends.\n" + advice(left.row())));
    }

    private boolean mayBeLeftOver(InboxRow row) {
        return scenario.allowedLeftovers.contains(row.event()) || mayBeUndelivered(row.event());
    }

    private boolean mayBeUndelivered(@Nullable String event) {
        return scenario.allowedUndelivered.contains(event);
    }

    private static String advice(InboxRow row) {
        return "Check its correlation values, and let the model wait for it as long as it can come.\nIf it may come"
                + " too late, and an operator should handle it then, add .allowLeftover(\"" + row.event() + "\").";
    }

    private static String errorOf(InboxRow row) {
        return Objects.requireNonNullElse(row.outcome().error(), "");
    }

    private static Problem problem(InboxRow row, String what, String detail) {
        return new Problem("A message " + (row.event() == null ? "" : row.event() + " ") + what + ".", detail);
    }
}

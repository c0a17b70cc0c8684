package io.github.flowablepubsub.system;

import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.server.SubscriptionStats;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Checks that every message was either delivered exactly once, or is waiting, parked, discarded or dead-lettered for a
 * reason that matches what the test did.
 */
final class OutcomeInvariant {
    /** The tolerance for comparing times, which the database rounds. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofMillis(5);

    private final Cluster cluster;
    private final Journal journal;
    private final LogLines log;

    OutcomeInvariant(Cluster cluster, Journal journal, LogLines log) {
        this.cluster = cluster;
        this.journal = journal;
        this.log = log;
    }

    /**
     * Checks that the expiries and nacks so far are justified. The end of the run would be too late: a retry may erase
     * the evidence of an expiry, and a later fault would excuse any nack.
     */
    void checkMeanwhile(ChannelFacts channel, Instant now) {
        for (MessageFacts message : channel.messages) {
            if (hasExpired(message) && !message.expiryChecked) {
                message.expiryChecked = true;
                checkExpiry(message, now);
            }
        }
        if (channel.spec.afterCorrelation()
                && cluster.server.stats(channel.spec.key()).nacks() > 0
                && channel.messages.stream().noneMatch(this::mayBeNacked)
                && !logged(channel, Reason.INFRASTRUCTURE_FAILED.name())) {
            journal.report(channel.violation("nacked messages although none had a fault"));
        }
    }

    private static boolean hasExpired(MessageFacts message) {
        return message.is(MessageState.PARKED, Reason.NO_MATCH) || message.isDiscardedByExpiry();
    }

    private void checkExpiry(MessageFacts message, Instant seen) {
        Duration timeToLive = message.channel.spec.timeToLive().minus(CLOCK_TOLERANCE);
        Instant earliest = message.timeToLiveFrom.plus(timeToLive);
        for (ChannelFacts.Paused pause : message.channel.pauses) {
            if (pause.from().isBefore(earliest)) {
                earliest = pause.until().equals(Instant.MAX)
                        ? Instant.MAX
                        : Span.latest(earliest, pause.until().plus(timeToLive));
            }
        }
        if (journal.receiverStart(message.content).end().isBefore(earliest)
                || journal.wasSuspended(message.content.key())) {
            journal.report(message.violation("expired although its receiver was there in time"));
        } else if (seen.isBefore(earliest)) {
            journal.report(message.violation("expired early: time paused or behind a parked message must not count"));
        }
    }

    /**
     * Returns a violation for each message that is still in progress, or waits without a valid reason. The list is
     * empty once the system is idle.
     */
    List<Violation> unsettled() {
        List<Violation> found = new ArrayList<>();
        for (ChannelFacts channel : journal.channels()) {
            if (!journal.nodeWasStopped) {
                unrefutedCrashes(channel)
                        .forEach(row -> found.add(
                                channel.violation("presumed a crash at row " + row + ", but no node was stopped")));
            }
            SubscriptionStats stats = cluster.server.stats(channel.spec.key());
            if (stats.unacked() > 0 && !channel.mayBeAtBacklog()) {
                found.add(channel.violation("leaves messages in Pub/Sub, with " + channel.count(MessageState.WAITING)
                        + " rows waiting: " + stats));
            }
            if (stats.unacked() == 0) {
                // Messages yield to a stopped consumer until its leases must have ended. Let that time pass.
                cluster.database.update(
                        "update FLW_PUBSUB_WATERMARK set EXPIRES_AT_ = RECORDED_AT_ where STATE_ = 'STOPPED'"
                                + " and SUBSCRIPTION_ like '%/" + channel.spec.key() + "'");
            }
            for (MessageFacts message : channel.messages) {
                if (message.is(MessageState.OPEN)) {
                    found.add(message.violation("stays open"));
                } else if (message.is(MessageState.WAITING) && !waitsRightly(message)) {
                    found.add(message.violation("waits for no true reason"));
                } else if (message.replays < message.replaysDue && !message.deadLettered && stats.unacked() == 0) {
                    found.add(message.violation("was not accepted again after a seek"));
                } else if (message.row == null
                        && !message.deadLettered
                        && !isDuplicate(message)
                        && !(channel.mayBeAtBacklog() && stats.unacked() > 0)) {
                    found.add(message.violation("is neither stored, dead-lettered nor a duplicate"));
                }
            }
        }
        return found;
    }

    private boolean waitsRightly(MessageFacts message) {
        ChannelSpec channel = message.channel.spec;
        if (message.is(MessageState.WAITING, Reason.NO_MATCH)) {
            return !journal.hasReceiver(message.content) && !channel.expires();
        }
        return message.is(MessageState.WAITING, Reason.HELD_BACK)
                && message.predecessors().stream()
                        .anyMatch(older -> older.is(MessageState.WAITING)
                                ? channel.strict() || older.content.event().equals(message.content.event())
                                : older.is(MessageState.PARKED) && channel.waitsForParked());
    }

    private static boolean isDuplicate(MessageFacts message) {
        return message.rivalsFor(message.content).stream()
                .anyMatch(other -> other.row != null && other.contents().anyMatch(message.content::equals));
    }

    /**
     * Returns whether another message may have held this message's deduplication key. An edit to a different key
     * releases the old key.
     */
    private static boolean mayConflict(MessageFacts message) {
        return message.rivalsFor(message.content).stream()
                .anyMatch(other -> other.content.sharesKeyWith(message.content)
                        || other.replays > 0
                        || other.reopened.end().isAfter(message.published));
    }

    /**
     * Checks each message's final state and reason against the recorded deliveries, and reports violations to the
     * journal.
     */
    void check(List<DeliveryLedger.Entry> deliveries) {
        for (ChannelFacts channel : journal.channels()) {
            Map<String, MessageFacts> deliveredContents = new HashMap<>();
            for (MessageFacts message : channel.messages) {
                checkDeliveries(
                        message,
                        deliveries.stream()
                                .filter(entry -> entry.messageId().equals(message.id))
                                .toList());
                checkAudience(message, deliveries);
                checkUniqueStart(message, deliveries);
                checkDrafted(message, deliveries);
                checkCopies(message, deliveries);
                checkReason(message);
                MessageFacts same =
                        message.is(MessageState.DONE) ? deliveredContents.put(message.content.label(), message) : null;
                if (same != null && channel.spec.deduplicates()) {
                    journal.report(message.violation(
                            "was delivered although " + same + " has the same body and deduplication key"));
                }
            }
        }
    }

    /**
     * Returns the ids of the inbox rows for which the log presumes a node crash and never retracts that. A node that
     * stalls after a rollback can look crashed. When it continues, it must stop marking the row as in progress, and log
     * "This node has not crashed".
     */
    private List<String> unrefutedCrashes(ChannelFacts channel) {
        List<String> presumed = rowsLoggedWith(channel, "may have died");
        rowsLoggedWith(channel, "This node has not crashed").forEach(presumed::remove);
        return presumed;
    }

    private List<String> rowsLoggedWith(ChannelFacts channel, String text) {
        return log.all().stream()
                .filter(line -> line.contains("channel " + channel.spec.key()) && line.contains(text))
                .map(line -> line.replaceFirst("(?s).*?, row (\\d+),.*", "$1"))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private void checkDeliveries(MessageFacts message, List<DeliveryLedger.Entry> deliveries) {
        boolean triggered =
                message.is(MessageState.DONE) && !message.is(MessageState.DONE, Reason.UNIQUE_INSTANCE_EXISTS);
        if (deliveries.size() != (triggered ? 1 : 0)) {
            journal.report(message.violation("has " + deliveries.size() + " committed writes of its step"));
        } else if (triggered && message.replacedByEntry && !message.conflictAccepted) {
            journal.report(message.violation("was delivered although an entry had replaced it"));
        } else if (deliveries.stream().anyMatch(entry -> !entry.label().equals(message.content.label()))) {
            journal.report(message.violation("was delivered with other content: " + deliveries));
        } else if (deliveries.stream().anyMatch(entry -> !entry.key().equals(message.content.key()))) {
            journal.report(message.violation("was delivered to another order or tenant: " + deliveries));
        }
    }

    private void checkAudience(MessageFacts message, List<DeliveryLedger.Entry> all) {
        String audience = DeliveryLedger.Entry.audienceOf(message.id);
        long reached =
                all.stream().filter(entry -> entry.messageId().equals(audience)).count();
        boolean broadcast = message.content.receiver() == Receiver.BROADCAST && message.is(MessageState.DONE);
        if (reached != (broadcast ? Deployments.AUDIENCE_SIZE : 0)) {
            journal.report(message.violation("has " + reached + " committed writes of its further receivers"));
        }
    }

    private void checkUniqueStart(MessageFacts message, List<DeliveryLedger.Entry> all) {
        if (message.content.receiver() == Receiver.CONTRACT && message.is(MessageState.DONE)) {
            long instances = all.stream()
                    .filter(entry -> entry.key().equals(message.content.key()))
                    .count();
            if (instances != 1) {
                journal.report(message.violation("belongs to a unique start with " + instances + " instances"));
            }
        } else if (message.is(MessageState.DONE, Reason.UNIQUE_INSTANCE_EXISTS)) {
            journal.report(message.violation("has no unique start"));
        }
    }

    private void checkDrafted(MessageFacts message, List<DeliveryLedger.Entry> all) {
        if (message.wasDrafted()
                && all.stream()
                        .filter(entry -> entry.key().equals(message.content.key()))
                        .skip(1)
                        .anyMatch(entry -> entry.messageId().equals(message.id))) {
            journal.report(message.violation("answered a later wait than the one that it was entered for"));
        }
    }

    private void checkCopies(MessageFacts message, List<DeliveryLedger.Entry> all) {
        List<String> sequence =
                all.stream().map(DeliveryLedger.Entry::messageId).toList();
        List<String> before = sequence.subList(0, Math.max(0, sequence.indexOf(message.id)));
        if (!message.conflictAccepted
                && message.replays == 0
                && message.twinsSinceReopening().stream()
                        .anyMatch(twin -> twin.content.equals(message.content) && before.contains(twin.id))) {
            journal.report(message.violation("was reopened, and delivered after its copy"));
        }
    }

    private void checkReason(MessageFacts message) {
        if (message.deadLettered && !mayBeNacked(message)) {
            journal.report(message.violation("was dead-lettered without a fault of its key"));
        }
        if ((message.discardedByOperator && !message.is(MessageState.DISCARDED))
                || (message.parkedByOperator && !message.discardedByOperator && !message.is(MessageState.PARKED))) {
            journal.report(message.violation("did not stay where the operator put it"));
        } else if (message.is(MessageState.PARKED) && !isParkedRightly(message)) {
            journal.report(message.violation("is parked for no true reason"));
        } else if (message.is(MessageState.DISCARDED) && !isDiscardedRightly(message)) {
            journal.report(message.violation("was discarded for no true reason"));
        }
    }

    private static boolean isDiscardedRightly(MessageFacts message) {
        return message.discardedByOperator
                || RenamedFilterAttribute.awaitsRetry(message)
                || (hasExpired(message)
                        ? message.channel.spec.discardsExpired()
                        : (message.wasEdited() || message.content.receiver() == Receiver.RETURNS)
                                && isDuplicate(message));
    }

    private boolean isParkedRightly(MessageFacts message) {
        Reason reason = Objects.requireNonNull(message.row).reason();
        ChannelSpec channel = message.channel.spec;
        return reason != null
                && switch (reason) {
                    case NO_MATCH -> !channel.discardsExpired(); // checkExpiry has already verified the timing
                    case AMBIGUOUS -> message.hadDoubleToken;
                    case SUBSCRIPTION_GONE ->
                        message.wasDrafted()
                                && message.predecessors().stream().anyMatch(real -> real.is(MessageState.DONE));
                    case PARKED_BY_OPERATOR -> message.parkedByOperator;
                    case UNREADABLE -> !message.content.readable();
                    case DUPLICATE_CONFLICT ->
                        message.wasEditedAfterResend()
                                || ((mayConflict(message)
                                                || message.followsEntry()
                                                || !message.twinsSinceReopening()
                                                        .isEmpty())
                                        && !message.conflictAccepted);
                    case PROCESS_FAILED ->
                        channel.givesUp()
                                && (journal.nodeWasStopped
                                        || cluster.application
                                                .lastFailure(message.id)
                                                .isAfter(message.reopened.begin()));
                    default -> false;
                };
    }

    /**
     * Returns whether a nack of this message is justified. Considers all messages of its ordering key, because a nack
     * also redelivers the later ones.
     */
    private boolean mayBeNacked(MessageFacts message) {
        ChannelFacts channel = message.channel;
        List<MessageFacts> ofKey = channel.messages.stream()
                .filter(other -> other.publishedKey().equals(message.publishedKey()))
                .toList();
        if (channel.lastDisruption.isAfter(ofKey.get(0).published)
                || ofKey.stream().anyMatch(other -> other.message.fault().failsHook())) {
            return true;
        }
        boolean competeForKey = ofKey.size() > 1 && !channel.spec.orderingKeys();
        return channel.spec.afterCorrelation()
                && (competeForKey || ofKey.stream().anyMatch(this::mayBeRejected));
    }

    private boolean mayBeRejected(MessageFacts message) {
        return message.message.fault().failsStep()
                || message.hasRivals()
                || journal.receiverStart(message.content).end().isAfter(message.published);
    }

    private boolean logged(ChannelFacts channel, String text) {
        return log.all().stream()
                .anyMatch(line -> line.contains("channel " + channel.spec.key()) && line.contains(text));
    }
}

package io.github.flowablepubsub.server.interleavings;

import com.google.common.base.Ascii;
import com.google.protobuf.ByteString;
import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.server.broker.ResourceNames;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One message of a run: a listed one, or one that the model has sent to a topic that a channel consumes. */
final class RunMessage {

    private static final int MAX_SHOWN = 100;

    /** The step's key: {@code m1} for the first listed message, {@code s1} for the first sent one. */
    final String key;

    final Scenario.Publication publication;

    /** The Pub/Sub message id; null until the message is published. */
    @Nullable
    String id;

    /** The message's row in each channel that has stored it, as last read. */
    List<InboxRow> rows = List.of();

    RunMessage(String key, Scenario.Publication publication) {
        this.key = key;
        this.publication = publication;
    }

    /** Returns whether Pub/Sub preserves the ordering of this message and the other one. */
    boolean isOrderedWith(RunMessage other) {
        String orderingKey = publication.content().getOrderingKey();
        return !orderingKey.isEmpty()
                && orderingKey.equals(other.publication.content().getOrderingKey())
                && publication.topic().equals(other.publication.topic());
    }

    /** Returns the key with the event, as in {@code m2 (parcelDelivered)}. */
    String name() {
        return rows.stream()
                .map(InboxRow::event)
                .filter(Objects::nonNull)
                .findFirst()
                .map(event -> key + " (" + event + ")")
                .orElse(key);
    }

    /** Returns the name with the start of the body. */
    String nameAndBody() {
        ByteString body = publication.content().getData();
        String text = body.isValidUtf8() ? body.toStringUtf8().strip().replaceAll("\\s+", " ") : body.size() + " bytes";
        return (name() + " " + Ascii.truncate(text, MAX_SHOWN, "...")).strip();
    }

    List<FinishedRun.Message> outcomes() {
        return rows.isEmpty()
                ? List.of(outcome(null, "DROPPED", null))
                : rows.stream().map(this::outcome).toList();
    }

    FinishedRun.Message outcome(InboxRow row) {
        return outcome(row.event(), row.outcome().state(), row.outcome().reason());
    }

    private FinishedRun.Message outcome(@Nullable String event, String state, @Nullable String reason) {
        PubsubMessage content = publication.content();
        return new FinishedRun.Message(
                ResourceNames.id(publication.topic()),
                content.getData().toStringUtf8(),
                content.getAttributesMap(),
                event,
                state,
                reason);
    }
}

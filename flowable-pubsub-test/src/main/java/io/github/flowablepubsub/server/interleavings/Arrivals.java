package io.github.flowablepubsub.server.interleavings;

import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.server.broker.ResourceNames;
import io.github.flowablepubsub.server.support.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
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
 * Gets the messages of one run from the server into the inbox, through the channels' consumers.
 *
 * <p>A listed message or an answer is published when it arrives. A message that the model sends is stored at once, but arrives only
 * with its step: until then, nothing delivers it.
 */
final class Arrivals {

    private final Stage stage;

    /** The consumed Pub/Sub subscriptions of each topic, by the topic's full name. */
    private final Map<String, List<PluginInternals.Source>> sources = new TreeMap<>();

    private final Map<PluginInternals.Source, Long> earlierDuplicates = new HashMap<>();
    private final List<RunMessage> pending = new ArrayList<>();
    private final List<RunMessage> arrived = new ArrayList<>();
    private final List<RunMessage> publications = new ArrayList<>();

    /** The rows as last read, in the sequence of their lanes. */
    private List<InboxRow> rows = List.of();

    private int sent;
    private int answers;

    Arrivals(Stage stage, Scenario scenario) {
        this.stage = stage;
        for (PluginInternals.Source source : stage.sources) {
            sources.computeIfAbsent(topicOf(source), unused -> new ArrayList<>())
                    .add(source);
            earlierDuplicates.put(source, stage.plugin.duplicates(source));
        }
        for (Scenario.Publication publication : scenario.messages) {
            requirePlayable(publication.topic());
            RunMessage message = new RunMessage(Step.Kind.MESSAGE, RunMessage.listedKey(pending.size()), publication);
            message.predecessor = scenario.predecessors.get(pending.size());
            pending.add(message);
        }
    }

    private String topicOf(PluginInternals.Source source) {
        return stage.server.subscription(source.subscription()).config().getTopic();
    }

    private void requirePlayable(String topic) {
        if (!sources.containsKey(topic)) {
            throw new IllegalStateException("No channel consumes the topic " + ResourceNames.id(topic)
                    + ". The deployed channels consume "
                    + sources.keySet().stream().map(ResourceNames::id).toList());
        }
        for (PluginInternals.Source source : sources.get(topic)) {
            if (source.acksAfterCorrelation()) {
                throw new IllegalStateException("The interleavings can't play channel " + source.channel()
                        + ", because it has policy.ack: afterCorrelation. Pub/Sub then decides when a message is"
                        + " delivered again. To test the model, give the channel afterStore in this test");
            }
        }
    }

    /**
     * Returns the messages that can arrive now.
     *
     * @param hasHappened tests whether the run has reached an element, or has run an action, with this name
     */
    List<Step> possible(Predicate<String> hasHappened) {
        Predicate<RunMessage> isReleased = message -> {
            String step = message.predecessor;
            return step == null || hasHappened.test(step) || arrived.stream().anyMatch(other -> other.key.equals(step));
        };
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < pending.size(); i++) {
            RunMessage message = pending.get(i);
            // A listed message has no place among the answers, and none among the sent ones until it is released.
            boolean isNext = pending.subList(0, i).stream()
                    .filter(other ->
                            other.kind == message.kind || (message.kind == Step.Kind.SENT && isReleased.test(other)))
                    .noneMatch(message::isOrderedWith);
            if (isNext && isReleased.test(message)) {
                steps.add(message.step());
            }
        }
        return steps;
    }

    /**
     * Adds a partner's message as a step.
     *
     * @param deadline the time of the run before which it arrives; null if it can be arbitrarily late
     */
    RunMessage addAnswer(Scenario.Publication publication, @Nullable Duration deadline) {
        requirePlayable(publication.topic());
        RunMessage message = new RunMessage(Step.Kind.ANSWER, "r" + ++answers, publication);
        message.deadline = deadline;
        pending.add(message);
        return message;
    }

    /** Returns whether an answer has to arrive before the run's clock may move to this time. */
    boolean isAnswerDueBy(Duration time) {
        return pending.stream().anyMatch(message -> message.deadline != null && message.deadline.compareTo(time) <= 0);
    }

    /** Returns the messages that have arrived, in that sequence. */
    List<RunMessage> arrived() {
        return Collections.unmodifiableList(arrived);
    }

    /** Returns the messages that were published, in that sequence. A sent one may not have arrived yet. */
    List<RunMessage> published() {
        return Collections.unmodifiableList(publications);
    }

    /** Returns the message with this row; empty if it is not of the run's server, like an entered one. */
    Optional<RunMessage> withRow(long id) {
        return all().filter(message -> message.rows.stream().anyMatch(row -> row.id() == id))
                .findFirst();
    }

    /** Lets the sent messages arrive to which an arrived one yields, because the plugin delivers them first. */
    void admitAwaited() {
        for (InboxRow row : rows) {
            Long older = row.yieldsTo();
            if (row.isYielding() && older != null) {
                withRow(older).filter(pending::contains).ifPresent(this::admit);
            }
        }
    }

    /**
     * Lets a message arrive, and returns when its channels have stored or dropped it. Sent messages that are older in
     * one of its lanes arrive with it, because the plugin delivers them first.
     */
    RunMessage arrive(Step step) {
        collectSent(); // the job that this message overtakes may have sent one
        RunMessage message = messageOf(step);
        if (message.id == null) {
            message.id = stage.server
                    .publish(message.publication.topic(), List.of(message.publication.content()))
                    .get(0);
            publications.add(message);
            awaitStored();
        }
        admit(message);
        return message;
    }

    /** Returns whether a message that has not arrived yet may find a receiver now. */
    boolean mayHaveReceiver(Step step) {
        RunMessage message = messageOf(step);
        return sourcesOf(message).stream()
                .flatMap(source -> stage.plugin.preview(source, message.publication.content()).stream())
                .anyMatch(PluginInternals.Event::mayHaveReceiver);
    }

    List<PluginInternals.Source> sourcesOf(RunMessage message) {
        return sources.getOrDefault(message.publication.topic(), List.of());
    }

    /** Returns whether the consumer has dropped any duplicate in this run. */
    boolean hasDroppedDuplicate(PluginInternals.Source source) {
        return stage.plugin.duplicates(source) > earlierDuplicates.getOrDefault(source, 0L);
    }

    /** Returns the other published messages that have this message's deduplication key in a channel. */
    List<RunMessage> withSameDeduplicationKey(RunMessage message, PluginInternals.Source source) {
        Optional<String> key = stage.deduplicationKey(source, message.publication.content());
        return all().filter(other -> key.isPresent()
                        && other != message
                        && other.rows.stream().anyMatch(row -> row.isOf(source))
                        && key.equals(stage.deduplicationKey(source, other.publication.content())))
                .toList();
    }

    /** Returns a pending message, and those that its ordering key holds back. */
    Stream<RunMessage> withFollowers(RunMessage message) {
        return pending.stream().filter(other -> other == message || other.isOrderedWith(message));
    }

    RunMessage messageOf(Step step) {
        return pending.stream()
                .filter(message -> message.key.equals(step.id()))
                .findFirst()
                .orElseThrow();
    }

    private void admit(RunMessage message) {
        pending.remove(message);
        for (RunMessage other : List.copyOf(pending)) {
            if (pending.contains(other) && isAheadInLane(other, message)) {
                admit(other);
            }
        }
        arrived.add(message);
    }

    private boolean isAheadInLane(RunMessage first, RunMessage second) {
        return first.rows.stream().anyMatch(ahead -> second.rows.stream()
                .anyMatch(row -> row.lane().equals(ahead.lane()) && rows.indexOf(ahead) < rows.indexOf(row)));
    }

    /** Adds the messages that the last step has published as steps, once they are stored. */
    void collectSent() {
        stage.awaitSends();
        Set<String> known = all().map(message -> String.valueOf(message.id)).collect(Collectors.toSet());
        int before = sent;
        for (String topic : sources.keySet()) {
            for (PubsubMessage published : stage.server.published(topic)) {
                if (!known.contains(published.getMessageId())) {
                    requirePlayable(topic);
                    RunMessage message =
                            new RunMessage(Step.Kind.SENT, "s" + ++sent, new Scenario.Publication(topic, published));
                    message.id = published.getMessageId();
                    publications.add(message);
                    pending.add(message);
                }
            }
        }
        if (sent > before) {
            awaitStored();
        }
    }

    /** Reads the messages' rows again. */
    void refresh() {
        List<InboxRow> stored = stage.rows.read();
        Set<Long> ids = stored.stream().map(InboxRow::id).collect(Collectors.toSet());
        // Once the run's clock has moved, retention may remove a finished row at any moment.
        rows = Stream.concat(rows.stream().filter(row -> row.isFinished() && !ids.contains(row.id())), stored.stream())
                .toList();
        all().forEach(message -> message.rows = rows.stream()
                .filter(row -> row.messageId().equals(message.id))
                .sorted(Comparator.comparing(row -> row.lane().channel()))
                .toList());
    }

    /** Returns whether an older message of the row's lane awaits a retry or yields, so that the row has to wait. */
    boolean isBehindOlder(InboxRow row) {
        return rows.subList(0, rows.indexOf(row)).stream()
                .anyMatch(older -> older.lane().equals(row.lane()) && (older.isFailing() || older.isYielding()));
    }

    private Stream<RunMessage> all() {
        return Stream.concat(arrived.stream(), pending.stream());
    }

    private void awaitStored() {
        List<String> busy = Polling.eagerlyUntil(stage.timeout, this::busySubscriptions, List::isEmpty);
        if (!busy.isEmpty()) {
            throw new IllegalStateException("A message of " + String.join(" and ", busy) + " was not stored within "
                    + stage.timeout + ". Is its channel paused, or does the log show an error?");
        }
    }

    /**
     * Counts rows and duplicates, because the client sends acks only every 100 ms. The ack is needed only for a message
     * that was dropped for another reason. The rows are read last, so that they include all that was acked or counted.
     */
    private List<String> busySubscriptions() {
        Map<PluginInternals.Source, Long> expectedRows = new HashMap<>();
        sources.forEach((topic, consumers) -> {
            int published = stage.server.published(topic).size();
            for (PluginInternals.Source source : consumers) {
                if (published > 0 && unacked(source) > 0) {
                    long duplicates = stage.plugin.duplicates(source) - earlierDuplicates.getOrDefault(source, 0L);
                    expectedRows.put(source, published - duplicates);
                }
            }
        });
        refresh();
        return expectedRows.entrySet().stream()
                .filter(expected -> rowsFrom(expected.getKey()) < expected.getValue())
                .map(expected -> ResourceNames.id(expected.getKey().subscription()))
                .toList();
    }

    private int unacked(PluginInternals.Source source) {
        return stage.server.subscription(source.subscription()).stats().unacked();
    }

    private long rowsFrom(PluginInternals.Source source) {
        Set<String> ids = stage.server.published(topicOf(source)).stream()
                .map(PubsubMessage::getMessageId)
                .collect(Collectors.toSet());
        return rows.stream()
                .filter(row -> ids.contains(row.messageId()) && row.isOf(source))
                .count();
    }
}

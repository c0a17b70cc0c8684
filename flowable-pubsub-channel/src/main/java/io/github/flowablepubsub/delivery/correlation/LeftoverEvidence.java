package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.delivery.correlation.Callers.Hierarchy;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceMapper.InstanceRow;
import io.github.flowablepubsub.store.LeftoverMapper.Neighbour;
import io.github.flowablepubsub.store.ProgressMapper.DefinitionRow;
import io.github.flowablepubsub.store.Recheck;
import io.github.flowablepubsub.store.RowChange.WaitTimes;
import io.github.flowablepubsub.store.Triggered;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.jspecify.annotations.Nullable;

/** Tests one message and one receiver for the two conditions of {@link Leftovers}. Valid for one transaction. */
final class LeftoverEvidence {

    /** If the engine's clock differs by more than this from the database's, a test has set it. */
    private static final Duration MAX_SKEW = Duration.ofMinutes(1);

    private final ProcessEngineConfigurationImpl engine;
    private final InboxRow row;
    private final Hierarchy receiver;
    private final Instant began;
    private final Instant engineTime;

    /** The start of the root instance by the database's clock. */
    private final OffsetDateTime beganInDatabase;

    /** Runs from before the row was read until after {@link #engineTime} was. */
    private final Duration attemptAge;

    LeftoverEvidence(
            ProcessEngineConfigurationImpl engine,
            InboxRow row,
            Hierarchy receiver,
            Instant began,
            Supplier<Duration> attemptAge) {
        this.engine = engine;
        this.row = row;
        this.receiver = receiver;
        this.began = began;
        this.engineTime = engine.getClock().getCurrentTime().toInstant();
        this.attemptAge = attemptAge.get();
        this.beganInDatabase = row.now().minus(Duration.between(began, engineTime));
    }

    /** Another leftover stands in for the earlier instance's message, which a long run of them hides from the query. */
    static Optional<String> otherLeftover(List<Neighbour> rows) {
        return rows.stream()
                .filter(Neighbour::isLeftover)
                .map(other -> "Row " + other.id() + " with the same key is a leftover too")
                .findFirst();
    }

    /** Says which other instance had the key; empty unless both conditions hold. */
    Optional<String> find(String key) {
        if (!precedesInstance()) {
            return Optional.empty();
        }
        InboxSession session = InboxSession.of(Context.getCommandContext());
        Set<String> own =
                Set.copyOf(List.of(receiver.instance(), receiver.root().id()));
        List<Neighbour> rows = session.leftovers().neighbours(row.id(), key, own);
        if (rows.stream().anyMatch(other -> hasReachedInstance(other) && isPublishedAfter(other))) {
            return Optional.empty();
        }
        StoredInstances instances = new StoredInstances(session, engine);
        return ofSameDefinition(session, byMessage(rows, instances))
                .or(() -> otherLeftover(rows))
                .or(() -> ofSameDefinition(session, byBusinessKey(key, instances)));
    }

    private boolean precedesInstance() {
        WaitTimes buffered = row.buffered();
        if (buffered == null && row.recheck() != null && row.recheck() != Recheck.KEYS) {
            return false; // an operator has retried it for this receiver, and the first attempt has failed or yielded
        } else if (buffered != null && row.recheck() == Recheck.NEW_COPIES) {
            return buffered.since().isBefore(beganInDatabase); // a retried leftover counts as published anew
        } else if (isClockSet()) {
            return buffered != null && row.receivedAt().isBefore(beganInDatabase);
        }
        return row.publishedAt().toInstant().isBefore(began) && !isDueToSkew();
    }

    /**
     * A node's clock that is ahead makes an instance seem younger than the reply to its own request. Only a lead that the
     * database's clock proves counts, so that a slow attempt hides no leftover.
     */
    private boolean isDueToSkew() {
        if (began.isAfter(engineTime)) {
            return row.buffered() == null; // a start in the future: another node's clock is ahead, by an unknown time
        }
        OffsetDateTime beganAtLatest = beganInDatabase.plus(attemptAge);
        return !row.publishedAt().isBefore(beganAtLatest) && !row.receivedAt().isBefore(beganAtLatest);
    }

    /** A start time by such a clock can't be compared with a publish time, but the instance's age can with the row's. */
    private boolean isClockSet() {
        Instant now = row.now().toInstant();
        return Duration.between(now, engineTime).abs().compareTo(MAX_SKEW) > 0 || began.isAfter(now.plus(MAX_SKEW));
    }

    /** A look-up or an event consumer records no receiver when it starts an instance. */
    private boolean hasReachedInstance(Neighbour other) {
        return other.receivers().isEmpty()
                ? !other.isLeftover() && !other.deliveredAt().isBefore(beganInDatabase)
                : other.receivers().stream().anyMatch(this::isOwn);
    }

    private boolean isOwn(Triggered.Receiver other) {
        return other.root().equals(receiver.root().id()) || other.instance().equals(receiver.instance());
    }

    /** The messages of a batch share their publish time. Their rows then decide, as they do within a lane. */
    private boolean isPublishedAfter(Neighbour other) {
        return row.publishedAt().isEqual(other.publishedAt())
                ? row.id() > other.id()
                : row.publishedAt().isAfter(other.publishedAt());
    }

    /**
     * Another instance that had the key.
     *
     * @param definitions the ids of its definition and of its root's; empty if unknown
     */
    private record Use(String text, List<String> definitions) {}

    /** A row of an earlier release names neither definition nor root, so the history and its time must do. */
    private List<Use> byMessage(List<Neighbour> rows, StoredInstances instances) {
        Map<String, String> historic = instances
                .historic(rows.stream()
                        .flatMap(other -> other.receivers().stream())
                        .filter(other -> other.definition() == null && !isOwn(other))
                        .map(Triggered.Receiver::instance)
                        .collect(Collectors.toSet()))
                .stream()
                .collect(Collectors.toMap(InstanceRow::id, InstanceRow::definition, (one, other) -> one));
        List<Use> uses = new ArrayList<>();
        for (Neighbour delivery : rows) {
            for (Triggered.Receiver other : delivery.receivers()) {
                if (!isOwn(other)
                        && (other.definition() != null || delivery.deliveredAt().isBefore(beganInDatabase))) {
                    uses.add(new Use(
                            "Row " + delivery.id() + " with the same key went to the earlier instance " + other.root(),
                            known(other.definition(), other.rootDefinition(), historic.get(other.instance()))));
                }
            }
        }
        return uses;
    }

    /** The history outlives the inbox's rows. What began later than the root may be one of its own calls. */
    private List<Use> byBusinessKey(String key, StoredInstances instances) {
        if (!key.equals(receiver.root().businessKey())) {
            return List.of();
        }
        String tenant = Objects.requireNonNullElse(receiver.root().tenant(), "");
        return instances.historicWithBusinessKey(key).stream()
                .filter(other -> other.tenantId().equals(tenant)
                        && !other.id().equals(receiver.root().id())
                        && other.started() != null
                        && other.started().isBefore(began))
                .map(other -> new Use(
                        "The earlier instance " + other.id() + " had its key as business key",
                        List.of(other.definition())))
                .toList();
    }

    /** Compares the definitions' keys, so that all versions count. So does a definition that is unknown or deleted. */
    private Optional<String> ofSameDefinition(InboxSession session, List<Use> uses) {
        if (uses.isEmpty()) {
            return Optional.empty();
        }
        List<String> own = known(receiver.definition(), receiver.root().definition());
        Set<String> ids = new HashSet<>(own);
        uses.forEach(use -> ids.addAll(use.definitions()));
        Map<String, DefinitionRow> definitions = Definitions.rows(session, ids);
        List<String> ownKeys = keys(own, definitions);
        return uses.stream()
                .filter(use -> {
                    List<String> keys = keys(use.definitions(), definitions);
                    return keys.isEmpty() || !Collections.disjoint(keys, ownKeys);
                })
                .map(Use::text)
                .findFirst();
    }

    private static List<String> keys(List<String> ids, Map<String, DefinitionRow> definitions) {
        return ids.stream()
                .flatMap(id -> Stream.ofNullable(definitions.get(id)))
                .map(DefinitionRow::key)
                .toList();
    }

    private static List<String> known(@Nullable String... ids) {
        return Stream.of(ids).filter(Objects::nonNull).toList();
    }
}

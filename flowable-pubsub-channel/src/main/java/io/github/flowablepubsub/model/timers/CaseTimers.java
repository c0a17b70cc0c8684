package io.github.flowablepubsub.model.timers;

import io.github.flowablepubsub.model.Cmmn;
import io.github.flowablepubsub.model.definitions.StoredCases;
import io.github.flowablepubsub.store.TimerMapper;
import io.github.flowablepubsub.store.TimerMapper.Reach;
import io.github.flowablepubsub.store.TimerMapper.Token;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.flowable.cmmn.api.runtime.PlanItemInstanceState;
import org.flowable.cmmn.engine.impl.persistence.entity.PlanItemInstanceEntity;
import org.flowable.cmmn.engine.impl.util.CommandContextUtil;
import org.flowable.cmmn.model.Case;
import org.flowable.cmmn.model.Criterion;
import org.flowable.cmmn.model.GenericEventListener;
import org.flowable.cmmn.model.HumanTask;
import org.flowable.cmmn.model.PlanItem;
import org.flowable.cmmn.model.PlanItemDefinition;
import org.flowable.cmmn.model.SentryOnPart;
import org.flowable.cmmn.model.Stage;
import org.flowable.cmmn.model.TimerEventListener;
import org.jspecify.annotations.Nullable;

/**
 * The CMMN part of {@link InterruptedWaits}, loaded only if there is a CMMN engine. A timer ends an event listener if it
 * leads to an exit criterion of a stage around the listener, or of a plan item whose criteria await the listener.
 */
final class CaseTimers {

    private CaseTimers() {}

    /** Returns null if the timer's plan item instance no longer awaits it. */
    static @Nullable Deadline find(String planItemInstance, WantedWaits wanted, TimerMapper mapper) {
        PlanItemInstanceEntity timer = planItemInstance(planItemInstance);
        if (timer == null || !PlanItemInstanceState.AVAILABLE.equals(timer.getState())) {
            return null;
        }
        String id = timer.getPlanItemDefinitionId();
        Optional<Case> model = StoredCases.model(timer.getCaseDefinitionId());
        Map<String, String> ended = model.map(each -> endedBy(id, each)).orElse(Map.of());
        List<Token> waits = ended.values().stream().anyMatch(wanted::mayBeEvent)
                ? mapper.tokens(Reach.CASE, timer.getCaseInstanceId()).stream()
                        .filter(token -> ended.containsKey(token.activity()))
                        .toList()
                : List.of();
        return new Deadline(
                timer.getCaseInstanceId(),
                id,
                model.map(each -> each.getPlanModel().findPlanItemDefinitionInStageOrDownwards(id))
                        .map(PlanItemDefinition::getName)
                        .orElse(null),
                timer.getCreateTime().toInstant(),
                waits);
    }

    static boolean hasEnded(String planItemInstance) {
        PlanItemInstanceEntity timer = planItemInstance(planItemInstance);
        return timer == null
                || !Set.of(PlanItemInstanceState.AVAILABLE, PlanItemInstanceState.SUSPENDED)
                        .contains(timer.getState());
    }

    static boolean mayEnd(String planItemInstance) {
        PlanItemInstanceEntity listener = planItemInstance(planItemInstance);
        return listener != null
                && StoredCases.model(listener.getCaseDefinitionId())
                        .filter(model -> Cmmn.items(model, TimerEventListener.class)
                                .anyMatch(timer ->
                                        endedBy(timer.getId(), model).containsKey(listener.getPlanItemDefinitionId())))
                        .isPresent();
    }

    private static @Nullable PlanItemInstanceEntity planItemInstance(String id) {
        return CommandContextUtil.getPlanItemInstanceEntityManager().findById(id);
    }

    /** Returns the events of the ended listeners, by the listeners' ids. */
    private static Map<String, String> endedBy(String timer, Case model) {
        List<PlanItem> items = content(model.getPlanModel()).toList();
        Set<String> causes = withConsequences(timer, items);
        List<PlanItem> ended = new ArrayList<>();
        if (awaitsAny(model.getPlanModel().getExitCriteria(), causes)) {
            ended.addAll(items);
        }
        items.stream()
                .filter(item -> awaitsAny(item.getExitCriteria(), causes))
                .flatMap(CaseTimers::withContent)
                .forEach(item -> {
                    ended.add(item);
                    sources(item.getEntryCriteria()).forEach(ended::add);
                    sources(item.getExitCriteria()).forEach(ended::add);
                });
        Map<String, String> events = new HashMap<>();
        for (PlanItem item : ended) {
            if (item.getPlanItemDefinition() instanceof GenericEventListener listener
                    && listener.getEventType() != null) {
                events.put(listener.getId(), listener.getEventType());
            }
        }
        return events;
    }

    /** Adds what the timer activates, such as a task that cancels, unless a person must act first. */
    private static Set<String> withConsequences(String timer, List<PlanItem> items) {
        Set<String> causes = new HashSet<>(Set.of(timer));
        for (boolean grown = true; grown; ) {
            grown = causes.addAll(items.stream()
                    .filter(item -> awaitsAny(item.getEntryCriteria(), causes))
                    .map(PlanItem::getPlanItemDefinition)
                    .filter(next -> next != null && !(next instanceof HumanTask || next instanceof Stage))
                    .map(PlanItemDefinition::getId)
                    .toList());
        }
        return causes;
    }

    private static boolean awaitsAny(List<Criterion> criteria, Set<String> definitions) {
        return sources(criteria).anyMatch(source -> definitions.contains(source.getDefinitionRef()));
    }

    private static Stream<PlanItem> sources(List<Criterion> criteria) {
        return criteria.stream()
                .flatMap(criterion -> Stream.ofNullable(criterion.getSentry()))
                .flatMap(sentry -> sentry.getOnParts().stream())
                .map(SentryOnPart::getSource)
                .filter(Objects::nonNull);
    }

    private static Stream<PlanItem> content(Stage stage) {
        return stage.getPlanItems().stream().flatMap(CaseTimers::withContent);
    }

    private static Stream<PlanItem> withContent(PlanItem item) {
        return item.getPlanItemDefinition() instanceof Stage stage
                ? Stream.concat(Stream.of(item), content(stage))
                : Stream.of(item);
    }
}

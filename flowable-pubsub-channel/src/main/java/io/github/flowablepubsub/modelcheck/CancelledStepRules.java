package io.github.flowablepubsub.modelcheck;

import io.github.flowablepubsub.model.Receiver;
import io.github.flowablepubsub.modelcheck.ChannelFile.Inbound;
import io.github.flowablepubsub.modelcheck.ModelFinding.Code;
import io.github.flowablepubsub.modelcheck.Step.Interrupter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reports the jobs that an event can delete between a Pub/Sub message and the next wait. It follows the message's token
 * into the processes that it calls, and back to the callers of its own process.
 */
final class CancelledStepRules {

    /** An interrupter, and the process that has it. */
    private record Threat(Model model, Interrupter event) {}

    private record Call(Model caller, Step step) {}

    /**
     * A token at a step.
     *
     * @param after the id of the wait that it has left
     * @param caller the token at the call activity, if it has entered this process since that wait
     * @param outer what can end its whole process instance
     */
    private record Token(Model model, String key, String after, @Nullable Token caller, @Nullable Threat outer) {
        Token at(String next) {
            return new Token(model, next, after, caller, outer);
        }
    }

    /** What decides a token's further findings. Leaving out its whole call stack keeps the search linear. */
    private record Visit(Origin model, String key, @Nullable String call, boolean isThreatened) {}

    private final Deployed deployed;
    private final Map<Origin, List<Call>> calls = new HashMap<>();
    private final Map<Origin, Optional<Threat>> threatsOfCallers = new HashMap<>();
    private final Set<Visit> visited = new HashSet<>();
    private final Deque<Token> open = new ArrayDeque<>();
    private final Map<List<Object>, Problem> problems = new LinkedHashMap<>();

    CancelledStepRules(Deployed deployed) {
        this.deployed = deployed;
    }

    Stream<Problem> check() {
        for (Model model : deployed.models()) {
            for (Step step : model.steps().byKey().values()) {
                deployed.called(model, step)
                        .ifPresent(child -> calls.computeIfAbsent(child.origin(), any -> new ArrayList<>())
                                .add(new Call(model, step)));
            }
        }
        for (Model model : deployed.models()) {
            pubSubWaits(model).forEach(wait -> leave(new Token(model, wait, wait, null, threatOfCallers(model))));
        }
        while (!open.isEmpty()) {
            visit(open.remove());
        }
        return problems.values().stream();
    }

    private Stream<String> pubSubWaits(Model model) {
        List<Inbound> channels = deployed.inboundFor(model).toList();
        Stream<String> ofLookups = channels.stream()
                .flatMap(channel -> channel.config().awaitedAt().values().stream())
                .flatMap(List::stream);
        Stream<String> ofEvents = model.receivers().stream()
                .filter(receiver -> receiver.role().waits())
                .filter(wait -> deployed.comesFromPubSub(wait, model) || getsBpmnMessage(wait, model, channels))
                .map(Receiver::id);
        return Stream.concat(ofEvents, ofLookups).filter(model.steps().byKey()::containsKey);
    }

    private static boolean getsBpmnMessage(Receiver wait, Model model, List<Inbound> channels) {
        return wait.plainMessage()
                && channels.stream()
                        .flatMap(channel -> Stream.ofNullable(channel.config().correlation()))
                        .anyMatch(target -> target.processDefinitionKey()
                                        .equals(model.origin().key())
                                && target.messages().contains(wait.name()));
    }

    private void visit(Token token) {
        if (token.key().equals(Steps.END)) {
            returnToCallers(token);
            return;
        }
        Step step = stepOf(token);
        Threat threat = threatIn(token.model(), step).orElse(token.outer());
        if (step.isJob() && threat != null) {
            problems.putIfAbsent(List.of(token.model().origin(), step.element()), problem(token, step, threat));
        }
        if (step.called() != null) {
            deployed.called(token.model(), step).ifPresent(child -> child.steps()
                    .starts()
                    .forEach(start -> enter(new Token(child, start, token.after(), token, threat))));
        } else if (!step.waits()) {
            leave(token);
        }
    }

    private void returnToCallers(Token token) {
        if (token.caller() != null) {
            leave(token.caller());
            return;
        }
        for (Call call : calls.getOrDefault(token.model().origin(), List.of())) {
            leave(new Token(call.caller(), call.step().element(), token.after(), null, threatOfCallers(call.caller())));
        }
    }

    private void leave(Token token) {
        stepOf(token).next().forEach(next -> enter(token.at(next)));
    }

    private void enter(Token token) {
        Token caller = token.caller();
        String call = caller == null ? null : caller.model().origin() + caller.key();
        if (visited.add(new Visit(token.model().origin(), token.key(), call, token.outer() != null))) {
            open.add(token);
        }
    }

    private static Step stepOf(Token token) {
        return Objects.requireNonNull(token.model().steps().byKey().get(token.key()));
    }

    /** Returns what can end an instance of the process in any of its callers, or in theirs. */
    private @Nullable Threat threatOfCallers(Model model) {
        // The empty entry ends the search in a process that calls itself.
        Optional<Threat> threat = threatsOfCallers.putIfAbsent(model.origin(), Optional.empty());
        if (threat == null) {
            threat = calls.getOrDefault(model.origin(), List.of()).stream()
                    .map(call -> threatIn(call.caller(), call.step()).orElseGet(() -> threatOfCallers(call.caller())))
                    .filter(Objects::nonNull)
                    .findFirst();
            threatsOfCallers.put(model.origin(), threat);
        }
        return threat.orElse(null);
    }

    private static Optional<Threat> threatIn(Model model, Step step) {
        return step.interrupters().stream().findFirst().map(event -> new Threat(model, event));
    }

    private static Problem problem(Token token, Step step, Threat threat) {
        Origin origin = token.model().origin();
        Interrupter event = threat.event();
        String where = threat.model().origin().equals(origin)
                ? ""
                : " in " + threat.model().name();
        return origin.problem(
                Code.CANCELLED_STEP,
                step.element(),
                "It runs in a job after the message for " + token.after() + ", and "
                        + (event.isEndEvent() ? "end event " : "event ") + event.id() + where
                        + " can delete that job.",
                "The message then counts as delivered, but its work, such as a booking, is never done.",
                event.isEndEvent()
                        ? "Join the branches before that end event, or make the step synchronous; see"
                                + " docs/recipes/cancel-parallel-branches.md."
                        : "Let the event interrupt only the waits, or make the step synchronous; see"
                                + " docs/recipes/cancel-order.md.");
    }
}

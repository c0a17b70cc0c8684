package io.github.flowablepubsub.modelcheck;

import static io.github.flowablepubsub.modelcheck.Wording.didYouMean;

import io.github.flowablepubsub.modelcheck.ChannelFile.Inbound;
import io.github.flowablepubsub.modelcheck.ModelFinding.Code;
import io.github.flowablepubsub.modelcheck.ModelFinding.Severity;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/** Compares the activity ids in a channel's {@code awaitedAt} with the processes that the channel reaches. */
record AwaitedAtRules(Deployed deployed, Inbound channel) {

    Stream<Problem> check() {
        Map<String, List<String>> awaitedAt = channel.config().awaitedAt();
        if (awaitedAt.isEmpty()) {
            return Stream.empty();
        }
        // A model that can't be parsed may have any activity.
        Stream<Problem> entries = deployed.reachedBy(channel).anyMatch(model -> model.activities() == null)
                ? Stream.empty()
                : awaitedAt.entrySet().stream().flatMap(entry -> entry(entry.getKey(), entry.getValue()));
        return Stream.concat(entries, deployed.reachedBy(channel).flatMap(this::unlisted));
    }

    /** One known activity is enough for an entry, because instances of older versions may wait at the others. */
    private Stream<Problem> entry(String event, List<String> ids) {
        List<String> countable = all(Activities::countable);
        List<String> starts = all(Activities::starts).stream()
                .filter(id -> ids.contains(id) && !countable.contains(id))
                .distinct()
                .toList();
        if (!starts.isEmpty()) {
            return starts.stream()
                    .map(id -> problem(
                            event,
                            "Activity " + id + " is the start event of a process or sub-process.",
                            "No token waits at a start event, so no instance becomes overdue there.",
                            "Remove the id, or list the activity at which the instance waits meanwhile."));
        } else if (!Collections.disjoint(countable, ids)) {
            return Stream.empty();
        }
        return Stream.of(problem(
                        event,
                        "No deployed process has an activity " + String.join(" or ", ids) + ".",
                        "No new instance becomes overdue for " + event + ", and the look-up may find none.",
                        didYouMean(ids.get(0), all(Activities::withoutEvent))
                                + "If the activity was renamed, add its new id here and in the look-up.")
                .until(FileKind.MODEL));
    }

    /** Hints at the receive tasks that no channel lists, which reveals a rename in one of two processes. */
    private Stream<Problem> unlisted(Model model) {
        return activities(model).plainReceiveTasks().stream()
                .filter(id -> deployed.channels(Inbound.class)
                        .filter(any -> deployed.reaches(any, model))
                        .allMatch(any -> any.config().eventsAwaitedAt(id).isEmpty()))
                .map(id -> model.origin()
                        .problem(
                                Severity.HINT,
                                Code.INEFFECTIVE_OPTION,
                                id,
                                "No channel's awaitedAt lists receive task " + id + ".",
                                "An instance that waits there never becomes overdue.",
                                "If a look-up triggers the task, add its id to awaitedAt, and check that the look-up"
                                        + " knows it."));
    }

    private List<String> all(Function<Activities, List<String>> kind) {
        return deployed.reachedBy(channel)
                .flatMap(model -> kind.apply(activities(model)).stream())
                .toList();
    }

    private static Activities activities(Model model) {
        return Objects.requireNonNullElse(model.activities(), Activities.NONE);
    }

    private Problem problem(String event, String problem, String consequence, String fix) {
        return channel.origin().problem(Code.INEFFECTIVE_OPTION, "awaitedAt." + event, problem, consequence, fix);
    }
}

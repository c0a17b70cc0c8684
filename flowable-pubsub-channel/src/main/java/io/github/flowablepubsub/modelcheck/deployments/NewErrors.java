package io.github.flowablepubsub.modelcheck.deployments;

import io.github.flowablepubsub.modelcheck.Deployed;
import io.github.flowablepubsub.modelcheck.IgnoredFindings;
import io.github.flowablepubsub.modelcheck.ModelFinding;
import io.github.flowablepubsub.modelcheck.ModelFinding.Code;
import io.github.flowablepubsub.modelcheck.ModelRules;
import io.github.flowablepubsub.modelcheck.Origin;
import io.github.flowablepubsub.modelcheck.Problem;
import io.github.flowablepubsub.modelcheck.deployments.Definition.Version;
import io.github.flowablepubsub.modelcheck.deployments.DefinitionReader.Listing;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Finds the errors that one deployment brings. A release often consists of several deployments, so this leaves out what
 * is only incomplete: a missing file, or a field that the next version of an event may add.
 *
 * @param eventsAreComplete whether the release is known to have no further event or channel file
 */
record NewErrors(DefinitionReader reader, IgnoredFindings ignored, boolean eventsAreComplete) {

    /** The errors that an element can have once for each field. */
    private static final Set<Code> PER_FIELD = Set.of(
            Code.UNKNOWN_FIELD,
            Code.UNKNOWN_CORRELATION_PARAMETER,
            Code.CONSTANT_FIELD_VALUE,
            Code.CONSTANT_CORRELATION_VALUE);

    /** The errors that a new model can cause in an old one. */
    private static final Set<Code> BETWEEN_MODELS =
            Set.of(Code.START_TAKES_MESSAGES, Code.WAIT_TAKES_MESSAGES, Code.CANCELLED_STEP);

    /** Identifies an error across releases. Its file may be renamed, and most texts name other models, which change. */
    private record Identity(String tenantId, String ignoreEntry, String problem) {
        static Identity of(ModelFinding error) {
            return new Identity(
                    error.tenantId(), error.ignoreEntry(), PER_FIELD.contains(error.code()) ? error.problem() : "");
        }
    }

    /**
     * Returns the new errors of a deployment of processes or cases. Unless it completes the release, only the errors of
     * its own models count, because the other files may be replaced next.
     *
     * @param isLast whether the release is known to have no further model
     */
    List<ModelFinding> ofModels(Listing before, Listing after, boolean isLast) {
        Set<Version> stored = before.versions();
        List<Origin> models = after.models().stream()
                .filter(model -> !stored.contains(model.version()))
                .map(Definition::origin)
                .toList();
        if (models.isEmpty()) {
            return List.of();
        }
        List<ModelFinding> errors = errors(reader.read(after), this::isCertain).stream()
                .filter(error -> (isLast && eventsAreComplete)
                        || BETWEEN_MODELS.contains(error.code())
                        || models.stream().anyMatch(model -> model.has(error)))
                .toList();
        // The first Pub/Sub channel only reveals the errors that the old models have had all along.
        Listing old =
                before.usesPubSub() ? before : new Listing(true, after.channels(), after.events(), before.models());
        return without(errors, () -> reader.read(old));
    }

    /**
     * Returns the new errors of the channels in a deployment of the event registry. No model counts: it fits only the
     * events of its own release, and may be replaced next.
     */
    List<ModelFinding> ofChannels(RegistryFiles files) {
        if (files.channels().isEmpty()) {
            return List.of();
        }
        Set<String> brought =
                files.events().stream().map(event -> event.origin().key()).collect(Collectors.toSet());
        List<ModelFinding> errors = without(
                errors(
                        reader.withoutModels(files.channels(), files.events()),
                        problem -> isCertain(problem) || isWrongKey(problem, brought)),
                () -> reader.withoutModels(files.replacedChannels(), List.of()));
        // A refused release leaves its channels deployed, and the previous release must be able to restore its own.
        return errors.isEmpty() || files.wereAllDeployedBefore() ? List.of() : errors;
    }

    private boolean isCertain(Problem problem) {
        return problem.missing() == null && (eventsAreComplete || !problem.needsNewerEvent());
    }

    /** Returns whether events lack a deduplication key, and no newer version of them is to be expected. */
    private boolean isWrongKey(Problem problem, Set<String> broughtEvents) {
        Set<String> events = problem.eventsWithoutKey();
        return !events.isEmpty()
                && (eventsAreComplete || !problem.needsNewerEvent() || !Collections.disjoint(events, broughtEvents));
    }

    private List<ModelFinding> errors(Deployed deployed, Predicate<Problem> counts) {
        return ModelRules.check(deployed).stream()
                .filter(Problem::isError)
                .filter(counts)
                .map(Problem::finding)
                .filter(error -> !ignored.contains(error))
                .toList();
    }

    private static List<ModelFinding> without(List<ModelFinding> errors, Supplier<Deployed> before) {
        if (errors.isEmpty()) {
            return errors;
        }
        Set<Identity> old = ModelRules.check(before.get()).stream()
                .filter(Problem::isError)
                .map(problem -> Identity.of(problem.finding()))
                .collect(Collectors.toSet());
        return errors.stream()
                .filter(error -> !old.contains(Identity.of(error)))
                .toList();
    }
}

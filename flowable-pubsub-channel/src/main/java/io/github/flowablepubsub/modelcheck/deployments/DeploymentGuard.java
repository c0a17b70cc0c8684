package io.github.flowablepubsub.modelcheck.deployments;

import com.google.common.collect.Sets;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.modelcheck.IgnoredFindings;
import io.github.flowablepubsub.modelcheck.Model;
import io.github.flowablepubsub.modelcheck.ModelCheckMode;
import io.github.flowablepubsub.modelcheck.ModelFinding;
import io.github.flowablepubsub.modelcheck.ModelRules;
import io.github.flowablepubsub.modelcheck.Problem;
import io.github.flowablepubsub.modelcheck.deployments.DefinitionReader.Listing;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.support.CloseListener;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.common.engine.api.repository.EngineDeployment;
import org.flowable.common.engine.impl.EngineDeployer;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.persistence.entity.EventDeploymentEntity;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses a deployment that fails the model check, because all running nodes would use its files as soon as it commits.
 * Thread safe.
 *
 * <p>The mode {@code REFUSE} refuses the {@link NewErrors}. The mode {@code FAIL} refuses any error, but only in the
 * last deployment of an {@link AutoDeployment}, and only if the old models match the event definitions no worse than the
 * new models do. Both modes refuse a renamed model in any deployment, because each message would start two instances
 * until the old model is retired.
 */
@Internal
public final class DeploymentGuard implements EngineDeployer {

    private static final Logger log = LoggerFactory.getLogger(ModelCheck.class);

    /** The errors that a changed event can cause in a model. */
    private static final Set<ModelFinding.Code> MISMATCH_CODES = Set.of(
            ModelFinding.Code.UNKNOWN_FIELD,
            ModelFinding.Code.CONSTANT_FIELD_VALUE,
            ModelFinding.Code.MISSING_CORRELATION,
            ModelFinding.Code.UNKNOWN_CORRELATION_PARAMETER,
            ModelFinding.Code.CONSTANT_CORRELATION_VALUE);

    /** Identifies a model check finding without its file path, which may differ between releases of the application. */
    private record EventMismatch(String tenantId, String definitionKey, String element, String problem) {}

    private record Start(String tenantId, boolean isCase, String definitionKey, String event) {}

    private final DefinitionReader reader;
    private final EventRegistryEngineConfiguration registry;
    private final ModelCheckMode mode;
    private final IgnoredFindings ignored;

    private @Nullable AutoDeployment autoDeployment;
    private @Nullable ModelCheckException refusedAtStart;

    /**
     * Creates a guard. Its reader must not be shared: a deployment holds a database connection, and must not wait for a
     * model check that is waiting for a connection.
     */
    DeploymentGuard(
            DefinitionReader reader,
            EventRegistryEngineConfiguration registry,
            ModelCheckMode mode,
            IgnoredFindings ignored) {
        this.reader = reader;
        this.registry = registry;
        this.mode = mode;
        this.ignored = ignored;
    }

    /** Returns the guard of an engine; empty if the model check mode refuses nothing. */
    public static Optional<DeploymentGuard> of(ProcessEngineConfigurationImpl engine) {
        return engine.getDeploymentManager().getDeployers().stream()
                .filter(DeploymentGuard.class::isInstance)
                .map(DeploymentGuard.class::cast)
                .findFirst();
    }

    /** Notes that the application begins to deploy its files at start-up. */
    public synchronized void beginAutoDeployment(AutoDeployment files) {
        autoDeployment = files;
    }

    /**
     * Notes that the application has deployed its files at start-up.
     *
     * @throws ModelCheckException if a deployment was rejected; thrown again here because Flowable can be configured to
     *     only log a failed deployment
     */
    public synchronized void endAutoDeployment() {
        autoDeployment = null;
        if (refusedAtStart != null) {
            throw refusedAtStart;
        }
    }

    @Override
    public void deploy(EngineDeployment deployment, Map<String, Object> settings) {
        if (!deployment.isNew()) { // the engine is only loading a stored deployment into its cache
            return;
        }
        // Check between the flush and the commit, because queries see the new definitions only after the flush.
        Listing before = reader.list();
        Context.getCommandContext().addCloseListener(new CloseListener() {
            @Override
            public void afterSessionsFlush(CommandContext context) {
                check(() -> reasonsToRefuse(deployment, before, reader.list()));
            }
        });
    }

    @Override
    public void undeploy(EngineDeployment deployment, boolean cascade) {}

    /** Refuses a new deployment of the event registry if one of its channels has a new error. */
    void checkChannels(EventDeploymentEntity deployment) {
        check(() -> {
            boolean complete = autoDeployment != null && autoDeployment.hasAllEvents(deployment.getName());
            return new NewErrors(reader, ignored, complete).ofChannels(new RegistryFiles(registry, deployment));
        });
    }

    private synchronized void check(Supplier<List<ModelFinding>> reasonsToRefuse) {
        List<ModelFinding> errors;
        try {
            errors = reasonsToRefuse.get();
        } catch (RuntimeException | StackOverflowError | LinkageError e) {
            if (e instanceof RuntimeException failure && DatabaseFailures.isDatabasesFault(failure)) {
                throw failure; // the database may have aborted the transaction
            }
            log.warn("Can't check a deployment before it commits, so it is accepted: {}", DatabaseFailures.summary(e));
            return;
        }
        if (!errors.isEmpty()) {
            ModelCheckException refusal = mode == ModelCheckMode.FAIL
                    ? ModelCheckException.refusedDeployment(errors)
                    : ModelCheckException.newErrors(errors, autoDeployment != null);
            refusedAtStart = autoDeployment == null ? null : refusal;
            throw refusal;
        }
    }

    private List<ModelFinding> reasonsToRefuse(EngineDeployment deployment, Listing before, Listing after) {
        if (!after.usesPubSub()) {
            return List.of();
        }
        boolean isLast = autoDeployment != null && autoDeployment.endsWith(deployment);
        if (mode == ModelCheckMode.FAIL) {
            return isLast && isSafeToRollBack(before, after) ? errors(after) : renamedModels(before, after);
        }
        NewErrors newErrors =
                new NewErrors(reader, ignored, autoDeployment != null && autoDeployment.hasDeployedEvents());
        return Stream.concat(renamedModels(before, after).stream(), newErrors.ofModels(before, after, isLast).stream())
                .distinct()
                .toList();
    }

    private List<ModelFinding> renamedModels(Listing before, Listing after) {
        Set<Start> starts = starts(after);
        Set<Start> added = Sets.difference(starts, starts(before));
        if (added.isEmpty()) {
            // Without a new start event, no message starts a second instance, even if a moved model looks obsolete.
            return List.of();
        }
        return errors(after).stream()
                .filter(error -> error.code() == ModelFinding.Code.OBSOLETE_START)
                .filter(error -> starts.stream().anyMatch(old -> isOf(error, old) && isDoubled(old, added)))
                .filter(error -> autoDeployment == null || !autoDeployment.brings(error.definitionKey()))
                .toList();
    }

    /**
     * Returns whether the old models fit the deployed events no worse than the new models. The new events are already
     * committed, so after a rollback the old models would run with them.
     */
    private boolean isSafeToRollBack(Listing before, Listing after) {
        return eventMismatches(after).containsAll(eventMismatches(before));
    }

    /**
     * Returns the mismatches between the models and their event definitions. Includes errors that the user has
     * configured to ignore, because ignoring the error of one field also hides those of the element's other fields.
     */
    private Set<EventMismatch> eventMismatches(Listing listing) {
        return allErrors(listing)
                .filter(error -> MISMATCH_CODES.contains(error.code()))
                .map(error ->
                        new EventMismatch(error.tenantId(), error.definitionKey(), error.element(), error.problem()))
                .collect(Collectors.toSet());
    }

    private static boolean isOf(ModelFinding error, Start start) {
        return start.tenantId().equals(error.tenantId())
                && start.definitionKey().equals(error.definitionKey());
    }

    private static boolean isDoubled(Start old, Set<Start> added) {
        return added.stream()
                .anyMatch(start ->
                        start.tenantId().equals(old.tenantId()) && start.event().equals(old.event()));
    }

    private List<ModelFinding> errors(Listing listing) {
        return allErrors(listing).filter(error -> !ignored.contains(error)).toList();
    }

    /** Returns all errors except missing files, which the application's own code may still deploy. */
    private Stream<ModelFinding> allErrors(Listing listing) {
        return ModelRules.check(reader.read(listing)).stream()
                .filter(problem -> problem.missing() == null)
                .map(Problem::finding)
                .filter(finding -> finding.severity() == ModelFinding.Severity.ERROR);
    }

    private Set<Start> starts(Listing listing) {
        return reader.models(listing).stream()
                .flatMap(model -> model.startEvents().stream().map(event -> start(model, event)))
                .collect(Collectors.toSet());
    }

    private static Start start(Model model, String event) {
        return new Start(
                model.origin().tenantId(), model.isCase(), model.origin().key(), event);
    }
}

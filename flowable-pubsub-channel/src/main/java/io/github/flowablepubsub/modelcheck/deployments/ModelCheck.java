package io.github.flowablepubsub.modelcheck.deployments;

import com.google.common.collect.Sets;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.modelcheck.Deployed;
import io.github.flowablepubsub.modelcheck.FileKind;
import io.github.flowablepubsub.modelcheck.IgnoredFindings;
import io.github.flowablepubsub.modelcheck.ModelCheckMode;
import io.github.flowablepubsub.modelcheck.ModelFinding;
import io.github.flowablepubsub.modelcheck.ModelFinding.Severity;
import io.github.flowablepubsub.modelcheck.ModelRules;
import io.github.flowablepubsub.modelcheck.OlderVersionRules;
import io.github.flowablepubsub.modelcheck.Problem;
import io.github.flowablepubsub.modelcheck.deployments.Definition.Version;
import io.github.flowablepubsub.modelcheck.deployments.DefinitionReader.Listing;
import io.github.flowablepubsub.support.Setting;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.persistence.entity.EventDeploymentEntity;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks at start-up and after each deployment that channels, events and models fit together, and keeps the findings.
 * Thread safe.
 */
@Internal
public final class ModelCheck {

    private static final Logger log = LoggerFactory.getLogger(ModelCheck.class);

    private final DefinitionReader reader;

    /** A separate reader for older model versions, because a reader caches only the definitions of its last read. */
    private final DefinitionReader olderReader;

    private final DeploymentGuard guard;
    private final ModelCheckMode mode;
    private final IgnoredFindings ignored;
    private final InstantSource clock;
    private final CheckSchedule schedule = new CheckSchedule();
    private final ReportedFindings findings = new ReportedFindings();

    /** The definitions that the last check has seen. */
    private Set<Version> checked = Set.of();

    /** What the last check has found; null if there was no Pub/Sub channel. */
    private @Nullable Result lastResult;

    /** Whether the last attempt to apply the rules has failed. */
    private boolean failing;

    /** The problems of the latest definitions, and the problems of older versions that still have running instances. */
    private record Result(List<Problem> ofLatest, List<Problem> ofOlder, OlderVersionRules olderRules) {}

    /**
     * Creates the model check, without running or scheduling it.
     *
     * @param hasAppConsumers tells whether the application's own code consumes events
     */
    public ModelCheck(
            ProcessEngineConfigurationImpl engine,
            EventRegistryEngineConfiguration registry,
            BooleanSupplier hasAppConsumers,
            ModelCheckMode mode,
            IgnoredFindings ignored,
            InstantSource clock) {
        this.reader = new DefinitionReader(engine, registry, hasAppConsumers);
        this.olderReader = new DefinitionReader(engine, registry, hasAppConsumers);
        this.guard =
                new DeploymentGuard(new DefinitionReader(engine, registry, hasAppConsumers), registry, mode, ignored);
        this.mode = mode;
        this.ignored = ignored;
        this.clock = clock;
    }

    /**
     * Checks the deployed files when the plugin starts.
     *
     * @throws ModelCheckException if the check finds errors and its mode is {@code FAIL}
     */
    public synchronized void checkAtStart() {
        if (mode == ModelCheckMode.OFF) {
            return;
        }
        schedule.clear();
        try {
            check(reader.list());
        } catch (RuntimeException | StackOverflowError | LinkageError e) {
            log.debug("The model check failed at start-up; its periodic run reports that", e);
        }
        List<ModelFinding> errors = findings.all().stream()
                .filter(finding -> finding.severity() == Severity.ERROR)
                .toList();
        if (mode == ModelCheckMode.FAIL && !errors.isEmpty()) {
            throw ModelCheckException.refusedStart(errors);
        }
    }

    /** Checks the deployments of a process or CMMN engine before they commit, if the mode may refuse them. */
    public void guardDeployments(AbstractEngineConfiguration engine) {
        if (mode == ModelCheckMode.REFUSE || mode == ModelCheckMode.FAIL) {
            EngineDeployers.addLast(engine, guard);
        }
    }

    /**
     * Checks a new deployment of the event registry before Flowable reads it.
     *
     * @throws ModelCheckException if the mode is {@code REFUSE}, and a channel has a new error
     */
    public void checkChannels(EventDeploymentEntity deployment) {
        if (mode == ModelCheckMode.REFUSE) {
            guard.checkChannels(deployment);
        }
    }

    /** Schedules a model check, because this node has deployed or undeployed files. Never blocks. */
    public void deployed() {
        schedule.deployed(clock.instant());
    }

    /** Returns whether a deployment awaits its check, and no further one has come for a while. Never blocks. */
    public boolean isDue() {
        return schedule.isDue(clock.instant());
    }

    /**
     * Checks the models if that is due, and returns the findings. Otherwise schedules a check if another node has changed
     * the deployed files, reports the files that are still missing after an incomplete deployment, and drops the hints
     * about older model versions whose instances have ended.
     */
    public synchronized List<ModelFinding> update() {
        boolean due = schedule.takeIfDue(clock.instant());
        if (mode != ModelCheckMode.OFF) {
            Listing listing = reader.list();
            if (failing) {
                check(listing);
            } else if (!schedule.isPending()) { // otherwise the listing may show a part of the next deployment
                if (!due && !listing.versions().equals(checked)) {
                    deployed();
                } else if (due || findings.holdsAnyBack() || olderProblemsHaveChanged()) {
                    check(listing);
                }
            }
        }
        return findings();
    }

    private void check(Listing listing) {
        failing = true;
        Set<Version> versions = listing.versions();
        Set<FileKind> deployedKinds =
                Sets.difference(versions, checked).stream().map(Version::kind).collect(Collectors.toSet());
        Result result = applyRules(listing);
        findings.update(problems(result), deployedKinds, clock.instant()).forEach(ModelCheck::log);
        checked = versions;
        lastResult = result;
        failing = false;
    }

    private static void log(ModelFinding finding) {
        if (finding.severity() == Severity.ERROR) {
            log.warn("Model check: {}", describe(finding));
        } else {
            log.info("Model hint, which may be wrong: {}", describe(finding));
        }
    }

    private @Nullable Result applyRules(Listing listing) {
        if (!listing.usesPubSub()) {
            return null; // spares parsing the models
        }
        Deployed deployed = reader.read(listing);
        OlderVersionRules olderRules = new OlderVersionRules(deployed);
        return new Result(ModelRules.check(deployed), olderProblems(olderRules, listing.versions()), olderRules);
    }

    private List<Problem> olderProblems(OlderVersionRules rules, Set<Version> latest) {
        return rules.check(olderReader.olderVersions(latest, rules::appliesTo));
    }

    /**
     * Returns whether the problems of older model versions have changed. Queries the running instances only if the last
     * check found such a problem.
     */
    private boolean olderProblemsHaveChanged() {
        Result last = lastResult;
        return last != null
                && !last.ofOlder().isEmpty()
                && !last.ofOlder().equals(olderProblems(last.olderRules(), checked));
    }

    private List<Problem> problems(@Nullable Result result) {
        return Stream.ofNullable(result)
                .flatMap(found -> Stream.concat(found.ofLatest().stream(), found.ofOlder().stream()))
                .filter(problem -> !ignored.contains(problem.finding()))
                .toList();
    }

    static String describe(ModelFinding finding) {
        return finding + " If it is intended, add " + finding.ignoreEntry() + " to " + Setting.MODEL_CHECK_IGNORE + ".";
    }

    /** Returns the errors and hints that were reported and still hold as of the last check. Never blocks. */
    public List<ModelFinding> findings() {
        return findings.all();
    }

    /**
     * Checks the models now, even if the mode is {@code OFF}, and returns the findings without logging or keeping them.
     * Missing files count at once, with no grace period.
     */
    public synchronized List<ModelFinding> checkNow() {
        return problems(applyRules(reader.list())).stream()
                .map(Problem::finding)
                .toList();
    }
}

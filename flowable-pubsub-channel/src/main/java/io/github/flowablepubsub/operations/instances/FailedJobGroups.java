package io.github.flowablepubsub.operations.instances;

import com.google.common.collect.Lists;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.operations.CauseTexts;
import io.github.flowablepubsub.operations.FailedJob;
import io.github.flowablepubsub.operations.FailedJobs;
import io.github.flowablepubsub.operations.ModelVersion;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.ProgressMapper;
import io.github.flowablepubsub.store.ProgressMapper.DefinitionRow;
import io.github.flowablepubsub.store.ProgressMapper.JobPlace;
import io.github.flowablepubsub.store.ProgressMapper.PlacedJob;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Counts and groups the failed jobs of the processes and cases that use a Pub/Sub channel, within a transaction. */
@Internal
public final class FailedJobGroups {

    private static final int ID_LENGTH = 16;

    private final InboxSession session;
    private final ChannelRegistry channels;
    private final Definitions definitions = new Definitions();
    private final Map<String, JobPlace> places;

    /**
     * The values by which failed jobs are grouped before their texts are compared: the process or case definition, the
     * activity and the exception class.
     */
    private record Kind(
            boolean isCase, String key, String tenant, @Nullable String activity, @Nullable String exception) {

        String id() {
            String parts = String.join(
                    "\n", String.valueOf(isCase), key, tenant, String.valueOf(activity), String.valueOf(exception));
            return Keys.sha256(parts.getBytes(StandardCharsets.UTF_8)).substring(0, ID_LENGTH);
        }
    }

    private record Group(Kind kind, CauseTexts.Part<Member> part) {

        String id() {
            return kind.id() + "-" + part.id();
        }
    }

    private record Member(PlacedJob row, JobPlace place, DefinitionRow definition, RootCause cause) {

        String text() {
            return Objects.requireNonNullElse(cause.message(), "");
        }

        FailedJob.State state() {
            return row.suspended() ? FailedJob.State.SUSPENDED : FailedJob.State.valueOf(row.state());
        }
    }

    public FailedJobGroups(InboxSession session, ChannelRegistry channels) {
        this.session = session;
        this.channels = channels;
        this.places = PubSubProcesses.monitored(
                session, channels, session.progress().failedJobPlaces(Definitions.hasCases()));
    }

    /** Counts the jobs without reading their stack traces. */
    public FailedJobs.Counts counts() {
        long jobs = places.values().stream().mapToLong(JobPlace::jobs).sum();
        long deadLettered =
                places.values().stream().mapToLong(JobPlace::deadLettered).sum();
        return new FailedJobs.Counts(jobs - deadLettered, deadLettered);
    }

    public FailedJobs largest(RootCauseCache causes, int limit) {
        List<Group> groups = groups(causes);
        Map<String, ModelVersion> versions =
                ModelVersions.byDefinition(session.instances(), places.values(), JobPlace::definition);
        return new FailedJobs(
                counts(),
                groups.stream()
                        .sorted(Comparator.comparingInt(
                                group -> -group.part().members().size()))
                        .limit(limit)
                        .map(group -> describe(group, versions))
                        .toList(),
                groups.size(),
                counts().total() <= FailedJobs.MAX_GROUPED);
    }

    public FailedJobs.Members members(RootCauseCache causes, String group, int limit) {
        List<Member> all = groups(causes).stream()
                .filter(each -> each.id().equals(group))
                .flatMap(each -> each.part().members().stream())
                .toList();
        List<Member> listed = all.subList(0, Math.min(limit, all.size()));
        Map<String, String> keys = new InstanceKeys(session.instances(), channels)
                .displayed(Lists.transform(listed, Member::row), PlacedJob::instance, PlacedJob::businessKey);
        return new FailedJobs.Members(
                listed.stream().map(this::describe).toList(),
                keys,
                all.stream()
                        .filter(member -> member.state() == FailedJob.State.DEAD_LETTERED
                                || member.state() == FailedJob.State.FAILING)
                        .map(member -> member.row().id())
                        .toList(),
                ModelVersions.byInstance(
                        session.instances(), listed, member -> member.row().instance(), member -> member.place()
                                .definition()));
    }

    private List<Group> groups(RootCauseCache cache) {
        Map<Kind, List<Member>> kinds = new LinkedHashMap<>();
        ProgressMapper mapper = session.progress();
        List<PlacedJob> jobs = places.isEmpty()
                ? List.of()
                : mapper.failedJobsAt(places.keySet(), Definitions.hasCases(), FailedJobs.MAX_GROUPED);
        Map<String, RootCause> causes = cache.of(mapper, jobs);
        Map<String, DefinitionRow> rows = Definitions.rows(
                session, places.values().stream().map(JobPlace::definition).collect(Collectors.toSet()));
        for (PlacedJob job : jobs) {
            JobPlace place = Objects.requireNonNull(places.get(job.place()));
            RootCause cause = Objects.requireNonNull(causes.get(job.id()));
            DefinitionRow definition = rows.get(place.definition());
            if (definition == null) {
                continue; // the definition and its jobs were deleted meanwhile
            }
            Kind kind = new Kind(
                    definition.isCase(), definition.key(), definition.tenant(), place.activity(), cause.exception());
            kinds.computeIfAbsent(kind, unused -> new ArrayList<>()).add(new Member(job, place, definition, cause));
        }
        CauseTexts texts = new CauseTexts(() -> session.operators().causeSecret());
        return kinds.entrySet().stream()
                .flatMap(kind ->
                        texts.split(kind.getValue(), Member::text).stream().map(part -> new Group(kind.getKey(), part)))
                .toList();
    }

    private FailedJobs.Group describe(Group group, Map<String, ModelVersion> versions) {
        List<Member> members = group.part().members();
        Member first = members.get(0);
        long deadLettered = members.stream()
                .filter(member -> FailedJob.State.valueOf(member.row().state()) == FailedJob.State.DEAD_LETTERED)
                .count();
        return new FailedJobs.Group(
                group.id(),
                first.definition().name(),
                group.kind().tenant(),
                describe(first),
                new FailedJobs.Counts(members.size() - deadLettered, deadLettered),
                group.part().texts(),
                group.part().mixed(),
                members.stream()
                        .map(member -> member.row().created())
                        .filter(Objects::nonNull)
                        .min(Comparator.naturalOrder())
                        .orElse(null),
                members.stream()
                        .map(member -> versions.get(member.place().definition()))
                        .filter(Objects::nonNull)
                        .distinct()
                        .sorted(Comparator.comparingInt(ModelVersion::number))
                        .toList());
    }

    private FailedJob describe(Member member) {
        return new FailedJob(
                member.row().id(),
                member.state(),
                member.row().instance(),
                member.place().activity(),
                definitions.activityName(member.place()),
                member.state() == FailedJob.State.FAILING ? member.row().due() : null,
                member.cause().exception(),
                member.row().error(),
                member.cause().message(),
                /* frames= */ null,
                /* item= */ null);
    }
}

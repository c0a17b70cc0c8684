package io.github.flowablepubsub.operations.timeline;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceivedMessage;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.events.InboxEvent;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxGroups;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.lab.ChannelCleanup;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.operations.Progress;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.Waits;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.flowable.common.engine.impl.history.HistoryLevel;
import org.flowable.common.engine.impl.runtime.Clock;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.migration.ActivityMigrationMapping;
import org.flowable.engine.runtime.Execution;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks the channel option {@code awaitedAt}, on an engine without history. The process waits at the receive tasks
 * {@code sign} and {@code ship}, and the application's default for {@code expectWithin} is a week.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class AwaitedAtContract {

    private static final String BOTH = "{'signed': 'sign', 'shipped': 'ship'}";
    private static final String ONE_HOUR = "{'expectWithin': 'PT1H'}";

    private final List<InboxEvent> events = new CopyOnWriteArrayList<>();
    private final Set<ChannelId> channels = new HashSet<>();
    private final Lab lab;
    private final RuntimeService runtime;
    private final PubSubInboxService inbox;
    private int tests;

    /** The name of the current test's topic, channel and process. */
    private String name;

    @RegisterExtension
    final ChannelCleanup cleanup = new ChannelCleanup(this::lab);

    AwaitedAtContract(TestDatabase kind) {
        ReceiverLookup lookup = this::find;
        lab = Lab.start(
                kind.createHostile(),
                Map.of("lookup", lookup),
                settings -> settings.setListeners(List.of(events::add))
                        .setChannelDefaults(Map.of("policy.expectWithin", "P7D"))
                        .setRetentionInterval(Duration.ofSeconds(1)),
                engine -> engine.setHistoryLevel(HistoryLevel.NONE));
        runtime = lab.node.engine.getRuntimeService();
        inbox = lab.node.pubsub.inbox();
        lab.node.deployEvents(Map.of("signed.event", Models.event("signed")));
    }

    private Lab lab() {
        return lab;
    }

    private Optional<Delivery> find(ReceivedMessage message) {
        Execution token = runtime.createExecutionQuery()
                .processInstanceBusinessKey((String) message.fields().get("auftragId"), true)
                .activityId("sign")
                .singleResult();
        return Optional.ofNullable(token)
                .map(found -> Delivery.toInstance(found.getProcessInstanceId(), () -> runtime.trigger(found.getId())));
    }

    @BeforeEach
    void deployProcess() {
        name = "awaited" + ++tests;
        channels.clear();
        deploy(receive("sign"), receive("ship"));
    }

    @AfterEach
    void deleteProcesses() {
        RepositoryService repository = lab.node.engine.getRepositoryService();
        repository.createDeploymentQuery().list().forEach(each -> repository.deleteDeployment(each.getId(), true));
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @Test
    void aTokenAtAListedActivityIsAWait() {
        channel(BOTH, ONE_HOUR);
        Instant began = hoursAgo(2);
        String instance = startAt(began);

        assertThat(waits()).singleElement().satisfies(wait -> {
            assertThat(wait.instance()).isEqualTo(instance);
            assertThat(wait.businessKey()).isEqualTo(name);
            assertThat(wait.activity()).isEqualTo("sign");
            assertThat(wait.event()).isEqualTo("signed");
            assertThat(wait.channel()).isEqualTo(name);
            assertThat(wait.since()).isEqualTo(began);
            assertThat(wait.expectedBy()).isEqualTo(began.plus(Duration.ofHours(1)));
            assertThat(wait.overdue()).isTrue();
            assertThat(wait.byLookup()).isTrue();
            assertThat(wait.correlationKey()).isNull();
        });
        assertThat(inbox.waiting(10).notCounted()).isEmpty();
    }

    @Test
    void aWaitHasItsEndingTimerAndTheStepsAreUnknownWithoutHistory() {
        channel(BOTH, ONE_HOUR);
        deploy(receive("sign") + EndingTimersContract.boundary("deadline", "sign", 1, true), receive("ship"));

        var timeline = inbox.search(start());

        assertThat(timeline.waiting()).singleElement().satisfies(wait -> {
            assertThat(wait.endingTimer())
                    .extracting(WaitingInstance.EndingTimer::activity)
                    .isEqualTo("deadline");
            assertThat(wait.inboxMessages()).isEmpty();
        });
        assertThat(timeline.instances().get(0).stepsUnknown()).isTrue();
    }

    @Test
    void aStepFollowsTheLookupsDeliveryThatTriggeredIt() {
        channel(BOTH, ONE_HOUR);
        deploy(receive("sign"), "<serviceTask id=\"book\" flowable:expression='${true}'/>", receive("ship"));
        String instance = start();

        lab.inbox.messageInState(publishSigned(name), "DONE");

        assertThat(inbox.search(instance).entries())
                .map(entry -> entry.getClass().getSimpleName())
                .containsExactly("Started", "Received", "Delivered", "Step");
    }

    @Test
    void anOverdueWaitReachesListenersAndTheStatus() {
        channel(BOTH, ONE_HOUR);
        String late = startAt(hoursAgo(2));
        start();

        eventually("it is reported", () -> events.stream()
                .anyMatch(event -> event instanceof InboxEvent.Overdue overdue
                        && overdue.waiting().instance().equals(late)));
        eventually("it is counted", () -> overdueOn(lab.node) == 1);
        assertThat(inbox.waiting(10))
                .extracting(Waits::instanceCount, Waits::overdueCount)
                .containsExactly(2L, 1L);
    }

    @Test
    void aSecondNodeCountsTheWaitUntilItsMessageIsDelivered() {
        channel("{'signed': 'sign'}", ONE_HOUR);
        startAt(hoursAgo(2));
        try (Node other = lab.anotherNode()) {
            eventually("both count it", () -> overdueOn(other) == 1 && overdueOn(lab.node) == 1);

            lab.inbox.messageInState(publishSigned(name), "DONE");

            eventually("neither counts it", () -> overdueOn(other) == 0 && overdueOn(lab.node) == 0);
        }
    }

    @Test
    void theOrdersTimelineAndDiagramShowTheWait() {
        channel(BOTH, ONE_HOUR);
        String instance = startAt(hoursAgo(2));
        runtime.startProcessInstanceByKey(name, "another");

        assertThat(inbox.search(name).waiting())
                .extracting(WaitingInstance::instance)
                .containsExactly(instance);
        assertThat(inbox.progress(instance).orElseThrow().tokens())
                .extracting(Progress.Tokens::activity, Progress.Tokens::state)
                .containsExactly(tuple("sign", Progress.State.OVERDUE));
    }

    @Test
    void aWaitBeginsWhenTheTokenReachesTheActivity() {
        channel(BOTH, ONE_HOUR);
        String instance = startAt(hoursAgo(5));
        Instant signed = hoursAgo(3);
        at(signed, () -> trigger(instance, "sign"));

        assertThat(waits())
                .extracting(WaitingInstance::activity, WaitingInstance::since)
                .containsExactly(tuple("ship", signed));
    }

    @Test
    void aWaitMigratedToANewIdStaysOverdue() {
        channel("{'signed': 'signature'}", ONE_HOUR);
        String instance = startAt(hoursAgo(2));

        at(hoursAgo(2), () -> migrateToSignature(instance));

        assertThat(waits())
                .extracting(WaitingInstance::activity, WaitingInstance::overdue)
                .containsExactly(tuple("signature", true));
    }

    @Test
    void theWaitAfterAMigratedOneIsListedOnce() {
        channel("{'signed': ['sign', 'signature'], 'shipped': 'ship'}", ONE_HOUR);
        String instance = startAt(hoursAgo(2));
        migrateToSignature(instance);

        trigger(instance, "signature");

        assertThat(waits())
                .extracting(WaitingInstance::activity, WaitingInstance::overdue)
                .containsExactly(tuple("ship", false));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "<userTask id='sign'/> | 1",
                "<intermediateCatchEvent id='sign'><messageEventDefinition messageRef='m'/></intermediateCatchEvent> | 1",
                "<receiveTask id='sign'><multiInstanceLoopCharacteristics isSequential='false'>"
                        + "<loopCardinality>3</loopCardinality></multiInstanceLoopCharacteristics></receiveTask> | 3",
                "<receiveTask id='sign'><multiInstanceLoopCharacteristics isSequential='true'>"
                        + "<loopCardinality>3</loopCardinality></multiInstanceLoopCharacteristics></receiveTask> | 1",
                "<receiveTask id='other'/> | 0"
            })
    void eachTokenAtAListedActivityIsOneWait(String element, int tokens) {
        channel(BOTH, ONE_HOUR);
        lab.deployWithMessage(name, Models.chainOf(element.replace('\'', '"')));

        startAt(hoursAgo(2));

        assertThat(inbox.overdue(10).instances()).hasSize(tokens);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {ONE_HOUR + " | 0", "{'events': {'cancelled': " + ONE_HOUR + "}} | 1"})
    void aBoundaryEventIsOverdueOnlyByItsEventsLimit(String policy, int overdue) {
        channel("{'cancelled': 'cancel'}", policy);
        lab.deployWithMessage(
                name,
                Models.chainOf(receive("sign"))
                        + "<boundaryEvent id='cancel' attachedToRef='sign'><messageEventDefinition messageRef='m'/>"
                        + "</boundaryEvent>" + Models.flow("cancel", "end"));

        startAt(hoursAgo(2));

        assertThat(inbox.search(name).waiting()).singleElement().matches(WaitingInstance::optional);
        assertThat(inbox.overdue(10).instances()).hasSize(overdue);
    }

    @Test
    void theStartOfAnEventSubProcessIsNoWait() {
        channel("{'cancelled': 'cancel'}", "{'events': {'cancelled': " + ONE_HOUR + "}}");
        lab.deployWithMessage(
                name,
                Models.chainOf(receive("sign"))
                        + "<subProcess id='sub' triggeredByEvent='true'><startEvent id='cancel'>"
                        + "<messageEventDefinition messageRef='m'/></startEvent></subProcess>");

        startAt(hoursAgo(2));

        assertThat(inbox.search(name).waiting()).isEmpty();
    }

    @Test
    void anIdCountsInEveryProcess() {
        channel(BOTH, ONE_HOUR);
        lab.node.deployProcess(Models.chain("returns", receive("ship")));

        start();
        runtime.startProcessInstanceByKey("returns");

        assertThat(inbox.waiting(10).groups())
                .extracting(Waits.Group::process, Waits.Group::event)
                .containsExactlyInAnyOrder(tuple(name, "signed"), tuple("returns", "shipped"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{} | P7D",
                "{'expectWithin': 'PT0S'} |",
                "{'expectWithin': 'PT1H', 'events': {'accepted': {'expectWithin': 'PT3H'}}} | PT3H",
                "{'events': {'rejected': {'expectWithin': 'PT3H'}, 'accepted': {'expectWithin': 'PT2H'}}} | PT2H"
            })
    void anActivityOfTwoEventsIsOneWaitWithOneLimit(String policy, @Nullable Duration limit) {
        channel("{'rejected': 'sign', 'accepted': 'sign'}", policy);
        Instant began = hoursAgo(1);

        startAt(began);

        assertThat(waits())
                .extracting(WaitingInstance::event, WaitingInstance::expectedBy)
                .containsExactly(tuple("rejected or accepted", limit == null ? null : began.plus(limit)));
    }

    @Test
    void anActivityOfTwoChannelsNamesTheEventsOfBoth() {
        channel(name + "b", ", 'awaitedAt': {'rejected': 'sign'}", ONE_HOUR);
        channel(name + "a", ", 'awaitedAt': {'accepted': 'sign'}", ONE_HOUR);

        start();

        assertThat(waits()).extracting(WaitingInstance::event).containsExactly("accepted or rejected");
        assertThat(waits()).flatExtracting(WaitingInstance::events).containsExactly("accepted", "rejected");
    }

    @Test
    void tokensAndEventSubscriptionsArePagedTogether() {
        channel(BOTH, ONE_HOUR);
        lab.channel(name + "-plain", "{}");
        awaitChannel(name + "-plain");
        lab.node.deployProcess(Models.chain("plain", Models.catchEvent("wait")));
        List<String> oldestFirst = new ArrayList<>();
        oldestFirst.add(startAt(hoursAgo(4)));
        at(hoursAgo(3), () -> oldestFirst.add(lab.startOrder("plain", "A-1")));
        oldestFirst.add(startAt(hoursAgo(2)));

        Waits first = inbox.waiting(Waits.Filter.ALL, null, 2);
        Waits second = inbox.waiting(Waits.Filter.ALL, first.next(), 2);

        assertThat(first.instances())
                .extracting(WaitingInstance::instance, WaitingInstance::correlationKey)
                .containsExactly(tuple(oldestFirst.get(0), null), tuple(oldestFirst.get(1), "A-1"));
        assertThat(second.instances()).extracting(WaitingInstance::instance).containsExactly(oldestFirst.get(2));
    }

    @Test
    void aDraftIsRefusedBecauseOfTheLookup() {
        channel(BOTH, ONE_HOUR);
        String instance = start();
        String wait = waits().get(0).subscription();

        assertThatThrownBy(() -> inbox.draft(instance, wait, null, Map.of()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("look-up of channel " + name, "Have the publisher send it");
    }

    @Test
    void aChannelWithoutTheOptionIsReportedAsNotCounted() {
        channel(name, "", "{}");

        startAt(hoursAgo(200));

        assertThat(waits()).isEmpty();
        assertThat(inbox.waiting(10).notCounted()).containsExactly(name);
        assertThat(inbox.overdue(10).notCounted()).containsExactly(name);
        eventually(
                "the status names it",
                () -> lab.node.pubsub.instanceStatus().notCounted().equals(List.of(name)));
        // A check that overlaps the deployment may name the channel before it has a count for it.
        eventually("its count is zero", () -> overdueOn(lab.node) == 0);
    }

    @Test
    void groupsCountTheMessagesThatWaitedPastAlarmAfter() {
        channel(BOTH, "{'events': {'signed': {'buffer': {'alarmAfter': 'PT0.001S'}}}}");
        lab.node.deployEvents(Map.of("shipped.event", Models.event("shipped")));

        publishSigned("early");
        lab.publish(name, "{\"type\": \"shipped\", \"auftragId\": \"other\"}");

        eventually("one of two has raised its alert", () -> inbox.groups().groups().stream()
                .filter(group -> group.channelKey().equals(name) && group.messages() == 2)
                .map(InboxGroups.Group::alarmed)
                .anyMatch(alarmed -> alarmed == 1));
    }

    private static String receive(String id) {
        return "<receiveTask id=\"%s\"/>".formatted(id);
    }

    private void deploy(String... elements) {
        lab.node.deployProcess(Models.chain(name, elements));
    }

    private void channel(String awaitedAt, String policy) {
        channel(name, ", 'awaitedAt': " + awaitedAt, policy);
    }

    private void channel(String key, String options, String policy) {
        lab.server.createTopic(key);
        lab.server.createSubscription(key, key);
        String file = Models.channel(
                key, key, policy, "{'jsonField': 'type'}", ", 'receiverDelegateExpression': '${lookup}'" + options);
        lab.node.deployEvents(Map.of(key + ".channel", file.replace('\'', '"')));
        awaitChannel(key);
    }

    private void awaitChannel(String key) {
        channels.add(new ChannelId(key, ""));
        eventually(
                "the node knows only this test's channels", () -> channels.equals(Set.copyOf(inbox.inboundChannels())));
    }

    private String publishSigned(String order) {
        return lab.publish(name, "{\"type\": \"signed\", \"auftragId\": \"%s\"}".formatted(order));
    }

    private String start() {
        return runtime.startProcessInstanceByKey(name, name).getId();
    }

    private String startAt(Instant time) {
        List<String> started = new ArrayList<>();
        at(time, () -> started.add(start()));
        return started.get(0);
    }

    private void at(Instant time, Runnable action) {
        Clock clock = lab.node.engine.getProcessEngineConfiguration().getClock();
        clock.setCurrentTime(Date.from(time));
        try {
            action.run();
        } finally {
            clock.reset();
        }
    }

    private static Instant hoursAgo(int hours) {
        return Instant.now().minus(Duration.ofHours(hours)).truncatedTo(ChronoUnit.SECONDS);
    }

    private void trigger(String instance, String activity) {
        runtime.trigger(runtime.createExecutionQuery()
                .processInstanceId(instance)
                .activityId(activity)
                .singleResult()
                .getId());
    }

    private void migrateToSignature(String instance) {
        deploy(receive("signature"), receive("ship"));
        lab.node
                .engine
                .getProcessMigrationService()
                .createProcessInstanceMigrationBuilder()
                .migrateToProcessDefinition(name, 2)
                .addActivityMigrationMapping(ActivityMigrationMapping.createMappingFor("sign", "signature"))
                .migrate(instance);
    }

    private List<WaitingInstance> waits() {
        return inbox.waiting(10).instances();
    }

    private long overdueOn(Node node) {
        return node.pubsub.instanceStatus().overdue().getOrDefault(name, -1L);
    }
}

package io.github.flowablepubsub.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.lab.ChannelCleanup;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.flowable.engine.ManagementService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that what an operator types into an entry is booked once, and with the value that was meant. */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EntrySafetyTest {

    private static final String KEY = "4711";
    private static final String BY_REFERENCE = "{'deduplication': {'key': 'payload:reference'}}";
    private static final String BROADCAST = "{'cardinality': 'all'}";

    private final List<String> booked = new CopyOnWriteArrayList<>();
    private final JavaDelegate book = execution -> booked.add(execution.getCurrentActivityId());
    private final Lab lab = Lab.start(
            TestDatabase.H2.create(),
            Map.of("book", book),
            settings -> settings,
            engine -> engine.setAsyncExecutorActivate(false));
    private final PubSubInboxService service = lab.node.pubsub.inbox();
    private final RuntimeService runtime = lab.node.engine.getRuntimeService();
    private int tests;
    private String name;

    @RegisterExtension
    final ChannelCleanup cleanup = new ChannelCleanup(() -> lab);

    @BeforeEach
    void begin() {
        name = "paid" + tests++;
        booked.clear();
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"RW1 ", " RW1\t", "RW1\u00a0", "\u200bRW1"})
    void aPastedReferenceIsTrimmed_soTheRealPaymentIsNotBookedToo(String pasted) {
        String order = start(BY_REFERENCE, loop("wait"), KEY);

        deliver(draft(order, "wait", Map.of("reference", pasted, "amount", " 30 ")));
        lab.publish(name, "{\"auftragId\":\"4711\",\"reference\":\"RW1\",\"amount\":30}");
        lab.inbox.messageInState(lab.publish(name, payment("RW2")), "DONE");

        assertThat(booked).hasSize(2);
    }

    @Test
    void aKeyThatEndsWithASpaceStillReachesItsWait() {
        String order = start("{}", loop("wait"), "4711 ");

        deliver(draft(order, "wait", Map.of("auftragId", "4711 ")));

        assertThat(booked).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{'auftragId':'4711','reference':'RW1','amount':30}|0",
                "{'amount': 30.0, 'reference': 'RW\\u0031', 'auftragId': '4711'}|0",
                "{'auftragId':'4711','reference':'RW1','amount':31}|1",
                "{'auftragId':'4711','reference':'RW1','amount':30,'fee':2}|1"
            })
    void aRealMessageIsAConflictOnlyIfItsValuesDifferFromTheEntry(String real, int conflicts) {
        String order = start(BY_REFERENCE, loop("wait"), KEY);
        deliver(draft(order, "wait", Map.of("reference", "RW1", "amount", "30")));

        lab.publish(name, real.replace('\'', '"'));
        lab.inbox.messageInState(lab.publish(name, payment("RW2")), "DONE");

        assertThat(lab.inbox.rows("CHANNEL_KEY_ = '" + name + "' and REASON_ = 'DUPLICATE_CONFLICT'"))
                .hasSize(conflicts);
        assertThat(booked).hasSize(2);
    }

    @Test
    void thePreviewNamesAUsedDeduplicationKey_andAnEntryWithTheSameValuesIsRefused() {
        String order = start(BY_REFERENCE, loop("wait"), KEY);
        lab.inbox.messageInState(lab.publish(name, payment("RW1")), "DONE");
        MessageDraft repeat = draft(order, "wait", Map.of("reference", "RW1", "amount", "30"));
        MessageDraft next = draft(order, "wait", Map.of("reference", "RW2", "amount", "30"));

        assertThat(preview(repeat).warning()).containsPattern("Row \\d+ already has this deduplication key");
        assertThat(enter(repeat)).asString().contains("Refused", "duplicate");
        assertThat(preview(next).warning()).isNull();
        deliver(next);
        assertThat(booked).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.000", "1,000", "1e3", "1 000"})
    void aWholeNumberMustBeTypedAsDigits(String amount) {
        String order = start("{}", loop("wait"), KEY);

        assertThatThrownBy(() -> draft(order, "wait", Map.of("amount", amount)))
                .hasMessageContainingAll("amount", "whole number");
        assertThat(draft(order, "wait", Map.of("amount", "-1000")).body()).contains("-1000");
    }

    @ParameterizedTest
    @ValueSource(strings = {"loop", "sequential"})
    void aBroadcastIsRefusedIfItWouldReachAWaitThatMayHaveHadIt(String shape) {
        String listener = shape.equals("loop")
                ? loop("early")
                : """
                <receiveTask id="early">%s
                  <multiInstanceLoopCharacteristics isSequential="true">
                    <loopCardinality>3</loopCardinality>
                  </multiInstanceLoopCharacteristics>
                </receiveTask>"""
                                .formatted(Models.eventOf(name))
                        + Models.flow("start", "early");
        String order = start(BROADCAST, listener + afterTask(), KEY);
        lab.inbox.messageInState(lab.publish(name, payment("RW1")), "DONE");
        completeTask(order);
        List<String> before = List.copyOf(booked);
        MessageDraft draft = draft(order, "late", Map.of());

        assertThat(preview(draft).problem()).contains("may have had this broadcast", "early");
        assertThat(enter(draft)).asString().contains("Refused", "may have had this broadcast");

        // The refusal's advice.
        runtime.createChangeActivityStateBuilder()
                .processInstanceId(order)
                .moveActivityIdTo("late", "bookLate")
                .changeState();
        assertThat(booked).hasSize(before.size() + 1).containsOnlyOnce("bookLate");
    }

    @Test
    void aBroadcastReachesAllWaitsIfNoneHasHadOne() {
        String order = start(BROADCAST, loop("early") + afterTask(), KEY);
        completeTask(order);

        deliver(draft(order, "late", Map.of()));

        assertThat(booked).containsExactlyInAnyOrder("book", "bookLate");
    }

    @ParameterizedTest
    @ValueSource(strings = {"pending", "failed"})
    void thePreviewNamesAJobThatACancellationWouldDelete(String state) {
        String order = start(
                "{}",
                """
                <serviceTask id="invoice" flowable:async="true" flowable:delegateExpression="${book}"/>
                <intermediateCatchEvent id="wait">%s</intermediateCatchEvent>
                <endEvent id="cancelled"><terminateEventDefinition/></endEvent>"""
                                .formatted(Models.eventOf(name))
                        + Models.flow("start", "invoice")
                        + Models.flow("start", "wait")
                        + Models.flow("wait", "cancelled"),
                KEY);
        ManagementService jobs = lab.node.engine.getManagementService();
        String job =
                jobs.createJobQuery().processInstanceId(order).singleResult().getId();
        if (state.equals("failed")) {
            jobs.moveJobToDeadLetterJob(job);
        }
        MessageDraft draft = draft(order, "wait", Map.of());

        assertThat(preview(draft).warning()).contains(state + " job at invoice");

        jobs.executeJob(
                state.equals("failed")
                        ? jobs.moveDeadLetterJobToExecutableJob(job, 1).getId()
                        : job);
        assertThat(preview(draft).warning()).isNull();
        deliver(draft);
        assertThat(booked).containsExactly("invoice");
    }

    private String loop(String wait) {
        return Models.catchEvent(wait, name)
                + Models.service("book", "book")
                + Models.flow("start", wait)
                + Models.flow(wait, "book")
                + Models.flow("book", wait);
    }

    /** A branch that begins to listen only after a user task. */
    private String afterTask() {
        return Models.userTask("pack")
                + Models.catchEvent("late", name)
                + Models.service("bookLate", "book")
                + Models.flow("start", "pack")
                + Models.flow("pack", "late")
                + Models.flow("late", "bookLate");
    }

    private void completeTask(String order) {
        var tasks = lab.node.engine.getTaskService();
        tasks.complete(
                tasks.createTaskQuery().processInstanceId(order).singleResult().getId());
    }

    private String start(String policy, String model, String key) {
        String event =
                """
                {"key": "%s", "payload": [{"name": "auftragId", "type": "string", "correlationParameter": true},
                  {"name": "reference", "type": "string"}, {"name": "amount", "type": "integer"}]}""";
        lab.node.deployEvents(Map.of(name + ".event", event.formatted(name)));
        lab.channel(name, policy.replace('\'', '"'), "{\"fixedValue\": \"" + name + "\"}");
        lab.node.deployProcess(Models.definitions(name, "<startEvent id=\"start\"/>" + model));
        Lab.eventually("deployed", () -> service.inboundChannels().contains(new ChannelId(name, "")));
        return lab.startOrder(name, key);
    }

    private static String payment(String reference) {
        return "{\"auftragId\": \"4711\", \"reference\": \"" + reference + "\", \"amount\": 30}";
    }

    private MessageDraft draft(String order, String activity, Map<String, String> values) {
        String wait = runtime.createEventSubscriptionQuery()
                .processInstanceId(order)
                .activityId(activity)
                .singleResult()
                .getId();
        return service.draft(order, wait, null, values).orElseThrow();
    }

    private EditPreview preview(MessageDraft draft) {
        return service.preview(draft.channel(), draft.id(), draft.body().getBytes(UTF_8), draft.attributes());
    }

    private RepairResult enter(MessageDraft draft) {
        return service.enter(
                draft.channel(), draft.id(), draft.body().getBytes(UTF_8), draft.attributes(), "erika", "by phone");
    }

    private void deliver(MessageDraft draft) {
        assertThat(enter(draft)).isInstanceOf(RepairResult.Done.class);
        lab.inbox.messageInState(InboxMessage.ENTERED + draft.id(), "DONE");
    }
}

package io.github.flowablepubsub.operations.instances;

import static java.util.Comparator.comparing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.operations.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.junit.jupiter.api.Test;

/** Tests the lists of waiting instances, suggestions for mistyped keys, and case-insensitive search. */
interface OperatorListsContract {

    Lab lab();

    private PubSubInboxService service() {
        return lab().node.pubsub.inbox();
    }

    private void deployEvent(String key, String policy) {
        lab().node.deployEvents(Map.of(key + ".event", Models.event(key)));
        deployChannel(key, policy, "{\"fixedValue\": \"" + key + "\"}");
    }

    private void deployChannel(String key, String policy, String detection) {
        lab().channel(key, policy.replace('\'', '"'), detection);
        Lab.eventually("deployed", () -> service().inboundChannels().contains(new ChannelId(key, "")));
    }

    /** Starts an instance without a business key, as a start event does. */
    private String start(String process, Map<String, Object> variables) {
        return lab().node
                .engine
                .getRuntimeService()
                .startProcessInstanceByKey(process, variables)
                .getId();
    }

    private String start(String process, String order) {
        return start(process, Map.of("auftragId", order));
    }

    private void makeOld(String instance) {
        lab().inbox
                .sql("update ACT_RU_EVENT_SUBSCR set CREATED_ = '2020-01-01 00:00:00' where PROC_INST_ID_ = '"
                        + instance + "'");
    }

    private long waitingMessage(String channel, String body) {
        return lab().inbox
                .messageInState(lab().publish(channel, body), "WAITING")
                .id();
    }

    private long overdueOf(String channel) {
        return lab().node.pubsub.instanceStatus().overdue().getOrDefault(channel, 0L);
    }

    private static String fork(String key, String event) {
        return Models.definitions(
                key,
                "<startEvent id='s'/><parallelGateway id='g'/>" + Models.catchEvent("left", event)
                        + Models.catchEvent("right", event).replace("id=\"right\"", "id='right' name='Right side'")
                        + Models.flow("s", "g") + Models.flow("g", "left") + Models.flow("g", "right"));
    }

    @Test
    default void aWaitingInstanceIsListedWithAChannelOnlyOnceThatChannelIsKnownToCarryTheAwaitedEvent() {
        lab().node.deployEvents(Map.of("paid.event", Models.event("paid"), "placed.event", Models.event("placed")));
        for (String channel : List.of("any-orders", "any-payments")) {
            deployChannel(channel, "{'expectWithin': 'PT1H'}", "{\"jsonField\": \"type\"}");
        }
        lab().node.deployProcess(Models.chain("pay", Models.catchEvent("wait", "paid")));
        waitingMessage("any-orders", "{\"type\": \"placed\", \"auftragId\": \"pay-0\"}");
        try (LogLines log = new LogLines()) {
            String first = start("pay", "pay-1");
            makeOld(first);
            assertThat(service().search(first).waiting())
                    .extracting(WaitingInstance::channel)
                    .containsExactly("");
            Lab.eventually("counted without a channel", () -> overdueOf("") == 1);

            waitingMessage("any-payments", "{\"type\": \"paid\", \"auftragId\": \"pay-0\"}");
            makeOld(start("pay", "pay-2"));
            Lab.eventually("counted for the payments", () -> overdueOf("any-payments") == 2);
            assertThat(overdueOf("any-orders") + overdueOf("")).isZero();
            assertThat(log.all())
                    .anyMatch(line -> line.contains("(key pay-1) has been waiting at wait for paid since"))
                    .anyMatch(line ->
                            line.contains("(key pay-2) has been waiting at wait for paid of channel any-payments"));
        }
    }

    @Test
    default void anInstanceWithTwoTokensIsOneOverdueInstance() {
        deployEvent("twice", "{'expectWithin': 'PT1H'}");
        lab().node.deployProcess(fork("twice", "twice"));
        makeOld(start("twice", "twice-1"));
        Lab.eventually("overdue", () -> overdueOf("twice") > 0);
        assertThat(overdueOf("twice")).isEqualTo(1);
        Waits waits = service().waiting(ofProcess("twice"), null, 10);
        assertThat(List.of(waits.total(), waits.instanceCount(), waits.overdueCount()))
                .containsExactly(2L, 1L, 1L);
    }

    private static Waits.Filter ofProcess(String process) {
        return new Waits.Filter(process, null, null, null, false);
    }

    @Test
    default void theListOfWaitingInstancesCanBePagedFilteredAndGroupedByActivity() {
        deployEvent("paged", "{'expectWithin': 'PT1H'}");
        lab().node.deployProcess(fork("paged", "paged"));
        makeOld(start("paged", "paged-1"));
        makeOld(start("paged", "paged-2"));
        lab().node.deployProcess(fork("paged", "paged").replace("Right side", "Renamed"));
        start("paged", "paged-3");

        // Another process with the same activities and event must not be counted.
        lab().node.deployProcess(fork("paged-too", "paged"));
        start("paged-too", "paged-4");

        List<WaitingInstance> all = new ArrayList<>();
        String after = null;
        do {
            Waits page = service().waiting(ofProcess("paged"), after, 1);
            assertThat(page.instanceCount()).isEqualTo(3);
            all.addAll(page.instances());
            after = page.next();
        } while (after != null && all.size() < 10);
        assertThat(all).hasSize(6).doesNotHaveDuplicates().isSortedAccordingTo(comparing(WaitingInstance::since));

        for (Waits.Filter old : List.of(
                new Waits.Filter(null, "right", "paged", Duration.ofDays(1), false),
                new Waits.Filter("paged", "right", null, null, true))) {
            assertThat(service().waiting(old, null, 10).instances())
                    .extracting(WaitingInstance::correlationKey, WaitingInstance::activityName)
                    .containsExactlyInAnyOrder(tuple("paged-1", "Right side"), tuple("paged-2", "Right side"));
        }
        assertThat(service().waiting(ofProcess("paged-too"), null, 1).groups())
                .filteredOn(group -> group.process().equals("paged"))
                .containsExactlyInAnyOrder(
                        new Waits.Group(
                                "paged",
                                null,
                                "left",
                                null,
                                "paged",
                                3,
                                2,
                                all.get(0).expectedBy(),
                                2),
                        new Waits.Group(
                                "paged",
                                null,
                                "right",
                                "Renamed",
                                "paged",
                                3,
                                2,
                                all.get(0).expectedBy(),
                                2));
        assertThat(service().waiting(Waits.Filter.ALL, null, 1).groups())
                .filteredOn(group -> group.process().equals("paged-too"))
                .extracting(Waits.Group::overdueSince)
                .containsOnlyNulls();
        assertThat(service().waiting(ofProcess("' or 😀"), null, 1).instances()).isEmpty();
        assertThatThrownBy(() -> service().waiting(Waits.Filter.ALL, "7", 1))
                .hasMessageContaining("the next of the previous page");
    }

    @Test
    default void aWaitingInstanceIsListedWithItsCorrelationKeyOnlyIfTheKeyCanBeReconstructed() {
        deployEvent("keyed", "{}");
        Map<String, String> keys =
                Map.of("${number}", "17", "SO-${number}", "SO-17", "${order.id}", "J-1", "${number + 1}", "unknown");
        keys.forEach((expression, key) -> {
            lab().node
                    .deployProcess(Models.chain(
                            "keyed", Models.catchEvent("wait", "keyed").replace("${auftragId}", expression)));
            String instance = start("keyed", Map.of("number", 17, "order", json("{\"id\": \"J-1\"}")));
            assertThat(keyOf(instance)).as(expression).isEqualTo(key);
        });

        lab().node
                .deployProcess(Models.chain(
                        "keyed",
                        Models.catchEvent("wait", "keyed")
                                .replace(
                                        "</ext",
                                        "<flowable:eventCorrelationParameter name='line' value='${n}'/></ext")));
        String instance = start("keyed", Map.of("auftragId", "K-1", "n", 2));
        assertThat(keyOf(instance)).isEqualTo("auftragId=K-1,line=2");
        lab().node.engine.getRuntimeService().setVariable(instance, "auftragId", "K-2");
        assertThat(keyOf(instance)).as("the subscription still has the old key").isEqualTo("unknown");
    }

    @Test
    default void anInstanceThatWaitsWithANullCorrelationKeyIsFlaggedInTheListOfWaits() {
        deployEvent("nulled", "{}");
        lab().node.deployProcess(Models.chain("nulled", Models.catchEvent("wait", "nulled")));
        String without = start("nulled", Collections.singletonMap("auftragId", null));
        String with = start("nulled", "nulled-1");

        assertThat(service().waiting(ofProcess("nulled"), null, 10).instances())
                .extracting(WaitingInstance::instance, WaitingInstance::nullKey)
                .containsExactlyInAnyOrder(tuple(without, true), tuple(with, false));

        long row = waitingMessage("nulled", Models.completion("nulled-2", 1));
        assertThat(service().similar(row)).isEmpty();
        lab().node.engine.getRuntimeService().setVariable(without, "auftragId", "nulled-2");
        assertThat(service().similar(row))
                .extracting(WaitingInstance::instance, WaitingInstance::nullKey)
                .containsExactly(tuple(without, true));
    }

    @Test
    default void anInstanceThatWaitsWithANullKeyIsOverdueAtOnce_whateverExpectWithinSays() {
        Map<String, String> policies =
                Map.of("unlimited", "{}", "zero", "{\"expectWithin\": \"PT0S\"}", "day", "{\"expectWithin\": \"P1D\"}");
        policies.forEach((limit, policy) -> {
            String name = "nullKey-" + limit;
            deployEvent(name, policy);
            lab().node.deployProcess(Models.chain(name, Models.catchEvent("wait", name)));
            String healthy = start(name, name + "-1");
            String keyless = start(name, Collections.singletonMap("auftragId", null));

            Waits all = service().waiting(ofProcess(name), null, 10);
            assertThat(all.instances())
                    .extracting(WaitingInstance::instance, WaitingInstance::overdue)
                    .containsExactlyInAnyOrder(tuple(keyless, true), tuple(healthy, false));
            assertThat(all.overdueCount()).isOne();
            Waits overdue = service().waiting(new Waits.Filter(name, null, null, null, true), null, 10);
            assertThat(overdue.byChannel().values()).containsExactly(1L);
            assertThat(overdue.instances()).singleElement().satisfies(wait -> {
                assertThat(wait.instance()).isEqualTo(keyless);
                assertThat(wait.expectedBy()).isEqualTo(wait.since());
            });
            assertThat(service()
                            .waiting(new Waits.Filter(name, null, null, Duration.ofHours(1), true), null, 10)
                            .instances())
                    .isEmpty();
            lab().node.engine.getRuntimeService().deleteProcessInstance(keyless, "test");
            lab().node.engine.getRuntimeService().deleteProcessInstance(healthy, "test");
        });
    }

    /**
     * Parses JSON with the engine's ObjectMapper. Uses reflection because Flowable 7 and 8 use different major versions
     * of Jackson.
     */
    private Object json(String text) {
        var engine = (ProcessEngineConfigurationImpl) lab().node.engine.getProcessEngineConfiguration();
        try {
            Object mapper = engine.getClass().getMethod("getObjectMapper").invoke(engine);
            return mapper.getClass().getMethod("readTree", String.class).invoke(mapper, text);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private String keyOf(String instance) {
        return Objects.requireNonNullElse(
                service().search(instance).waiting().get(0).correlationKey(), "unknown");
    }

    @Test
    default void aSimilarCorrelationKeyIsSuggestedForAnUnmatchedMessageOnlyIfNoInstanceHasItsExactKey() {
        deployEvent("near", "{}");
        deployEvent("near-other", "{}");
        lab().node.deployProcess(Models.chain("near", Models.catchEvent("wait", "near")));
        lab().node.deployProcess(Models.chain("near-other", Models.catchEvent("wait", "near-other")));
        List.of("SO-1005", "SO-1015", "SO-2468", "SO-7777", "Same-3", "SAME-3", "ab-42")
                .forEach(key -> start("near", key));
        start("near-other", "SO-3579");
        // Remove the variable, so that the instance can be found only by the hashed correlation key of its event
        // subscription. The same is true of an old instance among thousands.
        lab().node.engine.getRuntimeService().removeVariable(start("near", "XY-9182"), "auftragId");
        Map.of(
                        "SO-10O5",
                        "SO-1005",
                        "so-7777",
                        "SO-7777",
                        "S07777",
                        "SO-7777",
                        "OS-2468",
                        "SO-2468",
                        "XY-9l82",
                        "XY-9182",
                        " XY-9182  ",
                        "XY-9182")
                .forEach((typed, meant) ->
                        assertThat(suggestedFor(typed)).as(typed).containsExactly(meant));
        for (String typed :
                List.of("SO-1025", "SO-2648", "XY-918", "SO-10-05", "PO-1005", "same-3", "so-3579", "unrelated")) {
            assertThat(suggestedFor(typed)).as(typed).isEmpty();
        }
        lab().node.deployProcess(Models.chain("near-early", Models.userTask("approve")));
        start("near-early", "AB-42");
        assertThat(suggestedFor("AB-42")).as("its own order runs").isEmpty();
        lab().node.engine.getRuntimeService().deleteProcessInstance(start("near-early", "Ab-42"), "cancelled");
        assertThat(suggestedFor("Ab-42")).as("its own order has ended").isEmpty();
        assertThat(service().similar(-1)).isEmpty();

        assertThat(service().similarMessages("SO-7777"))
                .extracting(InboxMessage::correlationKey)
                .containsExactlyInAnyOrder("so-7777", "S07777");
        assertThat(service().similarMessages("XY-9182")).hasSize(2);
        assertThat(service().similarMessages("SO-1015")).as("other numbers").isEmpty();
        assertThat(service().similarMessages("ab-42"))
                .as("they have their own orders")
                .isEmpty();
    }

    private List<String> suggestedFor(String key) {
        return service().similar(waitingMessage("near", Models.completion(key, 1))).stream()
                .map(WaitingInstance::correlationKey)
                .toList();
    }

    @Test
    default void searchingByCorrelationKeyOrBusinessKeyIsCaseInsensitive() {
        deployEvent("spell", "{}");
        lab().node.deployProcess(Models.chain("spell", Models.catchEvent("wait", "spell")));
        lab().node
                .deployProcess(Models.chain(
                        "renamed", Models.catchEvent("wait", "spell").replace("${auftragId}", "${number}")));
        Map<String, String> instances = Map.of(
                "sPeLl-vArIaBle-1", start("spell", "sPeLl-vArIaBle-1"),
                "SPELL-Hash-2", start("renamed", Map.of("number", "SPELL-Hash-2")),
                "Spell büSiNess KEY",
                        lab().node
                                .engine
                                .getRuntimeService()
                                .startProcessInstanceByKey("spell", "Spell büSiNess KEY", Map.of("auftragId", "x"))
                                .getId());
        instances.forEach((key, instance) -> {
            for (String typed : List.of(key.toLowerCase(Locale.ROOT), key.toUpperCase(Locale.ROOT))) {
                assertThat(service().search(typed).instances())
                        .as(typed)
                        .extracting(Timeline.Instance::id)
                        .containsExactly(instance);
            }
        });

        for (String key : List.of("pi_3MtwBwLkdIwHu7ix", "pi_3MTX", "PI_3mtwa", "pi_4", "Same-1", "SAME-1")) {
            waitingMessage("spell", Models.completion(key, 1));
        }
        assertThat(receivedKeys("PI_3MTWBWLKDIWHU7IX")).containsExactly("pi_3MtwBwLkdIwHu7ix");
        assertThat(receivedKeys("pi_3mtwb")).containsExactly("pi_3MtwBwLkdIwHu7ix");
        assertThat(service().search("pi_3mt").suggestions())
                .containsExactlyInAnyOrder("pi_3MtwBwLkdIwHu7ix", "pi_3MTX", "PI_3mtwa");
        assertThat(receivedKeys("Same-1")).as("the exact spelling wins").containsExactly("Same-1");
        assertThat(receivedKeys("same-1")).as("two orders are not merged").isEmpty();
        assertThat(service().search("same-1").suggestions()).containsExactlyInAnyOrder("Same-1", "SAME-1");
    }

    private List<String> receivedKeys(String text) {
        return service().search(text).entries().stream()
                .filter(Timeline.Received.class::isInstance)
                .map(entry -> ((Timeline.Received) entry).correlationKey())
                .toList();
    }
}

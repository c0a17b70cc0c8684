package io.github.flowablepubsub.operations.timeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.Timeline;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which inbox messages a timeline lists for a wait. The lab needs the channel {@code completions}. */
interface WaitMessagesContract {
    Lab lab();

    @ParameterizedTest
    @CsvSource({
        "again, ${auftragId}, again",
        "part, ${auftragId}-1, part-1",
        "padded, ${auftragId}${' '}, 'padded '",
        "computed, ${auftragId.toUpperCase()}, COMPUTED"
    })
    default void aRestartedOrdersWaitNamesTheMessageThatTheDeletedInstanceReceived(
            String order, String expression, String key) {
        lab().node
                .deployProcess(
                        Models.process(order, Models.catchEvent("wait").replace("${auftragId}", expression), ""));
        var runtime = lab().node.engine.getRuntimeService();
        String first = runtime.startProcessInstanceByKey(order, order, Map.of("auftragId", order))
                .getId();
        assertThat(rows(first)).isEmpty();
        long row = lab().complete("completions", key, "DONE").id();
        runtime.deleteProcessInstance(first, "restarted");

        String second = runtime.startProcessInstanceByKey(order, order, Map.of("auftragId", order))
                .getId();

        var inbox = lab().node.pubsub.inbox();
        assertThat(waitOf(second).inboxMessages())
                .containsExactly(new WaitingInstance.Message(
                        row,
                        MessageState.DONE,
                        inbox.get(row).orElseThrow().receivedAt().toInstant()));
        assertThat(inbox.waiting(100).instances()).isNotEmpty().allMatch(wait -> wait.inboxMessages()
                .isEmpty());
    }

    @Test
    default void aPlainMessageIsFoundByItsEventKeyOnAnyChannel() {
        lab().deployMessageReceiver("byName").messageChannel("byName", "byName", "{}");
        String key = "long".repeat(100);
        lab().startOrder("byName", key);
        long delivered = lab().complete("byName", key, "DONE").id();
        String stored = lab().node.pubsub.inbox().get(delivered).orElseThrow().correlationKey();
        long discarded = store(stored, "orderCompleted", "", "DISCARDED");
        store(stored, "other", "", "DISCARDED");

        assertThat(rows(lab().startOrder("byName", key))).containsExactly(discarded, delivered);
    }

    @Test
    default void theNewestMessageOfEachStateIsFoundBeyondTheTimelinesLimit() {
        lab().node.deployProcess(Models.chain("busy", Models.catchEvent("wait")));
        store("busy", "orderCompleted", "", "DONE");
        long delivered = store("busy", "orderCompleted", "", "DONE");
        long parked = store("busy", "orderCompleted", "", "PARKED");
        store("BUSY", "orderCompleted", "", "DONE");
        IntStream.range(0, TimelineSearch.MAX_ENTRIES).forEach(i -> store("busy", "other", "", "DONE"));
        String instance = lab().startOrder("busy", "busy");

        assertThat(lab().node.pubsub.inbox().search(instance).entries())
                .noneMatch(entry -> entry instanceof Timeline.Received received && received.row() == delivered);
        assertThat(rows(instance)).containsExactly(parked, delivered);
    }

    @Test
    default void eachWaitOfAnInstanceNamesOnlyTheMessagesOfItsOwnKey() {
        String second =
                Models.catchEvent("second").replace("${auftragId}", "${other}") + Models.flow("start", "second");
        lab().node.deployProcess(Models.definitions("twoKeys", Models.chainOf(Models.catchEvent("first")) + second));
        long left = store("left", "orderCompleted", "", "DONE");
        long right = store("right", "orderCompleted", "", "DONE");
        String instance = lab().startProcess("twoKeys", Map.of("auftragId", "left", "other", "right"));

        assertThat(lab().node.pubsub.inbox().search(instance).waiting())
                .extracting(WaitingInstance::correlationKey, WaitMessagesContract::rows)
                .containsExactlyInAnyOrder(tuple("left", List.of(left)), tuple("right", List.of(right)));
    }

    @Test
    default void anotherTenantsMessageDoesNotCount() {
        String model = Models.chain("shared", Models.catchEvent("wait"));
        lab().node.deployProcess(model);
        lab().node
                .engine
                .getRepositoryService()
                .createDeployment()
                .tenantId("north")
                .addString("shared.bpmn20.xml", model)
                .deploy();
        long own = store("shared", "orderCompleted", "north", "DONE");
        long forAll = store("shared", "orderCompleted", "", "DISCARDED");
        store("shared", "orderCompleted", "south", "DONE");
        String north = lab().node
                .engine
                .getRuntimeService()
                .startProcessInstanceByKeyAndTenantId("shared", Map.of("auftragId", "shared"), "north")
                .getId();
        String none = lab().startOrder("shared", "shared");

        assertThat(waitOf(north).tenant()).isEqualTo("north");
        assertThat(rows(north)).containsExactly(forAll, own);
        assertThat(waitOf(none).tenant()).isEmpty();
        assertThat(rows(none)).containsExactly(forAll);
    }

    /** Inserts a message of a channel that is no longer deployed, and returns its row. */
    private long store(String key, String event, String tenant, String state) {
        lab().inbox
                .sql(
                        """
                insert into FLW_PUBSUB_INBOX (CHANNEL_KEY_, MESSAGE_ID_, CORRELATION_KEY_, EVENT_KEY_, TENANT_ID_, STATE_,
                    BODY_HASH_, ORDER_KEY_, ATTRIBUTES_, PUBLISHED_AT_, RECEIVED_AT_)
                values ('removed', '%s', '%s', '%s', '%s', '%s', 'hash', 'lane', '{}', current_timestamp, current_timestamp)
                """
                                .formatted(UUID.randomUUID(), key, event, tenant, state));
        return lab().inbox.count("select max(ID_) from FLW_PUBSUB_INBOX");
    }

    private WaitingInstance waitOf(String instance) {
        return lab().node.pubsub.inbox().search(instance).waiting().stream()
                .filter(wait -> wait.instance().equals(instance))
                .findFirst()
                .orElseThrow();
    }

    private List<Long> rows(String instance) {
        return rows(waitOf(instance));
    }

    private static List<Long> rows(WaitingInstance wait) {
        return wait.inboxMessages().stream().map(WaitingInstance.Message::row).toList();
    }
}

package io.github.flowablepubsub.operations.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.RepairResult;
import io.github.flowablepubsub.operations.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the dates of several deliveries to one activity. The lab needs the channel {@code completions}. */
interface DeliveryTimesContract {
    Lab lab();

    /** A clock that is ahead can lend the second delivery the first one's date, and a lagging clock the reverse. */
    @ParameterizedTest
    @ValueSource(ints = {1, 0, -10})
    default void bufferedInstalmentsHaveTheirOwnDatesWhateverTheAppsClock(int secondsAhead) {
        String key = "instalments" + secondsAhead;
        String loop = "<startEvent id='start'/>" + Models.catchEvent("wait") + Models.userTask("check")
                + Models.flow("start", "wait") + Models.flow("wait", "check") + Models.flow("check", "wait");
        lab().node.deployProcess(Models.definitions(key, loop));
        InboxTable.Row first = lab().complete("completions", key, "WAITING");
        InboxTable.Row second = lab().complete("completions", key, "WAITING");
        lab().inbox.ageRows("CORRELATION_KEY_ = '" + key + "'", Duration.ofMinutes(1));
        var clock = lab().node.engine.getProcessEngineConfiguration().getClock();
        try {
            clock.setCurrentTime(Date.from(Instant.now().plusSeconds(secondsAhead)));
            String instance = lab().startOrder(key, key);
            lab().done(first);
            Instant between =
                    Instant.now().plusSeconds(Math.max(secondsAhead, 0)).plusMillis(1);
            Lab.eventually("both clocks have passed the first delivery", () -> Instant.now()
                    .isAfter(between.plusMillis(1)));

            clock.setCurrentTime(Date.from(Instant.now().plusSeconds(secondsAhead)));
            var tasks = lab().node.engine.getTaskService();
            tasks.complete(tasks.createTaskQuery()
                    .processInstanceId(instance)
                    .singleResult()
                    .getId());
            lab().done(second);

            assertThat(deliveredAt(key, first)).isBefore(between).isBefore(deliveredAt(key, second));
            assertThat(deliveredAt(key, second)).isAfter(between.plusSeconds(Math.min(secondsAhead, 0)));
        } finally {
            clock.reset();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 0, -10})
    default void aMessagePrecedesTheInstanceThatItStartedWhateverTheAppsClock(int secondsAhead) {
        String key = "placed" + secondsAhead;
        lab().node.deployEvents(Map.of(key + ".event", Models.event(key)));
        lab().channel(key, "{}", "{\"fixedValue\": \"" + key + "\"}");
        String start = "<startEvent id='start'><extensionElements><flowable:eventType>" + key
                + "</flowable:eventType></extensionElements></startEvent>";
        lab().node
                .deployProcess(Models.definitions(
                        key,
                        start
                                + StepsContract.BOOK
                                + StepsContract.REST
                                + Models.flow("start", "book")
                                + Models.flow("book", "rest")));
        var clock = lab().node.engine.getProcessEngineConfiguration().getClock();
        try {
            clock.setCurrentTime(Date.from(Instant.now().plusSeconds(secondsAhead)));
            lab().complete(key, key, "DONE");
        } finally {
            clock.reset();
        }

        assertThat(entries(key))
                .map(entry -> entry.getClass().getSimpleName())
                .containsExactly("Received", "Delivered", "Started", "Step", "Reached");
    }

    @Test
    default void aRetriedLastParcelIsDeliveredAfterItsRetryAndBeforeItsStep() {
        String wait = "<receiveTask id=\"wait\">" + Models.eventOf("orderCompleted") + "</receiveTask>";
        lab().node
                .deployProcess(Models.chain(
                        "parcels", StepsContract.repeated(wait, true, 2), StepsContract.BOOK, StepsContract.REST));
        InboxTable.Row first = lab().complete("completions", "parcels", "WAITING");
        InboxTable.Row last =
                lab().inbox.messageInState(lab().publish("completions", Models.completion("parcels", 8)), "WAITING");
        var inbox = lab().node.pubsub.inbox();
        Lab.eventually(
                "parked",
                () -> inbox.park(inbox.get(last.id()).orElseThrow().seen(), "erika", "damaged")
                        instanceof RepairResult.Done);
        lab().startOrder("parcels", "parcels");
        lab().done(first);

        Lab.eventually(
                "retried",
                () -> inbox.retry(inbox.get(last.id()).orElseThrow().seen(), "erika") instanceof RepairResult.Done);
        lab().done(last);

        assertThat(entries("parcels"))
                .map(entry -> entry.getClass().getSimpleName())
                .endsWith("Delivered", "Action", "Delivered", "Step", "Reached");
    }

    private Instant deliveredAt(String key, InboxTable.Row row) {
        return entries(key).stream()
                .filter(entry -> entry instanceof Timeline.Delivered delivered && delivered.row() == row.id())
                .findFirst()
                .orElseThrow()
                .at();
    }

    private List<Timeline.Entry> entries(String key) {
        return lab().node.pubsub.inbox().search(key).entries();
    }
}

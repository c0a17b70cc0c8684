package io.github.flowablepubsub.publisher;

import static io.github.flowablepubsub.lab.Models.catchEvent;
import static io.github.flowablepubsub.lab.Models.chain;
import static io.github.flowablepubsub.lab.Models.service;
import static io.github.flowablepubsub.lab.Models.userTask;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.Sends;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.flowable.common.engine.impl.interceptor.CommandConfig;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.eventregistry.impl.runtime.EventInstanceImpl;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sends without a job: they are published if and only if their transaction commits. */
@Tag("extended")
@Tag("spring-boot")
class SynchronousSendTest {
    private static final AtomicInteger FAILURES = new AtomicInteger();
    private static final JavaDelegate BOOK = execution -> {
        if (FAILURES.getAndDecrement() > 0) {
            throw new IllegalStateException("the ledger is closed");
        }
    };
    private static final AtomicInteger CALLS = new AtomicInteger();
    private static final JavaDelegate FAILS_LATE = execution -> {
        if (CALLS.incrementAndGet() == 25) {
            throw new IllegalStateException("the ledger is closed");
        }
    };
    private static final Lab LAB = Lab.start(TestDatabase.POSTGRES, Map.of("book", BOOK, "failsLate", FAILS_LATE));

    @BeforeEach
    void heal() {
        FAILURES.set(0);
    }

    @AfterAll
    static void close() {
        LAB.close();
    }

    /** Deploys an outbound channel and an event of this name. */
    private static void deployChannel(String name) {
        LAB.server.createTopic(name);
        LAB.node.deployEvents(
                Map.of(name + ".channel", Models.outbound(name, "{}"), name + ".event", Models.event(name)));
    }

    private static String send(String id, String channel) {
        return Models.sendTask(id, channel, channel, "<flowable:sendSynchronously>true</flowable:sendSynchronously>");
    }

    /** Returns the ids of the tasks whose events have reached the topic. */
    static List<String> published(PubSubServer server, String topic) {
        return server.published(topic).stream()
                .map(message -> message.getData().toStringUtf8().replaceAll(".*\"text\":\"(\\w+)\".*", "$1"))
                .toList();
    }

    static List<String> published(String topic) {
        return published(LAB.server, topic);
    }

    private static List<Sends.Send> unsent(String channel) {
        return LAB.node.pubsub.inbox().sends(100).unsent().stream()
                .filter(send -> send.channel().equals(channel))
                .toList();
    }

    /** A delivery leaves its sends to another thread. */
    private static List<String> publishedInTheEnd(String channel) {
        Lab.eventually("no unsent event", () -> unsent(channel).isEmpty());
        return published(channel);
    }

    private static void createTopicAndRetry(String channel) {
        Lab.eventually("the failure", () -> unsent(channel).get(0).error() != null);
        Sends.Send failed = unsent(channel).get(0);
        assertThat(failed.error()).contains("Channel " + channel + " can't publish");
        LAB.server.createTopic(channel);
        LAB.node.pubsub.inbox().retrySend(failed.job(), "operator", null);
    }

    @Test
    void aFailingStepPublishesNothing_andACommitPublishesInSequenceBeforeTheCallReturns() {
        deployChannel("steps");
        LAB.node.deployProcess(
                chain("steps", send("c", "steps"), send("a", "steps"), service("book", "book"), send("b", "steps")));
        FAILURES.set(1);

        assertThatThrownBy(() -> LAB.startOrder("steps", "A-1")).hasMessage("the ledger is closed");
        assertThat(published("steps")).isEmpty();

        LAB.startOrder("steps", "A-1");
        assertThat(published("steps")).containsExactly("c", "a", "b");
    }

    @Test
    void aLostRaceForTheInstancePublishesNothing() {
        deployChannel("raced");
        LAB.node.deployProcess(chain("raced", userTask("check"), send("send", "raced"), userTask("afterwards")));
        String instance = LAB.startOrder("raced", "A-1");
        var tasks = LAB.node.engine.getTaskService();
        String task = tasks.createTaskQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId();
        var management = LAB.node.engine.getManagementService();

        assertThatThrownBy(() -> management.executeCommand(loser -> {
                    tasks.complete(task);
                    return management.executeCommand(new CommandConfig().transactionRequiresNew(), winner -> {
                        tasks.complete(task);
                        return null;
                    });
                }))
                .hasMessageContaining("concurrently");

        assertThat(published("raced")).containsExactly("send");
    }

    @Test
    void aRetriedDeliveryPublishesOnce() {
        deployChannel("retried");
        LAB.channel("retriedIn", "{\"retry\": {\"initialDelay\": \"PT0.04S\"}}");
        LAB.node.deployProcess(chain("retried", catchEvent("wait"), send("send", "retried"), service("book", "book")));
        LAB.startOrder("retried", "R-1");
        FAILURES.set(2);

        LAB.complete("retriedIn", "R-1", "DONE");

        assertThat(publishedInTheEnd("retried")).containsExactly("send");
    }

    @Test
    void aBroadcastThatFailsInALaterBatchPublishesOncePerInstance() {
        deployChannel("all");
        LAB.channel("allIn", "{\"cardinality\": \"all\", \"retry\": {\"initialDelay\": \"PT0.04S\"}}");
        LAB.node.deployProcess(chain("all", catchEvent("wait"), send("send", "all"), service("book", "failsLate")));
        IntStream.range(0, 25).forEach(any -> LAB.startOrder("all", "B-1"));

        LAB.complete("allIn", "B-1", "DONE");

        assertThat(CALLS).hasValue(50);
        assertThat(publishedInTheEnd("all")).hasSize(25);
    }

    @Test
    void aFailedPublishLeavesTheCallersTransactionCommitted_andItsRetryPublishesOnce() {
        deployChannel("gone");
        LAB.server.deleteTopic("gone");
        LAB.node.deployProcess(chain("gone", send("send", "gone"), userTask("afterwards")));

        LAB.startOrder("gone", "A-1");

        assertThat(LAB.tasksOf("gone")).isOne();
        createTopicAndRetry("gone");
        assertThat(publishedInTheEnd("gone")).containsExactly("send");
    }

    @Test
    void aFailedPublishLeavesADeliveryDone_andItsRetryPublishesOnce() {
        deployChannel("later");
        LAB.server.deleteTopic("later");
        LAB.channel("laterIn", "{\"retry\": {\"giveUpAfter\": \"PT0S\"}}");
        LAB.node.deployProcess(chain("later", catchEvent("wait"), send("send", "later"), userTask("afterwards")));
        LAB.startOrder("later", "L-1");

        LAB.complete("laterIn", "L-1", "DONE");

        assertThat(LAB.tasksOf("later")).isOne();
        createTopicAndRetry("later");
        assertThat(publishedInTheEnd("later")).containsExactly("send");
    }

    @Test
    void sendsWithAndWithoutAJobKeepTheirSequence() {
        deployChannel("mixed");
        LAB.node.deployProcess(chain(
                "mixed",
                send("a", "mixed"),
                Models.sendTask("b", "mixed", "mixed", ""),
                send("c", "mixed"),
                userTask("afterwards")));

        LAB.startOrder("mixed", "A-1");

        Lab.eventually("sent", () -> LAB.tasksOf("mixed") == 1);
        assertThat(publishedInTheEnd("mixed")).containsExactly("a", "b", "c");
        assertThat(LAB.server.published("mixed"))
                .extracting(message -> message.getAttributesOrThrow("flowable-event-id"))
                .doesNotHaveDuplicates();
    }

    @Test
    void aSendOutsideATransactionIsPublishedAtOnce() {
        deployChannel("direct");

        LAB.node.send("direct", new EventInstanceImpl("direct", List.of()));

        assertThat(published("direct")).hasSize(1);
        LAB.server.deleteTopic("direct");
        assertThatThrownBy(() -> LAB.node.send("direct", new EventInstanceImpl("direct", List.of())))
                .hasMessageContaining("Channel direct can't publish");
        assertThat(unsent("direct")).isEmpty();
    }
}

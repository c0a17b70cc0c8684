package io.github.flowablepubsub.channel.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.reflect.TypeToken;
import com.google.protobuf.ByteString;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that an unusual message blocks no other message: it is stored byte for byte, and ten valid messages published
 * after it are delivered.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("nothing-stops-the-rest")
@Tag("extended")
class UnusualInputTest {

    private static final int GOOD_ONES = 10;

    private final Lab lab = Lab.start(TestDatabase.POSTGRES)
            .channel(UnusualInput.FIXED, "{}")
            .channel(UnusualInput.FIELD, "{}", "{\"jsonField\": \"type\"}");
    private final Map<String, Published> published = new HashMap<>();

    /**
     * The id of an unusual message, and the ids of the instances that wait for the valid messages published after it.
     */
    private record Published(String id, List<String> instances) {}

    /** Publishes all inputs at once, so that each shares batches and delivery threads with other messages. */
    @BeforeAll
    void publish() {
        lab.node.deployProcess(Models.PROCESS);
        // These correlation keys resemble the keys in the unusual messages but differ, so these instances must not be
        // triggered.
        for (String similar : List.of("4711", "CASE-A", "lonely\uFFFD", "nul\uFFFDnul", "one")) {
            lab.startOrder("order-fulfilment", similar);
        }
        Stream.concat(UnusualInput.all().stream(), UnusualInput.allowedEitherWay().stream())
                .forEach(this::publishBeforeGoodOnes);
    }

    private void publishBeforeGoodOnes(UnusualInput input) {
        List<String> orders = IntStream.range(0, GOOD_ONES)
                .mapToObj(i -> "good-" + published.size() + "-" + i)
                .toList();
        List<String> instances = orders.stream()
                .map(order -> lab.startOrder("order-fulfilment", order))
                .toList();
        String id = lab.publish(input.topic(), input.body(), input.attributes());
        orders.forEach(order ->
                lab.publish(input.topic(), "{\"type\": \"orderCompleted\", \"auftragId\": \"" + order + "\"}"));
        published.put(input.name(), new Published(id, instances));
    }

    @AfterAll
    void stop() {
        assertThat(lab.tasksOf("order-fulfilment"))
                .as("only the good messages moved an instance")
                .isEqualTo((long) published.size() * GOOD_ONES);
        lab.close();
    }

    // Regression test for camunda/connectors#2750, spring-cloud-gcp#887, spring-cloud-gcp#1579
    @ParameterizedTest
    @MethodSource("io.github.flowablepubsub.channel.pipeline.UnusualInput#all")
    void anUnusualMessageIsStoredAndLaterValidMessagesAreDelivered(UnusualInput input) {
        InboxTable.Row row = keptAmongGoodOnes(input);
        assertThat(row.state()).as(row.toString()).isEqualTo(input.state());
        assertThat(row.reason()).as(row.toString()).isEqualTo(input.reason());
    }

    // Regression test for camunda/connectors#2750
    @ParameterizedTest
    @MethodSource("io.github.flowablepubsub.channel.pipeline.UnusualInput#allowedEitherWay")
    void aMessageThatOnlySomeParsersAcceptIsStoredEitherWay(UnusualInput input) {
        InboxTable.Row row = keptAmongGoodOnes(input);
        assertThat(row.reason()).as(row.toString()).isIn("UNREADABLE", "NO_MATCH", "NO_CORRELATION_VALUE");
    }

    private InboxTable.Row keptAmongGoodOnes(UnusualInput input) {
        Published message = Objects.requireNonNull(published.get(input.name()));
        Lab.eventually("ten good messages behind it", () -> message.instances().stream()
                .allMatch(instance -> lab.tasks(instance) == 1));
        Lab.eventually(
                "judged",
                () -> lab.inbox
                                .rows("MESSAGE_ID_ = '" + message.id() + "' and STATE_ in ('WAITING', 'PARKED')")
                                .size()
                        == 1);
        InboxTable.Row row =
                lab.inbox.rows("MESSAGE_ID_ = '" + message.id() + "'").get(0);
        assertThat(stored(row)).as("not a byte is lost").isEqualTo(input.body());
        assertThat(new Gson().fromJson(row.attributes(), new TypeToken<Map<String, String>>() {}))
                .isEqualTo(input.attributes());
        lab.server.awaitEmpty(input.topic() + "-sub", Duration.ofSeconds(60));
        return row;
    }

    private static ByteString stored(InboxTable.Row row) {
        assertThat(row.payload() == null).as("either text or bytes").isNotEqualTo(row.bytes() == null);
        String payload = row.payload();
        ByteString bytes = row.bytes();
        return payload != null ? ByteString.copyFromUtf8(payload) : bytes == null ? ByteString.EMPTY : bytes;
    }
}

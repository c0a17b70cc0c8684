package io.github.flowablepubsub.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import com.shop.Billing;
import io.github.flowablepubsub.channel.ClaimCheck;
import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.StoreHook;
import io.github.flowablepubsub.lab.ChannelCleanup;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.eventregistry.api.InboundEventFilter;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Tests that a developer finds the failing line of the application's code, and that no payload comes with it. */
class StackTraceTest {

    private static final String PARK = "{'retry': {'giveUpAfter': 'PT0S'}}";
    private static final String DIRECT = "{'ack': 'afterCorrelation'}";
    private static final AtomicInteger CHANNELS = new AtomicInteger();

    private static Lab lab;
    private static PubSubInboxService inbox;

    @RegisterExtension
    final ChannelCleanup cleanup = new ChannelCleanup(() -> lab);

    private final LogLines log = new LogLines();
    private final String channel = "traced" + CHANNELS.incrementAndGet();

    @BeforeAll
    static void start() {
        StoreHook hook = (messages, connection) -> {
            if ("hooked".equals(messages.get(0).correlationKey())) {
                Billing.book(Object.class);
            }
        };
        lab = Lab.start(
                TestDatabase.H2.create(),
                Map.of(
                        "billing", (JavaDelegate) execution -> Billing.book(Object.class),
                        "orders", (ReceiverLookup) message -> Optional.of(Billing.book(Delivery.class)),
                        "files", (ClaimCheck) (body, attributes) -> Billing.book(byte[].class),
                        "filter", (InboundEventFilter<Object>) (key, event) -> Billing.book(Boolean.class)),
                settings -> settings.setStoreHooks(List.of(hook)));
        lab.node.deployProcess(Models.chain("billed", Models.catchEvent("wait"), Models.service("bill", "billing")));
        inbox = lab.node.pubsub.inbox();
    }

    @AfterAll
    static void stop() {
        lab.close();
    }

    @AfterEach
    void stopLogging() {
        log.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "'receiverDelegateExpression': '${orders}'",
                "'claimCheckDelegateExpression': '${files}'",
                "'eventFilterDelegateExpression': '${filter}'"
            })
    void errorAndWarningNameTheApplicationsLine(String option) {
        InboxMessage message = parked(option);

        assertThat(message.error()).containsPattern(Billing.FRAME).hasSizeLessThanOrEqualTo(2000);
        assertThat(logged("WARN Message parked")).containsPattern(Billing.FRAME).doesNotContain(Billing.SECRET);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "'receiverDelegateExpression': '${orders}'", "'eventFilterDelegateExpression': '${filter}'"})
    void afterCorrelationLogsTheApplicationsLine(String option) {
        publish(DIRECT, option, channel);

        assertThat(logged("WARN Message nacked")).containsPattern(Billing.FRAME).doesNotContain(Billing.SECRET);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"{} | ERROR The StoreHook failed", DIRECT + " | WARN Message nacked"})
    void aStoreHooksLineIsLogged(String policy, String line) {
        publish(policy, "", "hooked");

        assertThat(logged(line)).containsPattern(Billing.FRAME).doesNotContain(Billing.SECRET);
    }

    @Test
    void onlyTheFirstFailureLogsTheFrames() {
        publish("{'retry': {'initialDelay': 'PT0.05S'}}", "", channel);

        assertThat(logged("attempt 1), next attempt")).containsPattern(Billing.FRAME);
        assertThat(logged("attempt 2), next attempt")).hasLineCount(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "'eventFilterDelegateExpression': '${filter}'"})
    void theWholeExceptionIsLoggedAtDebug(String option) {
        Logger logger = (Logger) LoggerFactory.getLogger("io.github.flowablepubsub");
        Level before = logger.getLevel();
        ListAppender<ILoggingEvent> events = new ListAppender<>();
        events.start();
        logger.addAppender(events);
        logger.setLevel(Level.DEBUG);
        try {
            parked(option);
        } finally {
            logger.setLevel(before);
            logger.detachAppender(events);
        }

        synchronized (events) {
            assertThat(events.list)
                    .filteredOn(event -> ThrowableProxyUtil.asString(event.getThrowableProxy())
                            .contains(Billing.SECRET))
                    .isNotEmpty()
                    .allMatch(event -> event.getLevel().equals(Level.DEBUG));
        }
    }

    @Test
    void aFailureWithFramesIsGroupedByActivityAndRootCause() {
        InboxMessage message = parked("");

        assertThat(message.error()).containsPattern(Billing.FRAME);
        assertThat(inbox.failedMessages().groups())
                .filteredOn(group -> group.ids().contains(message.id()))
                .extracting(group -> group.activity() + " " + group.exception())
                .containsExactly("bill com.fasterxml.jackson.core.JsonParseException");
    }

    @Test
    void theExplanationOmitsTheFrames() {
        InboxMessage message = parked("");

        assertThat(message.error()).containsPattern(Billing.FRAME);
        assertThat(inbox.explain(message.id())).noneMatch(sentence -> sentence.contains("Billing.java"));
    }

    @Test
    void theFilterByErrorTextIgnoresTheFrames() {
        assertThat(parked("").error()).containsPattern(Billing.FRAME);
        InboxFilter own = InboxFilter.UNFINISHED.withChannel(channel);

        assertThat(inbox.find(own.withErrorText("com.shop.Billing"), 0, 1).messages())
                .isEmpty();
        assertThat(inbox.find(own.withErrorText("can't book"), 0, 1).messages()).hasSize(1);
    }

    @Test
    void parkingAndDiscardingByHandKeepTheFrames() {
        publish("{'retry': {'initialDelay': 'PT1H', 'maxDelay': 'PT1H'}}", "", channel);
        logged("next attempt");
        long row = lab.inbox.rows("CHANNEL_KEY_ = '" + channel + "'").get(0).id();

        inbox.park(inbox.get(row).orElseThrow().seen(), "erika", "later");
        inbox.discard(inbox.get(row).orElseThrow().seen(), "erika", "gone");

        assertThat(inbox.get(row).orElseThrow().error())
                .startsWith("Discarded: gone. Before: ")
                .containsPattern(Billing.FRAME)
                .contains("Parked by hand: later")
                .endsWith("at activity bill");
    }

    @Test
    void aLongDiscardReasonDisplacesTheFrames_notTheRootCause() {
        InboxMessage message = parked("");
        String error = new ErrorText(
                        "a.Failure", "d".repeat(800) + "; No account", "\n\tat a.B.c(B.java:1)".repeat(45), 0)
                .stored();
        lab.inbox.sql("update FLW_PUBSUB_INBOX set LAST_ERROR_ = '" + error + "' where ID_ = " + message.id());

        inbox.discard(message.seen(), "erika", "x".repeat(900));

        assertThat(inbox.get(message.id()).orElseThrow().error()).endsWith("; No account");
    }

    @Test
    void theLogNamesTheOptionOfAnUnknownClaimCheck() {
        parked("'claimCheckDelegateExpression': '${file}'");

        assertThat(logged("WARN Message parked"))
                .contains("claimCheckDelegateExpression is ${file}")
                .hasLineCount(1);
    }

    private InboxMessage parked(String option) {
        String id = publish(PARK, option, channel);
        return inbox.get(lab.inbox.messageInState(id, "PARKED").id()).orElseThrow();
    }

    private String publish(String policy, String option, String order) {
        lab.server.createSubscription(channel + "-sub", lab.server.createTopic(channel));
        String file =
                Models.channel(channel, channel + "-sub", policy, Lab.FIXED, option.isEmpty() ? "" : ", " + option);
        lab.node.deployEvents(Map.of(channel + ".channel", file.replace('\'', '"')));
        lab.startOrder("billed", order);
        return lab.publish(channel, Models.completion(order, 1));
    }

    /** Waits for the first log entry about this test's channel that has the text. */
    private String logged(String text) {
        Lab.eventually(text, () -> !entries(text).isEmpty());
        return entries(text).get(0);
    }

    private List<String> entries(String text) {
        return log.all().stream()
                .filter(line -> line.contains(text) && line.contains("channel " + channel))
                .toList();
    }
}

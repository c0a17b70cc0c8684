package io.github.flowablepubsub.delivery.correlation;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.flowable.common.engine.impl.interceptor.AbstractCommandInterceptor;
import org.flowable.common.engine.impl.interceptor.Command;
import org.flowable.common.engine.impl.interceptor.CommandConfig;
import org.flowable.common.engine.impl.interceptor.CommandExecutor;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.impl.cmd.StartProcessInstanceCmd;
import org.flowable.eventregistry.api.EventConsumerInfo;
import org.flowable.eventregistry.api.EventRegistryEvent;
import org.flowable.eventregistry.api.EventRegistryEventConsumer;
import org.flowable.eventregistry.api.EventRegistryProcessingInfo;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests event consumers and hooks that start an instance, and catch the failure of its first step. */
@Tag("extended")
@Tag("one-transaction")
class CaughtFailuresTest {

    private static final String PARK_AT_ONCE = "\"retry\": {\"giveUpAfter\": \"PT0S\"}";

    private final AtomicInteger billings = new AtomicInteger();
    private final List<Command<?>> intercepted = new CopyOnWriteArrayList<>();
    private volatile boolean billingIsDown = true;
    private Lab lab;

    private final class Accounting implements EventRegistryEventConsumer {
        @Override
        public String getConsumerKey() {
            return "accounting";
        }

        @Override
        public EventRegistryProcessingInfo eventReceived(EventRegistryEvent event) {
            startAndCatch();
            EventRegistryProcessingInfo info = new EventRegistryProcessingInfo();
            info.addEventConsumerInfo(new EventConsumerInfo(null, null, null, "accounting"));
            return info;
        }
    }

    private final class Recorder extends AbstractCommandInterceptor {
        @Override
        public <T> T execute(CommandConfig config, Command<T> command, CommandExecutor executor) {
            intercepted.add(command);
            return next.execute(config, command, executor);
        }
    }

    @AfterEach
    void stop() {
        lab.close();
    }

    @Test
    void anEventConsumerThatCatchesFailsTheDelivery() {
        start("{" + PARK_AT_ONCE + "}", settings -> settings);
        registry().getEventRegistry().registerEventRegistryEventConsumer(new Accounting());

        assertRolledBackUntilFixed("The event consumer accounting caught", "DONE");
        assertThat(intercepted).hasAtLeastOneElementOfType(StartProcessInstanceCmd.class);
    }

    @Test
    void aNonMatchingConsumerThatCatchesFailsTheAttempt() {
        start(
                "{" + PARK_AT_ONCE
                        + ", \"buffer\": {\"timeToLive\": \"PT0S\"}, \"parking\": {\"onNoMatch\": \"discard\"}}",
                settings -> settings);
        registry().setNonMatchingEventConsumer((event, info) -> startAndCatch());

        assertRolledBackUntilFixed("The non-matching event consumer caught", "DISCARDED");
    }

    private void assertRolledBackUntilFixed(String error, String finalState) {
        Row parked = lab.complete("orders", "A", "PARKED");

        assertThat(parked.reason()).isEqualTo("PROCESS_FAILED");
        assertThat(Reason.withoutPayload(parked.reason(), parked.error())).contains(error, "IllegalStateException");
        assertThat(instances()).isZero();

        billingIsDown = false;
        var operator = lab.node.pubsub.inbox();
        operator.retry(operator.get(parked.id()).orElseThrow().seen(), "operator");
        lab.inbox.messageInState(parked.messageId(), finalState);
        assertThat(instances()).isEqualTo(1);
        assertThat(lab.tasksOf("invoice")).isEqualTo(1);
    }

    @Test
    void aStoreHookThatCatchesStoresNothingUntilItSucceeds() {
        start("{}", settings -> settings.setStoreHooks(List.of((messages, connection) -> startAndCatch())));

        String id = lab.publish("orders", Models.completion("A", 1));
        eventually(
                "the end of the hook",
                () -> billings.get() > 1 || !lab.inbox.rows().isEmpty());
        assertThat(instances()).isZero();

        billingIsDown = false;
        lab.inbox.messageInState(id, "WAITING");
        assertThat(instances()).isEqualTo(1);
        assertThat(lab.tasksOf("invoice")).isEqualTo(1);
    }

    /** The consumer's first call loads the variable, so the refused call only updates an entity that is in the cache. */
    @Test
    void aRefusedTriggerCommitsNoVariableThatTheConsumerHasRead() {
        start(
                "{" + PARK_AT_ONCE
                        + ", \"buffer\": {\"timeToLive\": \"PT0S\"}, \"parking\": {\"onNoMatch\": \"discard\"}}",
                settings -> settings);
        billingIsDown = false;
        String invoice = lab.startProcess("invoice", Map.of("sum", 1));
        RuntimeService runtime = lab.node.engine.getRuntimeService();
        registry().setNonMatchingEventConsumer((event, info) -> {
            int sum = runtime.getVariable(invoice, "sum", Integer.class);
            LookupFixture.ignoringFailure(() -> runtime.trigger(invoice, Map.of("sum", sum + 1)));
        });

        lab.publish("orders", Models.completion("A", 1));

        eventually(
                "the attempt",
                () -> !lab.inbox.rows("STATE_ in ('PARKED', 'DISCARDED')").isEmpty());
        assertThat(runtime.getVariable(invoice, "sum")).isEqualTo(1);
        assertThat(lab.inbox.rows().get(0).error()).contains("half-done call");
    }

    @Test
    void theApplicationsOwnCommandMayCatchAsBefore() {
        start("{}", settings -> settings);

        lab.node.engine.getManagementService().executeCommand(context -> {
            startAndCatch();
            return null;
        });

        assertThat(instances()).isEqualTo(1);
    }

    private void start(String policy, UnaryOperator<PubSubSettings> settings) {
        JavaDelegate bill = execution -> {
            billings.incrementAndGet();
            if (billingIsDown) {
                throw new IllegalStateException("Billing is down");
            }
        };
        lab = Lab.start(
                TestDatabase.H2.create(),
                Map.of("bill", bill),
                settings,
                engine -> engine.setCustomPostCommandInterceptors(new ArrayList<>(List.of(new Recorder()))));
        lab.node.deployProcess(Models.chain("invoice", Models.service("bill", "bill"), Models.userTask("send")));
        lab.channel("orders", policy);
    }

    private void startAndCatch() {
        try {
            lab.node.engine.getRuntimeService().startProcessInstanceByKey("invoice");
        } catch (RuntimeException e) {
            // Many listeners only log here.
        }
    }

    private long instances() {
        return lab.node.engine.getRuntimeService().createProcessInstanceQuery().count();
    }

    private EventRegistryEngineConfiguration registry() {
        return (EventRegistryEngineConfiguration) lab.node
                .engine
                .getProcessEngineConfiguration()
                .getEngineConfigurations()
                .get(EngineConfigurationConstants.KEY_EVENT_REGISTRY_CONFIG);
    }
}

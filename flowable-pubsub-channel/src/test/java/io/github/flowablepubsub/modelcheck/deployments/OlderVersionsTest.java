package io.github.flowablepubsub.modelcheck.deployments;

import static io.github.flowablepubsub.modelcheck.Snippets.BY_ORDER;
import static io.github.flowablepubsub.modelcheck.Snippets.event;
import static io.github.flowablepubsub.modelcheck.Snippets.fixed;
import static io.github.flowablepubsub.modelcheck.Snippets.order;
import static io.github.flowablepubsub.modelcheck.Snippets.process;
import static io.github.flowablepubsub.modelcheck.Snippets.waitFor;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.modelcheck.IgnoredFindings;
import io.github.flowablepubsub.modelcheck.ModelCheckMode;
import io.github.flowablepubsub.modelcheck.ModelFinding;
import io.github.flowablepubsub.modelcheck.SharedShop;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.flowable.common.engine.impl.cfg.CommandExecutorImpl;
import org.flowable.common.engine.impl.interceptor.AbstractCommandInterceptor;
import org.flowable.common.engine.impl.interceptor.Command;
import org.flowable.common.engine.impl.interceptor.CommandConfig;
import org.flowable.common.engine.impl.interceptor.CommandExecutor;
import org.flowable.common.engine.impl.interceptor.CommandInterceptor;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.runtime.ProcessInstance;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the model check's hint that running instances still read an event field that has since been renamed. */
class OlderVersionsTest extends SharedShop {

    private static final String READS_AMOUNT = "<flowable:eventOutParameter source='amount' target='booked'/>";
    private static final String OLD_ORDER =
            order(Models.flow("start", "wait") + waitFor("wait", "paid", BY_ORDER + READS_AMOUNT));
    private static final String NEW_ORDER = OLD_ORDER.replace("amount", "total");
    private static final String NEW_EVENT = event("paid").replace("amount", "total");

    private final RuntimeService runtime = shop.node.engine.getRuntimeService();

    @BeforeEach
    void deployFirstRelease() {
        shop.deploy(fixed("paid", ""), event("paid"), OLD_ORDER);
    }

    @Test
    void oldInstancesThatReadARenamedEventFieldAreReportedUntilTheyEnd_withoutFailingStartUp() {
        ProcessInstance first = start("order");
        shop.deploy(OLD_ORDER);
        ProcessInstance second = start("order");
        shop.deploy(NEW_EVENT, NEW_ORDER);
        start("order");
        ModelCheck check = strictCheck();

        check.checkAtStart();
        assertThat(check.findings()).singleElement().satisfies(hint -> {
            assertThat(hint.severity()).isEqualTo(ModelFinding.Severity.HINT);
            assertThat(hint.ignoreEntry()).isEqualTo("UNKNOWN_FIELD:order/wait.amount");
            assertThat(hint.problem()).contains("older version of process order", "field amount", "event paid");
        });

        runtime.deleteProcessInstance(first.getId(), null);
        check.update();
        assertThat(check.findings()).hasSize(1);

        runtime.deleteProcessInstance(second.getId(), null);
        check.update();
        assertThat(check.findings()).isEmpty();
    }

    @Test
    void oldInstancesThatReadARenamedEventFieldAreNoLongerReportedOnceTheFieldIsRestored() {
        start("order");
        shop.deploy(NEW_EVENT, NEW_ORDER);
        assertThat(shop.hints()).hasSize(1);

        shop.deploy(NEW_EVENT.replace("]", ", {\"name\": \"amount\", \"type\": \"string\"}]"));

        assertThat(shop.hints()).isEmpty();
    }

    @Test
    void oldInstancesThatReadARenamedEventFieldAreReportedEvenIfTheProcessWasRenamedToo() {
        start("order");
        String renamed = NEW_ORDER
                .replace("\"order\"", "\"fulfilment\"")
                .replace("<process ", "<process id='order'><startEvent id='retired'/></process><process ");

        shop.deploy(NEW_EVENT, renamed);

        assertThat(shop.hints())
                .extracting(ModelFinding::ignoreEntry)
                .containsExactly("UNKNOWN_FIELD:order/wait.amount");
    }

    @Test
    void oldInstancesThatReadARenamedEventFieldAreReportedEvenIfTheProcessMovedToAnotherFile() {
        start("order");

        shop.deploy(NEW_EVENT);
        shop.node.deployProcess(NEW_ORDER); // as p.bpmn20.xml instead of order.bpmn

        assertThat(shop.hints())
                .extracting(ModelFinding::ignoreEntry)
                .containsExactly("UNKNOWN_FIELD:order/wait.amount");
    }

    @Test
    void aRenamedEventFieldIsNotReportedIfOnlyTheStartEventOfAnOlderProcessVersionReadsIt() {
        String start = waitFor("start", "paid", READS_AMOUNT).replace("intermediateCatchEvent", "startEvent");
        shop.deploy(process("order", start + Models.flow("start", "pack") + Models.userTask("pack")));
        start("order");

        shop.deploy(NEW_EVENT, NEW_ORDER);

        assertThat(shop.hints()).isEmpty();
    }

    @Test
    void theModelCheckRunsNoExtraQueriesForUnusedProcessVersionsOrUnrelatedProcesses() {
        String holiday = Models.chain("holiday", Models.userTask("approve"));
        start("order");
        shop.deploy(NEW_EVENT, NEW_ORDER, holiday);
        int before = commandsOf(strictCheck()::checkAtStart);

        for (int release = 0; release < 5; release++) {
            start("holiday");
            shop.deploy(NEW_ORDER, holiday);
        }

        assertThat(commandsOf(strictCheck()::checkAtStart)).isPositive().isEqualTo(before);
    }

    @Test
    void theModelCheckReadsAnOlderProcessVersionOnceWithoutAddingItToFlowablesCache() {
        String older = start("order").getProcessDefinitionId();
        shop.deploy(NEW_EVENT, NEW_ORDER);
        var cache = shop.configuration().getProcessDefinitionCache();
        cache.remove(older);
        ModelCheck check = strictCheck();

        check.checkAtStart();

        assertThat(check.findings()).hasSize(1);
        assertThat(cache.contains(older)).isFalse();
        assertThat(commandsOf(check::update))
                .as("listing the latest and the used versions")
                .isEqualTo(2);
    }

    private ProcessInstance start(String process) {
        return runtime.startProcessInstanceByKey(process, Map.of("orderId", "4711"));
    }

    private static ModelCheck strictCheck() {
        return new ModelCheck(
                shop.configuration(),
                shop.registry(),
                () -> false,
                ModelCheckMode.FAIL,
                IgnoredFindings.NONE,
                InstantSource.system());
    }

    /** Counts the commands that the work sends to the process engine. */
    private static int commandsOf(Runnable work) {
        CommandExecutorImpl executor =
                (CommandExecutorImpl) shop.configuration().getCommandExecutor();
        CommandInterceptor first = executor.getFirst();
        ThreadLocal<AtomicInteger> commands = ThreadLocal.withInitial(AtomicInteger::new);
        executor.setFirst(new AbstractCommandInterceptor() {
            @Override
            public <T> T execute(CommandConfig config, Command<T> command, CommandExecutor caller) {
                commands.get().incrementAndGet();
                return first.execute(config, command, caller);
            }
        });
        try {
            work.run();
            return commands.get().get();
        } finally {
            executor.setFirst(first);
        }
    }
}

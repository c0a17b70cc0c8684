package io.github.flowablepubsub.pipelining;

import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.InterceptedDataSource;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.StatementHook;
import io.github.flowablepubsub.support.CloseListener;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.DelegateExecution;
import org.flowable.engine.delegate.JavaDelegate;

/** One side of the comparison. Its ids and its clock are fixed, so that two sides write the same rows. */
final class ComparedApp implements AutoCloseable {

    private static final String POLICY =
            "{\"retry\": {\"giveUpAfter\": \"PT0S\"}, \"parking\": {\"deadLetterJob\": false}}";

    /** The number of batches that this app has sent. */
    final AtomicInteger batches = new AtomicInteger();

    private final Database database = TestDatabase.POSTGRES.create();
    private final AtomicInteger ids = new AtomicInteger();
    private final AtomicBoolean disturbed = new AtomicBoolean();
    private final List<String> seenByApp = new CopyOnWriteArrayList<>();
    private final Lab lab;
    private volatile GeneratedDelivery current;

    ComparedApp(boolean pipelined) {
        JavaDelegate app = this::disturb;
        JavaDelegate large =
                execution -> List.of("a", "b", "c").forEach(name -> execution.setVariable(name, new byte[400_000]));
        ReceiverLookup lookup = message -> Optional.ofNullable(runtime()
                        .createExecutionQuery()
                        .processDefinitionKey(current.key())
                        .activityId("wait")
                        .singleResult())
                .map(token -> Delivery.toInstance(token.getProcessInstanceId(), () -> runtime()
                        .trigger(token.getId(), current.parameter() ? Map.of("text", "sent") : null)));
        lab = Lab.start(
                database, Map.of("app", app, "large", large, "lookup", lookup), settings -> settings, engine -> {
                    engine.setAsyncExecutorActivate(false);
                    engine.setIdGenerator(() -> "id" + ids.incrementAndGet());
                    engine.setDataSource(InterceptedDataSource.wrap(database.pool(), call -> {
                        if (call.isStatement("savepoint flw_pubsub_batch") && call.done()) {
                            batches.incrementAndGet();
                        }
                    }));
                    // An interceptor of the app switches pipelining off.
                    engine.setCustomMybatisInterceptors(pipelined ? List.of() : List.of(new StatementHook()));
                });
        lab.node
                .engine
                .getProcessEngineConfiguration()
                .getClock()
                .setCurrentTime(Date.from(Instant.parse("2027-01-01T00:00:00Z")));
    }

    private RuntimeService runtime() {
        return lab.node.engine.getRuntimeService();
    }

    private void disturb(DelegateExecution execution) {
        seenByApp.add("called at " + execution.getCurrentActivityId());
        Context.getCommandContext().addCloseListener(new CloseListener() {
            @Override
            public void closeFailure(CommandContext failed) {
                seenByApp.add(failed.getException().toString().replaceAll("@\\p{XDigit}+", ""));
            }
        });
        if (disturbed.getAndSet(true)) {
            return;
        }
        String ofInstance = " where PROC_INST_ID_ = '" + execution.getProcessInstanceId() + "'";
        switch (current.disturbance()) {
            case NONE -> {}
            case RACE_FOR_EXECUTIONS -> database.update("update ACT_RU_EXECUTION set REV_ = REV_ + 1" + ofInstance);
            case RACE_FOR_SUBSCRIPTION ->
                database.update("update ACT_RU_EVENT_SUBSCR set REV_ = REV_ + 1" + ofInstance);
            case RACE_FOR_HISTORY -> database.update("update ACT_HI_ACTINST set REV_ = REV_ + 1" + ofInstance);
            case REFUSED_VALUE -> execution.setVariable("n".repeat(300), 1);
            case REFUSED_CHARACTER -> execution.setVariable("text", "a\0b");
            case WRITES_BY_SQL ->
                database.update("update ACT_RU_VARIABLE set TEXT_ = 'new'" + ofInstance + " and NAME_ = 'price'");
        }
    }

    /** Delivers the message, and returns its outcome, what the app has seen, and the rows that Flowable has for it. */
    List<String> deliver(GeneratedDelivery delivery, int firstId) {
        current = delivery;
        ids.set(firstId);
        disturbed.set(false);
        seenByApp.clear();
        String key = delivery.key();
        deploy(delivery);
        if (delivery.kind() == GeneratedDelivery.Wait.CATCH_EVENT
                || delivery.kind() == GeneratedDelivery.Wait.BOUNDARY_EVENT) {
            // From a channel's second message on, the search travels with the claim.
            lab.inbox.messageInState(lab.publish(key, "{\"auftragId\": \"early\"}"), "WAITING");
        }
        if (delivery.kind() != GeneratedDelivery.Wait.START_EVENT) {
            lab.startProcess(key, delivery.startVariables());
        }
        String id = lab.publish(key, "{\"auftragId\": \"%s\", \"text\": \"sent\"}".formatted(key));
        String finished = "MESSAGE_ID_ = '" + id + "' and STATE_ <> 'OPEN'";
        Lab.eventually(
                "the outcome of " + delivery, () -> !lab.inbox.rows(finished).isEmpty());

        InboxTable.Row row = lab.inbox.rows(finished).get(0);
        List<String> result = new ArrayList<>(List.of(row.state() + " " + row.reason() + " " + row.attempts()));
        // The frames below the plugin's classes differ, as do the time, hash codes and so the text's cut-off point.
        result.add(String.valueOf(row.error())
                .replaceAll("\n\t(at |\\.\\.\\.).*|failing since \\S+|@\\p{XDigit}+|(?s:### SQL.*)", ""));
        result.addAll(seenByApp);
        for (String table : database.strings(
                "select tablename from pg_tables where tablename ~ '^act_(ru_|hi_|ge_bytearray)' order by 1")) {
            result.addAll(database.strings(
                    ("select '%s ' || case when length(t::text) > 9999 then md5(t::text) else t::text end"
                                    + " from %s t where t::text ~ '^\\(id%d\\d{4},' order by 1")
                            .formatted(table, table, firstId / 10_000)));
        }
        return result;
    }

    private void deploy(GeneratedDelivery delivery) {
        String key = delivery.key();
        String more =
                switch (delivery.kind()) {
                    case LOOKUP -> ", \"receiverDelegateExpression\": \"${lookup}\"";
                    case MESSAGE ->
                        """
                            , "correlation": {"messageName": "%s", "processDefinitionKey": "%s", "variable": "auftragId"}
                            """
                                .formatted(Models.MESSAGE, key);
                    default -> "";
                };
        lab.server.createTopic(key);
        lab.server.createSubscription(key + "-sub", key);
        lab.node
                .deployEvents(Map.of("e.event", Models.event(key)))
                .deployEvents(Map.of(
                        "c.channel",
                        Models.channel(key, key + "-sub", POLICY, "{\"fixedValue\": \"" + key + "\"}", more)))
                .deployProcess(delivery.bpmn());
    }

    @Override
    public void close() {
        lab.node.engine.getProcessEngineConfiguration().getClock().reset(); // all engines of the JVM share it
        lab.close();
    }
}

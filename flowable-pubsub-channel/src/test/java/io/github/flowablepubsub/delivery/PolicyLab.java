package io.github.flowablepubsub.delivery;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.server.SubscriptionOptions;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.eventregistry.api.FlowableEventInfo;
import org.flowable.eventregistry.api.InboundEventFilter;

/**
 * The fixture for testing the table in {@code docs/contributing/policy.md}. All table rows share the processes and
 * events, and each row gets its own channel and order id.
 */
final class PolicyLab implements AutoCloseable {

    static final String COMPLETED = "orderCompleted";

    /**
     * The key of the process that waits for a BPMN message. {@code MESSAGE_START} is the key of the process that a BPMN
     * message starts.
     */
    static final String MESSAGE = "message";

    static final String MESSAGE_START = "message-start";

    private static final class OnlyWanted implements InboundEventFilter<Object> {
        @Override
        public boolean retain(String eventKey, FlowableEventInfo<Object> event) {
            return !"yes".equals(event.getHeaders().get("discard"));
        }
    }

    /** How many more times the service task will fail, by order id. */
    private final Map<Object, AtomicInteger> failures = new ConcurrentHashMap<>();

    private final JavaDelegate work = execution -> {
        AtomicInteger left = failures.get(String.valueOf(execution.getVariable("auftragId")));
        if (left != null && left.getAndDecrement() > 0) {
            throw new IllegalStateException("The work of this order fails");
        }
    };

    final Lab lab = Lab.start(
            TestDatabase.POSTGRES.create(),
            Map.of("work", work, "onlyWanted", new OnlyWanted()),
            settings -> settings.setModelCheckIgnore(List.of("MISSING_CORRELATION:collector/all")));

    PolicyLab() {
        for (String event : List.of("orderStarted", "start", "once", "each")) {
            lab.node.deployEvents(Map.of(event + ".event", Models.event(event)));
        }
        for (String process : List.of("p1", "p2")) {
            lab.node.deployProcess(Models.chain(
                    process,
                    Models.catchEvent("wait", COMPLETED),
                    Models.service("step", "work"),
                    Models.userTask("afterwards")));
        }
        lab.node.deployProcess(Models.definitions(
                "twin",
                "<startEvent id=\"s\"/><parallelGateway id=\"g\"/>"
                        + Models.flow("s", "g")
                        + Models.catchEvent("a", COMPLETED)
                        + Models.catchEvent("b", COMPLETED)
                        + Models.flow("g", "a")
                        + Models.flow("g", "b")));
        lab.node.deployProcess(Models.definitions(
                "rivals",
                Models.chainOf(
                                "<parallelGateway id=\"g\"/>",
                                Models.catchEvent("a", "orderStarted"),
                                Models.service("step", "work"))
                        + Models.catchEvent("b", COMPLETED)
                        + Models.flow("g", "b")));
        lab.node.deployProcess(startedBy("start", ""));
        lab.node.deployProcess(startedBy(
                "once",
                "<flowable:startEventCorrelationConfiguration>storeAsUniqueReferenceId"
                        + "</flowable:startEventCorrelationConfiguration>"));
        lab.node.deployProcess(Models.chain(
                "collector",
                "<intermediateCatchEvent id=\"all\"><extensionElements><flowable:eventType>each"
                        + "</flowable:eventType></extensionElements></intermediateCatchEvent>",
                Models.userTask("afterwards")));
        messages();
    }

    /** Deploys the processes that use plain BPMN messages instead of the event registry. */
    private void messages() {
        String waits = Models.chainOf(Models.catchMessage("wait"), Models.userTask("afterwards"));
        lab.node.deployProcess(Models.withMessage(MESSAGE, waits));
        String start = "<startEvent id=\"s\"><messageEventDefinition messageRef=\"m\"/></startEvent>"
                + Models.userTask("t") + Models.flow("s", "t");
        lab.node.deployProcess(Models.withMessage(MESSAGE_START, start).replace(Models.MESSAGE, MESSAGE_START));
    }

    private static String startedBy(String event, String more) {
        return Models.definitions(
                "through-" + event,
                "<startEvent id=\"s\"><extensionElements><flowable:eventType>" + event + "</flowable:eventType>" + more
                        + "</extensionElements></startEvent><userTask id=\"t\"/>" + Models.flow("s", "t"));
    }

    /**
     * Deploys a channel with the given policy and an event filter that drops messages with the attribute
     * {@code discard=yes}.
     */
    Case channel(String key, String policy) {
        return channel(key, policy, "p1", "");
    }

    /** Deploys a channel that delivers its events as BPMN messages to the given process. */
    Case messageChannel(String key, String policy, String process) {
        String message = process.equals(MESSAGE) ? Models.MESSAGE : process;
        return channel(
                key,
                policy,
                process,
                ", \"correlation\": {\"messageName\": \"%s\", \"processDefinitionKey\": \"%s\", \"variable\": \"auftragId\"}"
                        .formatted(message, process));
    }

    private Case channel(String key, String policy, String receiver, String more) {
        lab.server.createTopic(key);
        lab.server.createSubscription(
                key + "-sub", key, SubscriptionOptions.DEFAULT.withRetryPolicy(Duration.ofMillis(300)));
        String filter = ", \"eventFilterDelegateExpression\": \"${onlyWanted}\"";
        lab.node.deployEvents(Map.of(
                key + ".channel",
                Models.channel(key, key + "-sub", policy, "{\"jsonField\": \"type\"}", filter + more)));
        return new Case(key, "order-" + key, receiver);
    }

    static String body(String event, String auftragId) {
        return "{\"type\": \"%s\", \"auftragId\": \"%s\"}".formatted(event, auftragId);
    }

    /** The channel, order id and helper methods for testing one row of the table in {@code policy.md}. */
    final class Case {
        final String channel;
        final String order;
        private final String receiver;

        Case(String channel, String order, String receiver) {
            this.channel = channel;
            this.order = order;
            this.receiver = receiver;
        }

        /** Starts an instance that waits for the message, and returns its id. */
        String instance() {
            return instance(receiver);
        }

        String instance(String process) {
            return lab.startOrder(process, order);
        }

        /** Waits until an alert has been raised because the message has waited too long for a receiver. */
        void alarmed(String id) {
            String row = "MESSAGE_ID_ = '" + id + "' and ";
            Lab.eventually(
                    "alarm of " + id,
                    () -> lab.inbox
                                    .rows(row + "STATE_ = 'WAITING' and ALARMED_AT_ is not null")
                                    .size()
                            == 1);
        }

        /** Lets an hour pass for the message, once it waits. */
        void outlived(String id) {
            lab.inbox.messageInState(id, "WAITING");
            lab.inbox.age(id, Duration.ofHours(1));
        }

        String completed() {
            return publish(COMPLETED, order);
        }

        String publish(String event, String auftragId) {
            return lab.publishNew(channel, body(event, auftragId));
        }

        String completed(String orderingKey, String auftragId) {
            return lab.server.publish(
                    channel, ByteString.copyFromUtf8(body(COMPLETED, auftragId)), Models.newEvent(), orderingKey);
        }

        String raw(String body) {
            return lab.publish(channel, body);
        }

        String in(String state, String id) {
            lab.inbox.messageInState(id, state);
            return id;
        }

        void fail(int times) {
            failures.put(order, new AtomicInteger(times));
        }

        void suspend(String instance) {
            lab.node.engine.getRuntimeService().suspendProcessInstanceById(instance);
        }

        void cancel(String instance) {
            lab.node.engine.getRuntimeService().deleteProcessInstance(instance, "cancelled");
        }

        String repaired(String id) {
            int rows = lab.inbox.sql("UPDATE FLW_PUBSUB_INBOX SET STATE_ = 'OPEN', ATTEMPTS_ = 0,"
                    + " NEXT_ATTEMPT_ = CURRENT_TIMESTAMP WHERE MESSAGE_ID_ = '" + id + "'");
            if (rows != 1) {
                throw new IllegalStateException(rows + " rows of message " + id);
            }
            return id;
        }
    }

    @Override
    public void close() {
        lab.close();
    }
}

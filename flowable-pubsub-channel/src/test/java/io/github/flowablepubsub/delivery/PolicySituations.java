package io.github.flowablepubsub.delivery;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Maps each situation that the table in {@code docs/contributing/policy.md} describes, such as "nobody waits", to code
 * that sets up the situation.
 */
final class PolicySituations {

    /** Sets up the situation, and returns the id of the affected message. */
    private interface Situation {
        String happen(PolicyLab.Case that);
    }

    private final Lab lab;
    private final Map<String, Situation> situations = new LinkedHashMap<>();

    PolicySituations(PolicyLab world) {
        this.lab = world.lab;
        receivers();
        inputs();
        failures();
        others();
        suspended();
        repeated();
        alarmed();
    }

    /**
     * Sets up the situation with the description {@code words}, and returns the id of the message whose outcome is to
     * be checked.
     */
    String happen(String words, PolicyLab.Case that) {
        Situation situation = situations.get(words);
        if (situation == null) {
            throw new IllegalArgumentException(
                    "Nothing happens with '" + words + "', only with " + situations.keySet());
        }
        return situation.happen(that);
    }

    private void receivers() {
        situations.put("one instance waits", c -> {
            c.instance();
            return c.completed();
        });
        situations.put("an older message for another wait of its instance keeps failing", c -> {
            c.instance("rivals");
            c.fail(Integer.MAX_VALUE);
            c.in("OPEN", c.publish("orderStarted", c.order));
            return c.completed();
        });
        situations.put("nobody waits", PolicyLab.Case::completed);
        situations.put("nobody waits, then an instance comes", c -> {
            String id = c.in("WAITING", c.completed());
            c.instance();
            return id;
        });
        situations.put("nobody waits, then two instances come, one after the other", c -> {
            String id = c.in("WAITING", c.completed());
            c.instance();
            c.in("DONE", id);
            c.instance();
            return id;
        });
        situations.put("an instance got an earlier message, nobody waits, then an instance comes", c -> {
            c.instance();
            c.in("DONE", c.completed());
            String id = c.in("WAITING", c.completed());
            c.instance();
            return id;
        });
        situations.put("nobody waits when it comes first, an instance does when it comes again", c -> {
            String id = c.completed();
            Lab.eventually(
                    "it was nacked", () -> lab.server.stats(c.channel + "-sub").nacks() > 0);
            c.instance();
            return id;
        });
        situations.put("two instances of one definition wait", c -> {
            c.instance();
            c.instance();
            return c.completed();
        });
        situations.put("two tokens of one instance wait", c -> {
            c.instance("twin");
            return c.completed();
        });
        situations.put("one instance of each of two definitions waits", c -> {
            c.instance("p1");
            c.instance("p2");
            return c.completed();
        });
        situations.put("the instance was cancelled", c -> {
            c.cancel(c.instance());
            return c.completed();
        });
        situations.put("the event is a start event", c -> c.publish("start", c.order));
        situations.put("the event is a unique start", c -> c.publish("once", c.order));
        situations.put("the event is a unique start, its instance exists", c -> {
            c.in("DONE", c.publish("once", c.order));
            return c.publish("once", c.order);
        });
        situations.put("an instance waits without correlation, and that finding is ignored", c -> {
            lab.startOrder("collector", "any");
            return c.publish("each", c.order);
        });
        situations.put(
                "an instance waits without correlation",
                c -> publishTo(
                        c, Models.catchEvent("wait", c.channel).replaceFirst("<flowable:eventCorrelation[^>]*>", "")));
        situations.put(
                "an instance waits, and reads a field that the event lacks",
                c -> publishTo(c, Models.catchEvent("wait").replace("orderCompleted", c.channel)));
        situations.put("an instance waits at a gateway whose losing branch would erase a variable", c -> {
            String loser = Models.catchEvent("loser", "other")
                    .replace("</ext", "<flowable:eventOutParameter source='id' target='auftragId'/></ext");
            String winner = Models.chainOf(
                    "<eventBasedGateway id=\"either\"/>", Models.catchEvent("wait", PolicyLab.COMPLETED));
            lab.node.deployProcess(
                    Models.definitions("p-" + c.channel, winner + loser + Models.flow("either", "loser")));
            c.instance("p-" + c.channel);
            return c.completed();
        });
        situations.put("an instance has an earlier message's value of a field that this one lacks", c -> {
            String twice = Models.chainOf(Models.catchMessage("first"), Models.catchMessage("second"));
            lab.deployWithMessage(PolicyLab.MESSAGE, twice);
            c.instance();
            lab.deployMessageReceiver(PolicyLab.MESSAGE); // as the other situations expect it
            c.in("DONE", c.raw(PolicyLab.body(PolicyLab.COMPLETED, c.order).replace("}", ", \"completedItems\": 7}")));
            return c.completed();
        });
        situations.put("one instance waits, the message is delivered twice", c -> {
            c.instance();
            String id = c.in("DONE", c.completed());
            lab.server.awaitEmpty(c.channel + "-sub", Duration.ofSeconds(60));
            lab.server.redeliver(c.channel + "-sub");
            return id;
        });
    }

    /** Starts an instance with the given wait, and publishes the event that is named like the channel. */
    private String publishTo(PolicyLab.Case c, String wait) {
        lab.node.deployEvents(Map.of(c.channel + ".event", Models.event(c.channel)));
        lab.node.deployProcess(Models.chain("p-" + c.channel, wait, Models.userTask("afterwards")));
        c.instance("p-" + c.channel);
        return c.publish(c.channel, c.order);
    }

    private void inputs() {
        situations.put("the event is unknown", c -> c.publish("unknown-" + c.order, c.order));
        situations.put("the event is unknown, then deployed with an instance that waits for it", c -> {
            String event = "later-" + c.channel;
            String id = c.in("WAITING", c.publish(event, c.order));
            lab.node.deployEvents(Map.of(event + ".event", Models.event(event)));
            lab.node.deployProcess(
                    Models.chain("p-" + event, Models.catchEvent("wait", event), Models.userTask("afterwards")));
            c.instance("p-" + event);
            return id;
        });
        situations.put("the message names no event", c -> c.raw("{\"auftragId\": \"" + c.order + "\"}"));
        situations.put("the body is not JSON", c -> c.raw("no JSON"));
        situations.put(
                "the body is binary",
                c -> lab.publish(
                        c.channel, ByteString.copyFrom(new byte[] {0, (byte) 0xff, 1, (byte) 0xc0}), Map.of()));
        situations.put("there is no body", c -> lab.publish(c.channel, ByteString.EMPTY, Map.of("empty", "yes")));
        situations.put("the correlation value is missing", c -> c.raw("{\"type\": \"" + PolicyLab.COMPLETED + "\"}"));
        situations.put(
                "the correlation value is null",
                c -> c.raw("{\"type\": \"" + PolicyLab.COMPLETED + "\", \"auftragId\": null}"));
        situations.put("the correlation value is blank", c -> c.publish(PolicyLab.COMPLETED, " "));
        situations.put("the channel's filter drops it", c -> {
            c.instance();
            return lab.publish(
                    c.channel,
                    ByteString.copyFromUtf8(PolicyLab.body(PolicyLab.COMPLETED, c.order)),
                    Map.of("discard", "yes"));
        });
    }

    private void failures() {
        for (String value : List.of("PT0S", "P1D", "soon")) {
            situations.put(
                    "nobody waits, the message's attribute deadline is " + value,
                    c -> lab.publish(
                            c.channel,
                            ByteString.copyFromUtf8(PolicyLab.body(PolicyLab.COMPLETED, c.order)),
                            Map.of("deadline", value)));
        }
        situations.put("nobody waits for longer than its time to live", c -> {
            String id = c.completed();
            c.outlived(id);
            return id;
        });
        situations.put("the process fails", c -> {
            c.fail(Integer.MAX_VALUE);
            c.instance();
            return c.completed();
        });
        situations.put("the process fails once", c -> {
            c.fail(1);
            c.instance();
            return c.completed();
        });
    }

    private void olderBacksOff(PolicyLab.Case c, String olderOrderingKey) {
        c.fail(1);
        c.instance();
        String older = c.completed(olderOrderingKey, c.order);
        Lab.eventually(
                "the older one failed",
                () -> lab.inbox
                                .rows("MESSAGE_ID_ = '" + older + "' and ATTEMPTS_ = 1")
                                .size()
                        == 1);
    }

    private void others() {
        situations.put("an older message of the same event waits", c -> {
            c.in("WAITING", c.completed());
            return c.completed();
        });
        situations.put("an older message of another event waits, one instance waits for this one", c -> {
            c.in("WAITING", c.publish("orderStarted", c.order));
            c.instance();
            return c.completed();
        });
        situations.put("an older message is parked, then one instance waits", c -> {
            String[] instances = {c.instance(), c.instance()};
            c.in("PARKED", c.completed());
            c.cancel(instances[0]);
            return c.completed();
        });
        situations.put("an older message backs off", c -> {
            olderBacksOff(c, "");
            return c.completed();
        });
        situations.put("an older message backs off, with another ordering key", c -> {
            olderBacksOff(c, "one");
            return c.completed("two", c.order);
        });
        situations.put("an older message of another correlation key backs off, with the same ordering key", c -> {
            olderBacksOff(c, "one");
            lab.startOrder("p1", c.order + "-different");
            return c.completed("one", c.order + "-different");
        });
        situations.put("parked as ambiguous, then one of the two ends, then repaired by SQL", c -> {
            String[] instances = {c.instance(), c.instance()};
            String id = c.in("PARKED", c.completed());
            c.cancel(instances[0]);
            return c.repaired(id);
        });
        situations.put("nobody waits, then repaired by SQL", c -> c.repaired(c.in("PARKED", c.completed())));
    }

    private void suspended() {
        situations.put("one instance waits, suspended", c -> {
            c.suspend(c.instance());
            return c.completed();
        });
        situations.put("one instance waits, suspended, then activated", c -> {
            String instance = c.instance();
            c.suspend(instance);
            String id = c.in("WAITING", c.completed());
            lab.node.engine.getRuntimeService().activateProcessInstanceById(instance);
            return id;
        });
        situations.put("two instances wait, one of them suspended", c -> {
            c.instance();
            c.suspend(c.instance());
            return c.completed();
        });
    }

    private void repeated() {
        situations.put("discarded as nobody waits, then an instance comes, then replayed by a seek", c -> {
            String id = c.in("DISCARDED", c.completed());
            lab.server.awaitEmpty(c.channel + "-sub", Duration.ofSeconds(60));
            c.instance();
            lab.server.redeliver(c.channel + "-sub");
            return id;
        });
        situations.put("the same was published before under another id", c -> {
            c.in("WAITING", c.completed());
            return c.completed();
        });
        for (String what : List.of(
                "another body was published before with the same key",
                "an older message has the same correlation key, and neither has the field items")) {
            situations.put(what, c -> {
                c.in("WAITING", c.completed());
                return c.raw(PolicyLab.body(PolicyLab.COMPLETED, c.order) + " ");
            });
        }
    }

    private void alarmed() {
        situations.put("nobody waits for longer than alarmAfter", c -> {
            String id = c.completed();
            c.alarmed(id);
            return id;
        });
        situations.put("nobody waits for longer than alarmAfter, then for its time to live", c -> {
            String id = c.completed();
            c.alarmed(id);
            c.outlived(id);
            return id;
        });
        situations.put("nobody waits for longer than alarmAfter, then an instance comes", c -> {
            String id = c.completed();
            c.alarmed(id);
            c.instance();
            return id;
        });
    }
}

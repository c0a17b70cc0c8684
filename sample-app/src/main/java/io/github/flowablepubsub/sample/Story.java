package io.github.flowablepubsub.sample;

import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.RepairResult;
import io.github.flowablepubsub.server.PubSubServer;
import java.util.Objects;
import org.springframework.stereotype.Component;

/** The sample's scripted demo, called the story. Each chapter simulates one thing that can happen to a message. */
@Component
class Story {

    private final Stage stage;
    private final ServiceProvider provider;
    private final Orders orders;
    private final PubSubInboxService inbox;
    private final Surroundings surroundings;
    private final String timeToLive;
    private final boolean leaveAmbiguous;

    Story(
            Stage stage,
            ServiceProvider provider,
            Orders orders,
            PubSubInboxService inbox,
            Surroundings surroundings,
            SampleProperties properties) {
        this.stage = stage;
        this.provider = provider;
        this.orders = orders;
        this.inbox = inbox;
        this.surroundings = surroundings;
        this.timeToLive = properties.timeToLive().toSeconds() + " s";
        this.leaveAmbiguous = Objects.requireNonNullElse(properties.leaveAmbiguous(), !properties.exit());
    }

    /**
     * Runs all scenarios of the demo.
     *
     * @param deadline the {@link System#nanoTime()} by which the demo must end
     * @throws Watch.NotInTime if an awaited result misses the deadline
     */
    void play(Ending ending, long deadline) {
        String order = surroundings.orderPrefix();
        stage.begin(ending, deadline);
        twice(ending, order + "1001");
        unknownOrder(ending, order + "9999");
        // Start this order early, so that its completion message becomes overdue while the other scenarios run.
        provider.keepQuietAbout(order + "3001");
        orders.start(order + "3001", 120);
        allGoesWell(ending, order + "1002", order + "1003", order + "1004");
        overtaking(ending, order + "1005");
        unreadable(ending);
        doubleToken(ending, order + "1006");
        largeOrder(ending, order + "2001");
        overdue(ending, order + "3001");
        if (leaveAmbiguous) {
            leftForYou(ending, order + "1007");
        }
        stage.end();
    }

    private void twice(Ending ending, String order) {
        stage.chapter("A completion is delivered twice");
        orders.start(order, 3000);
        ending.invoiced(order, 3000, "its completion came twice, its invoice did not");
        String message = stage.answerTo(order);
        PubSubServer server = surroundings.server().orElse(null);
        ending.delivered(
                message, server == null ? 0 : 1, server == null ? "delivered" : "delivered; came twice, counted");
        stage.awaitMessage(message, "DONE", null);
        stage.awaitInvoice(order);
        stage.say("Order %s: handed over, completed, invoiced.", order);
        if (server == null) {
            publishAgain(ending, order);
        } else {
            stage.awaitAcks();
            server.redeliver(surroundings.subscription());
            stage.awaitDuplicate(message);
            stage.say("Pub/Sub delivers the message again. The plugin knows its id, and only counts it.");
        }
    }

    /**
     * Simulates a duplicate by publishing an order's completion message again, because real Pub/Sub can't be asked to
     * redeliver an acked message.
     */
    private void publishAgain(Ending ending, String order) {
        String again = provider.complete(order, 3000);
        ending.discarded(again, "same text again, order is through");
        stage.say("This Pub/Sub delivers a message once, so the same text is published again.");
        stage.say("It has a new id, but looks like a resend. Nobody waits for it any more, and it is discarded.");
    }

    private void unknownOrder(Ending ending, String order) {
        stage.chapter("A completion for an order that nobody knows");
        ending.unknown(order, "was never placed here");
        String message = provider.complete(order, 7);
        ending.parked(message, "NO_MATCH", "nobody waited for it within " + timeToLive);
        stage.awaitMessage(message, "WAITING", "NO_MATCH");
        stage.say("Order %s: the completion waits for %s, the time to live of the channel.", order, timeToLive);
    }

    private void allGoesWell(Ending ending, String... all) {
        stage.chapter("All goes well");
        for (int i = 0; i < all.length; i++) {
            orders.start(all[i], 1000 * (i + 1));
            ending.invoiced(all[i], 1000 * (i + 1), "all went well");
        }
        for (String order : all) {
            String message = stage.answerTo(order);
            ending.delivered(message, 0, "delivered");
            stage.awaitMessage(message, "DONE", null);
            stage.say("Order %s: handed over, completed.", order);
        }
    }

    private void overtaking(Ending ending, String order) {
        stage.chapter("A completion comes before its process");
        provider.keepQuietAbout(order);
        String message = provider.complete(order, 450);
        ending.delivered(message, 0, "came first, waited for its order");
        ending.invoiced(order, 450, "its completion came before it waited for it");
        stage.awaitMessage(message, "WAITING", "NO_MATCH");
        stage.say("A completion for auftragId %s is here, but no process has that key yet. It waits.", order);
        orders.start(order, 450);
        stage.awaitMessage(message, "DONE", null);
        stage.say("The process starts, and gets the message at once.");
    }

    private void unreadable(Ending ending) {
        stage.chapter("A message that nobody can read");
        String message = provider.send("Auftrag fertig, Gruesse vom Dienstleister");
        ending.parked(message, "UNREADABLE", "not JSON; kept as it came");
        stage.awaitMessage(message, "PARKED", "UNREADABLE");
        stage.say("It is not JSON, so it is parked. The messages behind it go on.");
    }

    private void doubleToken(Ending ending, String order) {
        stage.chapter("Two tokens wait for one completion");
        ending.invoiced(order, 8000, "was open with two tokens until the repair");
        String message = completeWithTwoTokens(order, 8000);
        ending.delivered(message, 0, "was AMBIGUOUS, delivered by the operator");
        Inbox.Message parked = stage.awaitMessage(message, "PARKED", "AMBIGUOUS");
        stage.sayOpen(order);
        stage.checkNamesTokens(parked, order);
        stage.say("The completion is parked. Its row names both tokens (column LAST_ERROR_).");
        stage.say("The operator delivers it to one token, and removes the other in the same step.");
        RepairResult result = inbox.deliverAndRemoveTokens(
                inbox.get(parked.id()).orElseThrow().seen(),
                orders.waiting(order).getFirst().getId(),
                "operator",
                "handed over twice");
        if (!(result instanceof RepairResult.Done)) {
            ending.deviation("the repair of order " + order + " ended as " + result);
        }
        stage.awaitMessage(message, "DONE", null);
        stage.say("Order %s: completed.", order);
    }

    private void largeOrder(Ending ending, String order) {
        stage.chapter("An order is too large for a message");
        String message = provider.order(order, "filialen");
        ending.delivered(message, 0, "named a file, and started its order");
        ending.invoiced(order, 40_000, "was started with what its file says");
        stage.awaitMessage(message, "DONE", null);
        stage.say("Order %s: the message only names a file. A bean reads it, and the process starts.", order);
        ending.delivered(stage.answerTo(order), 0, "delivered");
    }

    private void overdue(Ending ending, String order) {
        stage.chapter("A completion never comes");
        ending.open(order, "overdue: its completion never came");
        stage.say(
                "Order %s is overdue at %s (policy.expectWithin).",
                order, String.valueOf(stage.awaitOverdue(order).activity()));
        stage.say("The log, health, metrics and the console report it.");
    }

    private void leftForYou(Ending ending, String order) {
        stage.chapter("Two tokens wait for one completion, for you to repair");
        ending.open(order, "open with two tokens, until you repair it");
        String message = completeWithTwoTokens(order, 5000);
        ending.parked(message, "AMBIGUOUS", "two tokens wait for it, until you repair it");
        stage.awaitMessage(message, "PARKED", "AMBIGUOUS");
        stage.sayOpen(order);
        stage.say("The completion is parked. Search for the order in the console, and follow its advice.");
    }

    /**
     * Starts an order, gives it a second waiting token, and publishes the order's completion message. Returns the
     * message id.
     */
    private String completeWithTwoTokens(String order, int positionen) {
        provider.keepQuietAbout(order);
        orders.start(order, positionen);
        stage.awaitTokens(order, 1);
        orders.handOverAgain(order);
        stage.awaitTokens(order, 2);
        stage.say("Order %s: an operator handed it over again. Now two tokens wait.", order);
        return provider.complete(order, positionen);
    }
}

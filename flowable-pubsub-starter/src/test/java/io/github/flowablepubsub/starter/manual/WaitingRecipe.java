package io.github.flowablepubsub.starter.manual;

import static io.github.flowablepubsub.lab.Models.flow;

import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Models;
import java.util.List;

/**
 * A waiting model of {@code docs/recipes.md} or {@code docs/sending.md}, and the messages of one order. Each model is
 * completed as its page says, and gets the manual's cancellation and a reminder at its wait.
 */
enum WaitingRecipe {
    INSTALMENTS("a=30 b=20 c=50", ""),
    NON_INTERRUPTING("a=30 b=20 c=50", ""),
    GATEWAY("a=30 b=20 c=-5", ""),
    DEADLINE("c=50", ""),
    PARCELS("invoice", ""),
    BOOKED_PARCELS("a=30 b=20 c=50 d=10 invoice", ""),
    LATEST_UPDATE("u=2 u=3", ""),
    SEQUENCE("u=1 u=2 u=3", ""),
    REQUEST("reply=1", "request:1"),
    SEND_AND_RECEIVE("reply=1", "request:1");

    private static final String ONE_DAY =
            "<timerEventDefinition><timeDuration>P1D</timeDuration></timerEventDefinition>";

    /** What an undisturbed order books, separated by spaces; see {@link RecipeLab#booked}. */
    final String bookings;

    /** What an undisturbed order sends; see {@link RecipeLab#sent}. */
    final String events;

    WaitingRecipe(String bookings, String events) {
        this.bookings = bookings;
        this.events = events;
    }

    String model() {
        return switch (this) {
            case INSTALMENTS -> startAt("awaitPayment") + recipe("instalments") + boundaryEvents("awaitPayment");
            case NON_INTERRUPTING ->
                startAt("fulfil") + Models.userTask("fulfil") + recipe("localVariables") + boundaryEvents("fulfil");
            case GATEWAY -> gatewayLoop();
            case DEADLINE ->
                startAt("awaitPayment")
                        + recipe("deadline")
                        + cancellation("awaitPayment").replaceAll("<endEvent.*", "")
                        + boundaryEvents("awaitBacklog");
            case PARCELS -> recipe("parcels") + recipe("cancelShipment") + reminder("eachParcel");
            case BOOKED_PARCELS -> parcels() + recipe("cancelShipment") + reminder("eachParcel");
            case LATEST_UPDATE -> recipe("version") + updateLoop("update", "accept", "version");
            case SEQUENCE -> recipe("sequence") + updateLoop("change", "change", "applied");
            case REQUEST ->
                startAt("countRequest")
                        + Manual.block("docs/sending.md", "file: request.bpmn")
                        + book("awaitReply", "'reply', request")
                        + boundaryEvents("awaitReply");
            case SEND_AND_RECEIVE ->
                startAt("orderSubmitted")
                        + numberedSendAndReceiveTask()
                        + book("orderSubmitted", "'reply', request")
                        + boundaryEvents("orderSubmitted");
        };
    }

    /** Takes a new order half-way, and leaves its jobs pending. */
    void firstHalf(RecipeLab order) {
        switch (this) {
            case INSTALMENTS, NON_INTERRUPTING, GATEWAY -> {
                order.pay("a", 30);
                order.pay("b", 20);
            }
            case DEADLINE -> order.makeDue("deadline");
            case PARCELS, BOOKED_PARCELS -> {
                order.deliverParcel("a", 30);
                order.deliverParcel("b", 20);
            }
            case LATEST_UPDATE -> order.publish("orderUpdated", "{'orderId': '#', 'version': 2}");
            case SEQUENCE -> order.publish("orderChanged", "{'orderId': '#', 'sequence': 1}");
            case REQUEST, SEND_AND_RECEIVE -> {} // The start has created the send job.
        }
    }

    /** Publishes the order's remaining messages. */
    void secondHalf(RecipeLab order) {
        switch (this) {
            case INSTALMENTS, NON_INTERRUPTING, DEADLINE -> order.pay("c", 50);
            case GATEWAY -> order.publish("refundIssued", "{'orderId': '#', 'reference': '#c', 'amount': 5}");
            case PARCELS, BOOKED_PARCELS -> {
                order.deliverParcel("c", 50);
                order.deliverParcel("d", 10);
            }
            case LATEST_UPDATE ->
                List.of(1, 3).forEach(n -> order.publish("orderUpdated", "{'orderId': '#', 'version': " + n + "}"));
            case SEQUENCE ->
                List.of(3, 2).forEach(n -> order.publish("orderChanged", "{'orderId': '#', 'sequence': " + n + "}"));
            case REQUEST, SEND_AND_RECEIVE -> order.reply(1);
        }
    }

    void cancel(RecipeLab order) {
        if (this == PARCELS || this == BOOKED_PARCELS) {
            order.cancelShipment();
        } else {
            order.cancelOrder();
        }
    }

    static String recipe(String name) {
        return Manual.block("docs/recipes.md", "file: " + name + ".bpmn");
    }

    /** Returns the parcels recipe with its step that books each parcel. */
    static String parcels() {
        String end = "</subProcess>";
        return recipe("parcels").replace(end, Manual.block("docs/recipes.md", "xml: book-parcel") + end);
    }

    static String startAt(String activity) {
        return "<startEvent id='start'/>" + flow("start", activity);
    }

    /** Returns a send task for the event {@code notice}. */
    static String send(String id, String text) {
        return """
                <serviceTask id="%s" flowable:type="send-event"><extensionElements>
                  <flowable:eventType>notice</flowable:eventType>
                  <flowable:eventInParameter source="${orderId}" target="orderId"/>
                  <flowable:eventInParameter source="%s" target="text"/>
                  <flowable:channelKey>orders</flowable:channelKey>
                </extensionElements></serviceTask>"""
                .formatted(id, text);
    }

    static String reminder(String wait) {
        return "<boundaryEvent id='remind' attachedToRef='%s' cancelActivity='false'>%s</boundaryEvent>"
                        .formatted(wait, ONE_DAY)
                + flow("remind", "sendReminder")
                + send("sendReminder", "reminder")
                + flow("sendReminder", "end")
                + Manual.block("docs/modelling.md", "xml: async-end");
    }

    private static String cancellation(String wait) {
        return recipe("cancel").replace("awaitPayment", wait).replace("\"cancel\"", "\"cancel-" + wait + "\"");
    }

    private static String boundaryEvents(String wait) {
        return cancellation(wait) + reminder(wait);
    }

    private static String book(String after, String arguments) {
        return flow(after, "book")
                + "<serviceTask id='book' flowable:async='true' flowable:expression=\"${billing.book(%s)}\"/>"
                        .formatted(arguments);
    }

    private static String numberedSendAndReceiveTask() {
        String end = "</extensionElements>";
        return Manual.block("docs/sending.md", "file: ask.bpmn")
                .replace(end, Manual.block("docs/sending.md", "xml: request-number") + end);
    }

    /** Books payments until a refund comes. The cancellation and the reminder are branches of the gateway. */
    private static String gatewayLoop() {
        return startAt("paymentOrRefund")
                + recipe("gateway")
                + book("keepPayment", "reference, paidAmount")
                + send("sendReminder", "reminder")
                + """
                <sequenceFlow sourceRef="book" targetRef="paymentOrRefund"/>
                <sequenceFlow sourceRef="keepRefund" targetRef="credit"/>
                <serviceTask id="credit" flowable:expression="${billing.book(reference, -refundAmount)}"/>

                <sequenceFlow sourceRef="paymentOrRefund" targetRef="cancel"/>
                <intermediateCatchEvent id="cancel"><extensionElements>
                  <flowable:eventType>orderCancelled</flowable:eventType>
                  <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
                  <flowable:eventOutParameter source="reference" target="reference"/>
                </extensionElements></intermediateCatchEvent>
                <sequenceFlow sourceRef="cancel" targetRef="cancelled"/>
                <endEvent id="cancelled"/>

                <sequenceFlow sourceRef="paymentOrRefund" targetRef="remind"/>
                <intermediateCatchEvent id="remind">%s</intermediateCatchEvent>
                <sequenceFlow sourceRef="remind" targetRef="sendReminder"/>
                <sequenceFlow sourceRef="sendReminder" targetRef="paymentOrRefund"/>"""
                        .formatted(ONE_DAY);
    }

    /** Books each accepted update, and ends after number 3. */
    private static String updateLoop(String wait, String accepted, String number) {
        return startAt(wait)
                + book(accepted, "'u', " + number)
                + boundaryEvents(wait)
                + """
                <sequenceFlow sourceRef="book" targetRef="isLast"/>
                <exclusiveGateway id="isLast" default="again"/>
                <sequenceFlow id="again" sourceRef="isLast" targetRef="%s"/>
                <sequenceFlow sourceRef="isLast" targetRef="end">
                  <conditionExpression>${%s == 3}</conditionExpression>
                </sequenceFlow>"""
                        .formatted(wait, number);
    }
}

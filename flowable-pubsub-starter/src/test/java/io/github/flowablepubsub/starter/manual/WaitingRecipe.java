package io.github.flowablepubsub.starter.manual;

import static io.github.flowablepubsub.lab.Models.flow;

import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Recipes;
import java.util.List;

/** A waiting model of the manual, and the messages of one order. */
enum WaitingRecipe {
    INSTALMENTS("cancel-order", "a=30 b=20 c=50", ""),
    REFUND("cancel-order", "a=30", ""),
    NON_INTERRUPTING("non-interrupting-event", "a=30 b=20 c=50", ""),
    PARALLEL("cancel-parallel-branches", "c=50 invoice", ""),
    GATEWAY("event-gateway", "a=30 b=20 c=-5", ""),
    DEADLINE("deadline", "c=50", ""),
    PARCELS("parcels", "a=30 b=20 c=50 d=10 invoice", ""),
    UNBOOKED_PARCELS("parcels", "invoice", ""),
    PICKUPS("parcels", "a=30 b=20 c=50 d=10 invoice", "parcelId:a parcelId:b parcelId:c parcelId:d"),
    LATEST_UPDATE("updates", "u=2 u=3", ""),
    SEQUENCE("updates", "u=1 u=2 u=3", ""),
    REQUEST("request-and-reply", "", "invoiceRequested"),
    REPEATED_REQUEST("request-and-reply", "", "invoiceRequested"),
    NUMBERED_REQUEST("request-and-reply", "", "request:1&quantity:5"),
    SEND_AND_RECEIVE("cancel-order", "reply=1", "request:1");

    private static final String CANCELLED = "<endEvent id='cancelled'/>";
    private static final String ONE_DAY =
            "<timerEventDefinition><timeDuration>P1D</timeDuration></timerEventDefinition>";

    /** The folder under {@code docs/recipes} whose events and channels the model needs. */
    final String folder;

    /** What an undisturbed order books, separated by spaces; see {@link RecipeLab#booked}. */
    final String bookings;

    /** What an undisturbed order sends; see {@link RecipeLab#sent}. */
    final String events;

    WaitingRecipe(String folder, String bookings, String events) {
        this.folder = folder;
        this.bookings = bookings;
        this.events = events;
    }

    /** Returns the BPMN file as the manual has it. Two of the models are only described there. */
    String file() {
        return switch (this) {
            case INSTALMENTS -> read("cancellableOrder");
            case REFUND -> read("refundableOrder");
            case NON_INTERRUPTING -> read("payments");
            case PARALLEL -> read("packAndPay");
            case GATEWAY -> read("paymentsAndRefunds");
            case DEADLINE -> read("paymentDeadline");
            case PARCELS -> read("parcels");
            case UNBOOKED_PARCELS -> Recipes.withStep(read("parcels"), "book", "<manualTask id='book'/>");
            case PICKUPS -> read("parcelPickups");
            case LATEST_UPDATE -> read("latestUpdate");
            case SEQUENCE -> read("everyUpdate");
            case REQUEST -> read("request");
            case REPEATED_REQUEST -> read("repeatedRequest");
            case NUMBERED_REQUEST -> read("numberedRequest");
            case SEND_AND_RECEIVE ->
                Models.definitions(
                        "ask",
                        startAt("orderSubmitted")
                                + numberedSendAndReceiveTask()
                                + book("orderSubmitted", "'reply', request"));
        };
    }

    /** Returns the file with a reminder at its wait, and with the manual's cancellation if the file has none. */
    String model() {
        String additions =
                switch (this) {
                    case INSTALMENTS, PARALLEL -> reminder("awaitPayment");
                    case REFUND -> reminder("ship");
                    case NON_INTERRUPTING -> reminder("fulfil");
                    case GATEWAY -> gatewayBranches();
                    case DEADLINE -> cancellation("awaitPayment") + reminder("awaitPayment");
                    case PARCELS, UNBOOKED_PARCELS, PICKUPS -> reminder("eachParcel");
                    case LATEST_UPDATE -> boundaryEvents("update");
                    case SEQUENCE -> boundaryEvents("change");
                    case REQUEST -> reminder("awaitReply");
                    case REPEATED_REQUEST, NUMBERED_REQUEST -> boundaryEvents("awaitReply");
                    case SEND_AND_RECEIVE -> boundaryEvents("orderSubmitted");
                };
        return Recipes.with(this == GATEWAY ? resetBeforeGateway(file(), "amount") : file(), additions);
    }

    /** Follows the recipe's step for loops: each path back to the gateway sets these variables to null. */
    static String resetBeforeGateway(String model, String... variables) {
        String next = "paymentOrRefund";
        StringBuilder steps = new StringBuilder();
        for (String variable : variables) {
            steps.append(
                    """
                    <serviceTask id="reset-%1$s" flowable:expression="${null}" flowable:resultVariable="%1$s"/>
                    <sequenceFlow sourceRef="reset-%1$s" targetRef="%2$s"/>"""
                            .formatted(variable, next));
            next = "reset-" + variable;
        }
        String redirected = Recipes.changed(
                model, "(sourceRef=\"(?:book|credit)\" targetRef=).paymentOrRefund.", "$1'" + next + "'");
        return Recipes.with(redirected, steps.toString());
    }

    /** Takes a new order half-way, and leaves its jobs pending. */
    void firstHalf(RecipeLab order) {
        switch (this) {
            case INSTALMENTS, NON_INTERRUPTING, GATEWAY -> {
                order.pay("a", 30);
                order.pay("b", 20);
            }
            case REFUND -> order.pay("a", 30);
            case PARALLEL -> {} // Both branches wait.
            case DEADLINE -> {} // The order waits for its only payment.
            case PARCELS, UNBOOKED_PARCELS -> {
                order.deliverParcel("a", 30);
                order.deliverParcel("b", 20);
            }
            case LATEST_UPDATE -> update(order, 2);
            case SEQUENCE -> update(order, 1);
            case PICKUPS, REQUEST, REPEATED_REQUEST, NUMBERED_REQUEST, SEND_AND_RECEIVE -> {} // A send job is pending.
        }
    }

    /** Publishes the order's remaining messages. */
    void secondHalf(RecipeLab order) {
        switch (this) {
            case INSTALMENTS, NON_INTERRUPTING, PARALLEL, DEADLINE -> order.pay("c", 50);
            case REFUND -> {} // Only the user task is left.
            case GATEWAY -> order.publish("refundIssued", "{'orderId': '#', 'reference': '#c', 'amount': 5}");
            case PARCELS, UNBOOKED_PARCELS -> {
                order.deliverParcel("c", 50);
                order.deliverParcel("d", 10);
            }
            case PICKUPS -> {
                PARCELS.firstHalf(order);
                PARCELS.secondHalf(order);
            }
            case LATEST_UPDATE -> List.of(1, 3).forEach(number -> update(order, number));
            case SEQUENCE -> List.of(3, 2).forEach(number -> update(order, number));
            case REQUEST, REPEATED_REQUEST -> order.replyWithInvoice();
            case NUMBERED_REQUEST -> order.replyWithQuote(1, 100);
            case SEND_AND_RECEIVE -> order.reply(1);
        }
    }

    void cancel(RecipeLab order) {
        switch (this) {
            case PARCELS, UNBOOKED_PARCELS, PICKUPS -> order.cancelShipment();
            case REQUEST -> order.publish("replies", "orderCancelled", "{'orderId': '#'}");
            default -> order.cancelOrder();
        }
    }

    /** Publishes an update. The third closes the order. */
    private void update(RecipeLab order, int number) {
        order.publish(
                this == SEQUENCE ? "orderChanged" : "orderUpdated",
                "{'orderId': '#', '%s': %d, 'status': '%s'}"
                        .formatted(this == SEQUENCE ? "sequence" : "version", number, number == 3 ? "closed" : "open"));
    }

    private String read(String name) {
        return Recipes.read(folder + "/" + name + ".bpmn");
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

    /** Returns a boundary event that leads to the element {@code cancelled}. */
    static String cancellation(String wait) {
        return """
                <boundaryEvent id="cancel-%1$s" attachedToRef="%1$s"><extensionElements>
                  <flowable:eventType>orderCancelled</flowable:eventType>
                  <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
                </extensionElements></boundaryEvent>
                <sequenceFlow sourceRef="cancel-%1$s" targetRef="cancelled"/>"""
                .formatted(wait);
    }

    private static String boundaryEvents(String wait) {
        return cancellation(wait) + CANCELLED + reminder(wait);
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

    /** Returns the cancellation and the reminder as branches of the gateway. */
    private static String gatewayBranches() {
        return send("sendReminder", "reminder")
                + """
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
}

package io.github.flowablepubsub.starter.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Recipes;
import io.github.flowablepubsub.operations.Waits;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Runs the files of {@code docs/recipes/parcels} with Flowable's job executor. */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ParcelsRecipeTest {

    private final List<String> invoiced = new CopyOnWriteArrayList<>();
    private final List<String> booked = new CopyOnWriteArrayList<>();
    private final AtomicBoolean billingHangs = new AtomicBoolean();
    private final Lab lab = Lab.start(
            TestDatabase.POSTGRES.create(),
            Map.of("billing", new Billing(invoiced, booked, billingHangs)),
            settings -> settings,
            engine -> engine.setAsyncExecutorActivate(false));

    /** Simulates an external billing system, whose calls a rollback does not undo. */
    public record Billing(List<String> invoiced, List<String> booked, AtomicBoolean hangs) {
        public void book(String parcelId, long amount) throws InterruptedException {
            booked.add(parcelId + " " + amount);
            if (hangs.get()) {
                Lab.eventually("billing to answer", () -> !hangs.get());
            }
            Thread.sleep(50); // gives the deliveries of the other parcels time to interfere
        }

        public void invoice(String shipmentId) throws InterruptedException {
            invoiced.add(shipmentId);
            Thread.sleep(50); // gives the jobs of the earlier parcels time to interfere
        }
    }

    @BeforeAll
    void deployEvents() {
        lab.server.createSubscription("shipments-sub", lab.server.createTopic("shipments"));
        lab.node.deployEvents(Recipes.eventsAndChannels("parcels"));
    }

    /** By default, a job that finds its instance locked would wait for ten seconds. */
    @BeforeAll
    void startExecutor() {
        var executor = lab.node.engine.getProcessEngineConfiguration().getAsyncExecutor();
        executor.setDefaultAsyncJobAcquireWaitTimeInMillis(200);
        executor.start();
    }

    @BeforeEach
    void deployProcess() {
        lab.node.deployProcess(WaitingRecipe.PARCELS.file());
        assertThat(lab.node.pubsub.inbox().checkModels()).isEmpty();
    }

    @AfterEach
    void reset() {
        var runtime = lab.node.engine.getRuntimeService();
        runtime.createProcessInstanceQuery().list().forEach(left -> runtime.deleteProcessInstance(left.getId(), null));
        invoiced.clear();
        booked.clear();
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @Test
    void withoutBookingsParcelsThatArriveTogetherInvoiceEachShipmentOnce() {
        lab.node.deployProcess(WaitingRecipe.UNBOOKED_PARCELS.file());
        List<String> shipments = IntStream.range(0, 30).mapToObj(i -> "T" + i).toList();
        for (String shipment : shipments) {
            ship("{'shipmentId': '%1$s', 'parcelIds': ['%1$s-a', '%1$s-b', '%1$s-c']}".formatted(shipment), "DONE");
        }

        for (String shipment : shipments) {
            for (String parcel : List.of("a", "b", "c")) {
                publish("parcelDelivered", "{'parcelId': '%s-%s', 'amount': 1}".formatted(shipment, parcel));
            }
        }

        assertThat(invoicedAtTheEnd()).containsExactlyInAnyOrderElementsOf(shipments);
    }

    @Test
    void parcelsThatArriveTogetherAreEachBookedOnceWithTheirOwnAmount() {
        List<String> shipments = IntStream.range(0, 10).mapToObj(i -> "B" + i).toList();
        List<String> expected = new ArrayList<>();

        for (String shipment : shipments) {
            ship("{'shipmentId': '%1$s', 'parcelIds': ['%1$s-1', '%1$s-2', '%1$s-3']}".formatted(shipment), "DONE");
            for (int parcel = 1; parcel <= 3; parcel++) {
                publish("parcelDelivered", "{'parcelId': '%s-%2$d', 'amount': %2$d}".formatted(shipment, parcel));
                expected.add(shipment + "-" + parcel + " " + parcel);
            }
        }

        assertThat(invoicedAtTheEnd()).containsExactlyInAnyOrderElementsOf(shipments);
        assertThat(booked).containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void aShipmentIsInvoicedOnceAfterItsLastParcel() {
        InboxTable.Row early = deliver("'P-2'", "WAITING");
        ship("{'shipmentId': 'S-1', 'parcelIds': ['P-1', 'P-2', 3]}", "DONE");

        lab.done(early);
        deliver("3", "DONE");
        deliver("null", "PARKED");
        assertThat(invoiced).isEmpty();
        deliver("'P-1'", "DONE");

        assertThat(invoicedAtTheEnd()).containsExactly("S-1");
    }

    @Test
    void aRepeatedShippingNoticeStartsNoSecondInstance() {
        String notice = "{'shipmentId': 'S-2', 'parcelIds': ['P-4']}";
        ship(notice, "DONE");

        publish("orderShipped", notice);
        Lab.eventually(
                "the repeat to be handled",
                () -> lab.server.unacked("shipments-sub") == 0 && lab.database.rows("OPEN") == 0);

        assertThat(awaitedParcels()).isOne();
        deliver("'P-4'", "DONE");
        assertThat(invoicedAtTheEnd()).containsExactly("S-2");
    }

    @Test
    void aShipmentWithASingleParcelIdInsteadOfAListWaitsForThatParcel() {
        ship("{'shipmentId': 'S-3', 'parcelIds': 'P-5'}", "DONE");

        assertThat(awaitedParcels()).isOne();
        deliver("'P-5'", "DONE");
        assertThat(invoicedAtTheEnd()).containsExactly("S-3");
    }

    @Test
    void aShippingNoticeWithoutAShipmentIdOrParcelIdsIsParked() {
        ship("{'shipmentId': 'S-4'}", "PARKED");
        ship("{'shipmentId': 'S-5', 'parcelIds': null}", "PARKED");
        ship("{'parcelIds': ['P-6']}", "PARKED");

        assertThat(invoicedAtTheEnd()).isEmpty();
    }

    @Test
    void aShipmentWhoseParcelIdsAreAJavaListIsInvoicedAfterAllParcelsArrive() {
        lab.startProcess("parcels", Map.of("shipmentId", "S-6", "parcelIds", List.of("P-7", "P-8")));

        deliver("'P-8'", "DONE");
        deliver("'P-7'", "DONE");

        assertThat(invoicedAtTheEnd()).containsExactly("S-6");
    }

    @Test
    void aShipmentWithoutParcelsIsInvoicedImmediately() {
        ship("{'shipmentId': 'S-7', 'parcelIds': []}", "DONE");

        assertThat(invoicedAtTheEnd()).containsExactly("S-7");
    }

    @Test
    void aShipmentThatIsCancelledDuringABookingIsNotInvoiced() {
        cancelDuringABooking("C-1");

        assertThat(invoicedAtTheEnd()).isEmpty();
        assertThat(booked).containsExactly("C-1-a 1");
    }

    @Test
    void aSynchronousGatewayMissesThatCancellation() {
        lab.node.deployProcess(
                Recipes.changed(WaitingRecipe.PARCELS.file(), "(<exclusiveGateway[^>]*)flowable:async=\"true\"", "$1"));

        cancelDuringABooking("C-2");

        assertThat(invoicedAtTheEnd()).containsExactly("C-2");
    }

    @Test
    void shipmentsThatAreCancelledRightAfterTwoParcelsBookBoth_andAreNotInvoiced() {
        List<String> expected = new ArrayList<>();
        for (int number = 0; number < 10; number++) {
            String shipment = "X" + number;
            ship("{'shipmentId': '%1$s', 'parcelIds': ['%1$s-a', '%1$s-b', '%1$s-c']}".formatted(shipment), "DONE");
            for (String parcel : List.of(shipment + "-a", shipment + "-b")) {
                deliver("'" + parcel + "'", "DONE");
                expected.add(parcel + " 1");
            }
            publish("shipmentCancelled", "{'shipmentId': '" + shipment + "'}");
        }

        assertThat(invoicedAtTheEnd()).isEmpty();
        assertThat(booked).containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void aCancellationBeforeTheShippingNoticeEndsAllWaits() {
        lab.inbox.messageInState(publish("shipmentCancelled", "{'shipmentId': 'C-3'}"), "WAITING");

        ship("{'shipmentId': 'C-3', 'parcelIds': ['C-3-a', 'C-3-b']}", "DONE");

        assertThat(invoicedAtTheEnd()).isEmpty();
        deliver("'C-3-a'", "WAITING");
    }

    @Test
    void theListOfWaitsNamesTheMissingParcel() {
        ship("{'shipmentId': 'M', 'parcelIds': ['M-a', 'M-b']}", "DONE");
        deliver("'M-a'", "DONE");

        assertThat(lab.node
                        .pubsub
                        .inbox()
                        .waiting(new Waits.Filter(null, null, "parcelDelivered", null, false), null, 10)
                        .instances())
                .singleElement()
                .asString()
                .contains("M-b");

        deliver("'M-b'", "DONE");
        assertThat(invoicedAtTheEnd()).containsExactly("M");
    }

    private void cancelDuringABooking(String shipment) {
        ship("{'shipmentId': '%1$s', 'parcelIds': ['%1$s-a', '%1$s-b', '%1$s-c']}".formatted(shipment), "DONE");
        billingHangs.set(true);
        try {
            deliver("'" + shipment + "-a'", "DONE");
            Lab.eventually("the booking to begin", () -> !booked.isEmpty());
            lab.inbox.messageInState(publish("shipmentCancelled", "{'shipmentId': '" + shipment + "'}"), "DONE");
        } finally {
            billingHangs.set(false);
        }
    }

    private List<String> invoicedAtTheEnd() {
        Lab.eventually("all instances to end", () -> lab.database.count("ACT_RU_EXECUTION", "1 = 1") == 0);
        return invoiced;
    }

    private long awaitedParcels() {
        return lab.database.count("ACT_RU_EVENT_SUBSCR", "EVENT_TYPE_ = 'parcelDelivered'");
    }

    private void ship(String notice, String state) {
        lab.inbox.messageInState(publish("orderShipped", notice), state);
    }

    private InboxTable.Row deliver(String idAsJson, String state) {
        return lab.inbox.messageInState(
                publish("parcelDelivered", "{'parcelId': " + idAsJson + ", 'amount': 1}"), state);
    }

    private String publish(String event, String body) {
        return lab.server.publish("shipments", body.replace('\'', '"'), Map.of("eventType", event));
    }
}

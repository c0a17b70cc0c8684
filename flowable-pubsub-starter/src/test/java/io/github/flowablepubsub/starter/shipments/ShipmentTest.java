package io.github.flowablepubsub.starter.shipments;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.doAnswer;

import io.github.flowablepubsub.server.PubSubTopic;
import io.github.flowablepubsub.server.TestInbox;
import io.github.flowablepubsub.starter.shipments.ShipmentApp.Billing;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

/** The example of {@code docs/interleavings.md}. */
@Tag("extended")
@Tag("slow")
@DirtiesContext // Other tests look for the threads of their own app.
@TestPropertySource(
        properties = {
            "flowable.process-definition-location-prefix=file:../docs/recipes/parcels/",
            "flowable.eventregistry.resource-location=file:../docs/recipes/parcels/",
            "flowable.cmmn.deploy-resources=false"
        })
@SpringBootTest
@PubSubTopic
class ShipmentTest {

    @MockitoBean
    Billing billing;

    final Set<String> booked = ConcurrentHashMap.newKeySet();
    final Set<String> invoiced = ConcurrentHashMap.newKeySet();

    @Test
    void parcelsAreBookedAndCancelledShipmentsAreNotInvoiced(@Autowired TestInbox inbox) {
        doAnswer(call -> booked.add(call.getArgument(0))).when(billing).book(any(), anyLong());
        doAnswer(call -> invoiced.add(call.getArgument(0))).when(billing).invoice(any());

        inbox.resetWithInstances();
        inbox.interleavings()
                .beforeEach(booked::clear)
                .beforeEach(invoiced::clear)
                .message(
                        "shipments",
                        "{\"shipmentId\": \"S-1\", \"parcelIds\": [\"P-1\", \"P-2\"]}",
                        Map.of("eventType", "orderShipped"))
                .message("shipments", "{\"parcelId\": \"P-1\", \"amount\": 30}", Map.of("eventType", "parcelDelivered"))
                .message("shipments", "{\"shipmentId\": \"S-1\"}", Map.of("eventType", "shipmentCancelled"))
                .allowLeftover("parcelDelivered")
                .check(run -> {
                    assertThat(booked).hasSize(run.delivered("parcelDelivered").size());
                    if (!run.delivered("shipmentCancelled").isEmpty()) {
                        assertThat(invoiced)
                                .as("invoices of a cancelled shipment")
                                .isEmpty();
                    }
                });
    }
}

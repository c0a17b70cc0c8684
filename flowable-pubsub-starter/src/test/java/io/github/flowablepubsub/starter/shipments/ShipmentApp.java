package io.github.flowablepubsub.starter.shipments;

import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;

/** Stands in for the user's app, which {@link ShipmentTest} finds by its package. */
@SpringBootConfiguration
@EnableAutoConfiguration
public class ShipmentApp {

    public static class Billing {
        public void book(String parcel, long amount) {
            throw new UnsupportedOperationException("The test replaces this bean");
        }

        public void invoice(String shipment) {
            throw new UnsupportedOperationException("The test replaces this bean");
        }
    }

    @Bean
    Billing billing() {
        return new Billing();
    }
}

package com.example.orders;

import java.util.Map;
import org.flowable.engine.RuntimeService;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

@SpringBootApplication
public class Application {

    static void main(String[] args) {
        SpringApplication.run(Application.class, args);
    }

    @Bean
    ApplicationRunner startOrder(RuntimeService runtime) {
        return arguments -> runtime.startProcessInstanceByKey("order-fulfilment", Map.of("orderId", "4711"));
    }
}

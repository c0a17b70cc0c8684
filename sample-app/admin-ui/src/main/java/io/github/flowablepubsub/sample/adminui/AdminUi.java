package io.github.flowablepubsub.sample.adminui;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Starts Flowable's Admin UI; {@code application.yml} points it at the sample. */
@SpringBootApplication
public class AdminUi {

    public static void main(String[] args) {
        SpringApplication.run(AdminUi.class, args);
    }
}

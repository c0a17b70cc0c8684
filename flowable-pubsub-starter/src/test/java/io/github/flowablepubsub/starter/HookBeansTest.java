package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.inbox.ArchiveHook;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.inbox.StoreHook;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.flowable.engine.RuntimeService;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.Order;
import org.springframework.jdbc.core.JdbcTemplate;

class HookBeansTest {

    static class Beans {

        final List<Integer> receiptsSeen = new CopyOnWriteArrayList<>();

        @Bean
        @Order(2)
        StoreHook failingOnce(JdbcTemplate jdbc) {
            return (messages, connection) -> {
                receiptsSeen.add(jdbc.queryForObject("select count(*) from RECEIPT", Integer.class));
                if (receiptsSeen.size() == 1) {
                    throw new IOException("first attempt");
                }
            };
        }

        @Bean
        @Order(1)
        StoreHook receipts(JdbcTemplate jdbc) {
            return (messages, connection) -> {
                for (NewMessage message : messages) {
                    jdbc.update("insert into RECEIPT (MESSAGE_ID) values (?)", message.messageId());
                }
            };
        }

        @Bean
        ArchiveHook archive(JdbcTemplate jdbc) {
            return (messages, connection) -> messages.forEach(finished -> jdbc.update(
                    "update RECEIPT set CARRIER = ?", finished.attributes().get("carrier")));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"afterStore", "afterCorrelation"})
    @Tag("extended")
    void hooksRunInOrder_andAJdbcTemplateJoinsTheirTransaction(String ack) {
        try (TestApp app = new TestApp();
                var context = app.run(
                        Beans.class,
                        "--flowable.pubsub.policy.ack=" + ack,
                        "--flowable.pubsub.max-message-memory=64MB",
                        "--flowable.pubsub.retention.interval=1s",
                        "--flowable.pubsub.policy.retention.payload=1s")) {
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            jdbc.execute("create table RECEIPT (MESSAGE_ID varchar(255), CARRIER varchar(255))");
            context.getBean(RuntimeService.class)
                    .startProcessInstanceByKey("order-fulfilment", Map.of("auftragId", "1"));

            String id = app.server.publish("replies", "{\"auftragId\": \"1\"}", Map.of("carrier", "rail"));

            await().untilAsserted(() -> assertThat(jdbc.queryForList("select * from RECEIPT"))
                    .containsExactly(Map.of("MESSAGE_ID", id, "CARRIER", "rail")));
            assertThat(context.getBean(Beans.class).receiptsSeen).containsExactly(1, 1);
        }
    }
}

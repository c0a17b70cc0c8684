package io.github.flowablepubsub.starter.manual;

import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.starter.fixtures.CloudApp;
import java.net.Authenticator;
import java.net.PasswordAuthentication;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.TaskService;

/**
 * The app of {@link OutboundProxyTest}. It starts orders 4711 and 4712, sends an event once both have received their
 * message, and runs until its standard input ends.
 */
final class ProxiedApp {

    private ProxiedApp() {}

    public static void main(String[] properties) throws Exception {
        if (System.getenv("PROXY_USER") != null) {
            Authenticator.setDefault(new Authenticator() {
                @Override
                protected PasswordAuthentication getPasswordAuthentication() {
                    if (getRequestorType() != RequestorType.PROXY) {
                        return null;
                    }
                    char[] password = System.getenv("PROXY_PASSWORD").toCharArray();
                    return new PasswordAuthentication(System.getenv("PROXY_USER"), password);
                }
            });
        }
        try (CloudApp app = CloudApp.start(Map.of(), properties)) {
            RuntimeService runtime = app.context().getBean(RuntimeService.class);
            TaskService tasks = app.context().getBean(TaskService.class);
            for (String order : List.of("4711", "4712")) {
                runtime.startProcessInstanceByKey("order-fulfilment", Map.of("auftragId", order));
            }
            await().atMost(Duration.ofMinutes(3))
                    .until(() -> tasks.createTaskQuery().count() == 2);
            app.outbound("orders", "");
            app.send("orders");
            System.in.readAllBytes();
        }
    }
}

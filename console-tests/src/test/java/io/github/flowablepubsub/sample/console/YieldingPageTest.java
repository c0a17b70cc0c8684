package io.github.flowablepubsub.sample.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.MessageState;
import java.io.IOException;
import org.flowable.engine.RepositoryService;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;

/** An order is paid on a paused channel, and then cancelled on another. */
@Tag("extended")
class YieldingPageTest extends PaymentsFixture {

    private static final String MODEL =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="shop">
              <process id="cancellable" name="Order">
                <startEvent id="start"/><sequenceFlow sourceRef="start" targetRef="awaitPayment"/>
                <receiveTask id="awaitPayment" name="Await payment"><extensionElements>
                  <flowable:eventType>paid</flowable:eventType>
                  <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
                </extensionElements></receiveTask>
                <sequenceFlow sourceRef="awaitPayment" targetRef="booking"/>
                <serviceTask id="booking" name="Book" flowable:delegateExpression="${book}"/>
                <boundaryEvent id="cancel" attachedToRef="awaitPayment"><extensionElements>
                  <flowable:eventType>cancelled</flowable:eventType>
                  <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
                </extensionElements></boundaryEvent>
                <sequenceFlow sourceRef="cancel" targetRef="end"/><endEvent id="end"/>
              </process>
            </definitions>
            """;

    @BeforeAll
    void setUp() {
        startShop("flowable.pubsub.model-check.mode=off");
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addString("cancellable.bpmn", MODEL)
                .deploy();
        browser.open(page);
    }

    @Test
    void aYieldingMessageLinksToTheOlderOne_andResumingBooksThePayment() throws IOException {
        begin("cancellable", "Y-1");
        inbox.pause(PAYMENTS, ChannelPause.Scope.DELIVERY, "erika", "maintenance");
        long payment = pay("Y-1", MessageState.OPEN);
        long cancellation = publish(LEGACY, "cancelled", "{'orderId': 'Y-1', 'reference': 'C1'}", MessageState.OPEN);
        soon().until(() -> inbox.diagnose(cancellation).orElseThrow().blockedBy() != null);

        show("/" + cancellation, "for the same instance goes first");
        browser.wholePictures("yielding-message");
        browser.click(By.linkText("Open it"));

        soon().until(() -> String.valueOf(browser.run("return location.hash")).endsWith("/" + payment));
        assertThat(browser.textWith("(?i)paused")).contains("paid");
        show("/search?q=Y-1", "(?i)paused");
        browser.wholePictures("yielding-order");
        inbox.resume(PAYMENTS, "erika", "done");
        soon().untilAsserted(() -> assertThat(bookings).containsExactly("Y-1"));
    }
}

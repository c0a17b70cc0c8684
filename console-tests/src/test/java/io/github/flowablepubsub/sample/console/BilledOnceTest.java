package io.github.flowablepubsub.sample.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.sample.Ending;
import io.github.flowablepubsub.sample.Inbox;
import io.github.flowablepubsub.sample.Invoices;
import io.github.flowablepubsub.sample.Orders;
import io.github.flowablepubsub.sample.ServiceProvider;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * Tests that following the console's advice, until no advice is left, bills each order exactly once and ends its
 * process instance.
 */
@Tag("extended")
class BilledOnceTest extends ConsoleFixture {

    private static final String INSTALMENTS =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="shop">
              <process id="instalments" name="Instalments">
                <startEvent id="start"/>
                <intermediateCatchEvent id="wait" name="Await instalment"><extensionElements>
                  <flowable:eventType>auftragAbgeschlossen</flowable:eventType>
                  <flowable:eventCorrelationParameter name="auftragId" value="${auftragId}"/>
                  <flowable:eventOutParameter source="erledigtePositionen" target="instalment"/>
                </extensionElements></intermediateCatchEvent>
                <serviceTask id="book" flowable:delegateExpression="${book}"/>
                <exclusiveGateway id="more" default="again"/>
                <endEvent id="end"/>
                <sequenceFlow sourceRef="start" targetRef="wait"/>
                <sequenceFlow sourceRef="wait" targetRef="book"/>
                <sequenceFlow sourceRef="book" targetRef="more"/>
                <sequenceFlow id="again" sourceRef="more" targetRef="wait"/>
                <sequenceFlow sourceRef="more" targetRef="end"><conditionExpression>${instalment == 2}</conditionExpression></sequenceFlow>
              </process>
            </definitions>
            """;

    private static final By ADVISED = By.cssSelector(".diagnosis .main");
    private static final By FIRST_RECEIVER = By.xpath("//button[.='Deliver to this one']");

    private final List<Integer> instalments = new CopyOnWriteArrayList<>();
    private Orders orders;
    private ServiceProvider provider;

    @BeforeAll
    void setUp() {
        JavaDelegate book = execution -> instalments.add(execution.getVariable("instalment", Integer.class));
        start(withoutStory(Map.of("book", book)), "--sample.expect-within=PT1S");
        orders = app.getBean(Orders.class);
        provider = app.getBean(ServiceProvider.class);
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addString("instalments.bpmn20.xml", INSTALMENTS)
                .deploy();
    }

    @Test
    void anOrderIsBilledOnceIfItsDoubleTokenIsRemovedBeforeItsMessageIsEntered() throws IOException {
        startWithTwoTokens("D-1");

        assertThat(open("D-1", "2 tokens wait at “Warten auf Abschluss”")).doesNotContain("Enter the message");
        browser.wholePictures("double-token");
        browser.click(ADVISED);
        confirm("The token was removed");

        assertThat(open("D-1", "has been overdue"))
                .contains("erika removed a token: checked")
                .doesNotContain("Remove this token");
        browser.click(ADVISED);
        preview(7);
        confirm("The message was entered");
        assertBilledOnceAndEnded("D-1");
    }

    @Test
    void anOrderWithADoubleTokenIsBilledOnceAfterAnOperatorChoosesTheReceiver() throws IOException {
        startWithTwoTokens("D-2");
        chooseReceiver("D-2");
        browser.textWith("Remove the other token.*A token that stays");
        browser.wholePictures("deliver-and-remove");

        confirm("The message was delivered, and the other token removed");

        assertBilledOnceAndEnded("D-2");
    }

    @Test
    void anOrderWithADoubleTokenAndTwoRepliesIsBilledOnceIfTheSurplusReplyIsDiscarded() throws IOException {
        startWithTwoTokens("D-5");
        complete("D-5", 7, MessageState.PARKED);
        chooseReceiver("D-5");
        confirm("the other token removed");

        open("D-5", "another with its key has been delivered");
        browser.click(ADVISED);
        confirm("The message was discarded");

        assertBilledOnceAndEnded("D-5");
    }

    @Test
    void anOrderIsBilledOnceIfItsDoubleTokenIsRemovedOnlyAfterTheDelivery() throws IOException {
        startWithTwoTokens("D-3");
        chooseReceiver("D-3");
        browser.click(By.cssSelector("dialog [type=checkbox]"));
        confirm("The message was delivered\\.");
        soon().until(() -> app.getBean(Invoices.class).find("D-3").isPresent() && !runsJob("D-3"));

        browser.open(page + "#/waiting");
        assertThat(browser.textWith("Longest-waiting.*D-3")).doesNotContain("Enter the message");
        browser.click(By.xpath("//tr[contains(., 'D-3')]//a[.='Open the instance']"));
        browser.textWith("A token was left behind");
        assertThat(open("D-3", "A token was left behind"))
                .contains("left 1 token waiting")
                .doesNotContain("nter the message");
        browser.wholePictures("left-behind");
        browser.click(ADVISED);
        confirm("The token was removed");

        assertBilledOnceAndEnded("D-3");
    }

    @Test
    void theConsoleAdvisesDeletingADuplicateInstanceInFlowable() throws IOException {
        provider.keepQuietAbout("D-4");
        orders.start("D-4", 7);
        orders.start("D-4", 7);
        soon().until(() -> orders.waiting("D-4").size() == 2);
        chooseReceiver("D-4");
        assertThat(browser.textWith("follow “Duplicate instances”")).doesNotContain("Remove the other");
        confirm("The message was delivered\\.");

        assertThat(open("D-4", "was delivered to another receiver.*processed twice"))
                .doesNotContain("Remove this token", "you can enter", "end it in Flowable");
        app.getBean(RuntimeService.class)
                .deleteProcessInstance(orders.waiting("D-4").get(0).getProcessInstanceId(), "surplus");
        assertBilledOnceAndEnded("D-4");
    }

    @Test
    void anInstalmentThatArrivesWhileTheEntryFormIsOpenIsBilledOnce() throws IOException {
        app.getBean(RuntimeService.class).startProcessInstanceByKey("instalments", "R-1", Map.of("auftragId", "R-1"));
        open("R-1", "has been overdue");
        browser.click(ADVISED);
        browser.click(By.xpath("//dialog//button[.='Preview']"));
        browser.textWith("erledigtePositionen integer, required.*can't be read.*erledigtePositionen");
        assertThat(texts("dialog .main:disabled")).hasSize(1);
        browser.wholePictures("enter-blank");
        preview(1);

        complete("R-1", 1, MessageState.DONE);
        confirm("The wait that this message was drafted for has ended");
        browser.click(By.xpath("//dialog//button[.='Cancel']"));
        assertThat(instalments).containsExactly(1);

        open("R-1", "has been overdue.*was delivered. It reached .*\\(running\\).*processed twice");
        browser.click(By.xpath("//button[.='Enter the message auftragAbgeschlossen']"));
        preview(2);
        confirm("The message was entered");
        assertEndedWithoutAdvice("R-1");
        assertThat(instalments).containsExactly(1, 2);
    }

    private void startWithTwoTokens(String order) {
        provider.keepQuietAbout(order);
        orders.start(order, 7);
        soon().until(() -> orders.waiting(order).size() == 1);
        orders.handOverAgain(order);
        soon().until(() -> orders.waiting(order).size() == 2);
    }

    private boolean runsJob(String order) {
        return app.getBean(JdbcClient.class)
                .sql("select LOCK_TIME_ is not null from ACT_RU_EXECUTION where BUSINESS_KEY_ = ?")
                .param(order)
                .query(Boolean.class)
                .single();
    }

    private void complete(String order, int value, MessageState outcome) {
        String id = provider.complete(order, value);
        soon().until(() -> app.getBean(Inbox.class)
                .find(id)
                .filter(row -> row.state().equals(outcome.name()))
                .isPresent());
    }

    private void chooseReceiver(String order) throws IOException {
        complete(order, 7, MessageState.PARKED);
        open(order, "has arrived, but is parked");
        browser.click(ADVISED);
        browser.click(FIRST_RECEIVER);
    }

    /**
     * Waits until the order's messages are overdue, and then opens the order's page. Only then could the page advise
     * entering a message manually.
     */
    private String open(String order, String verdict) throws IOException {
        soon().until(() -> inbox.search(order).waiting().stream().allMatch(WaitingInstance::overdue));
        browser.open("about:blank");
        browser.open(page + "#/search?q=" + order);
        return browser.textWith(verdict + ".*Timeline");
    }

    private void preview(int value) throws IOException {
        browser.type(By.xpath("//dialog//label[contains(., 'erledigtePositionen')]/input"), String.valueOf(value));
        browser.click(By.xpath("//dialog//button[.='Preview']"));
        browser.textWith("erledigtePositionen\\s+" + value + ".*Matches");
    }

    private void confirm(String result) throws IOException {
        browser.type(By.name("why"), "checked");
        browser.click(By.cssSelector("dialog .main"));
        browser.textWith(result);
    }

    private void assertBilledOnceAndEnded(String order) throws IOException {
        assertEndedWithoutAdvice(order);
        assertThat(app.getBean(Invoices.class).find(order).orElseThrow().aufrufe())
                .isEqualTo(1);
    }

    private void assertEndedWithoutAdvice(String order) throws IOException {
        soon().until(() -> orders.progress(order) == Ending.Progress.ENDED);
        open(order, "Ended");
        assertThat(browser.run("return document.querySelector('.diagnosis.problem, .diagnosis .actions')"))
                .isNull();
    }
}

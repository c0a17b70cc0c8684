package io.github.flowablepubsub.sample.adminui;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A minimal client for the sample's REST API. */
final class ProcessApi {

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private static final String HAND_OVER =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="test">
              <process id="hand-over">
                <startEvent id="start"/>
                <sequenceFlow sourceRef="start" targetRef="send"/>
                <serviceTask id="send" flowable:type="send-event">
                  <extensionElements>
                    <flowable:eventType>auftragUebergeben</flowable:eventType>
                    <flowable:eventInParameter source="${execution.processInstanceBusinessKey}" target="auftragId"/>
                    <flowable:eventInParameter source="1" target="positionen"/>
                    <flowable:channelKey>auftraege</flowable:channelKey>
                  </extensionElements>
                </serviceTask>
              </process>
            </definitions>""";

    /** Issues the invoice synchronously, and without the number of line items that the step needs. */
    private static final String FAILING_STEP = HAND_OVER
            .replace("hand-over", "failing-step")
            .replace(
                    "</process>",
                    """
                    <sequenceFlow sourceRef="send" targetRef="wait"/>
                    <receiveTask id="wait">
                      <extensionElements>
                        <flowable:eventType>auftragAbgeschlossen</flowable:eventType>
                        <flowable:eventCorrelationParameter name="auftragId" value="${execution.processInstanceBusinessKey}"/>
                      </extensionElements>
                    </receiveTask>
                    <sequenceFlow sourceRef="wait" targetRef="invoice"/>
                    <serviceTask id="invoice" flowable:delegateExpression="${rechnungStellen}"/>
                    </process>""");

    /** Hands the order over twice, and invoices each completion. The provider's two messages are equal. */
    private static final String HANDED_OVER_TWICE = HAND_OVER
            .replace("hand-over", "twice")
            .replace(
                    "</process>",
                    """
                    <sequenceFlow sourceRef="start" targetRef="send"/>
                    <sequenceFlow sourceRef="start" targetRef="wait"/>
                    <receiveTask id="wait">
                      <extensionElements>
                        <flowable:eventType>auftragAbgeschlossen</flowable:eventType>
                        <flowable:eventCorrelationParameter name="auftragId" value="${execution.processInstanceBusinessKey}"/>
                      </extensionElements>
                    </receiveTask>
                    <sequenceFlow sourceRef="wait" targetRef="rechnungStellen"/>
                    <manualTask id="rechnungStellen"/>
                    <sequenceFlow sourceRef="rechnungStellen" targetRef="wait"/>
                    </process>""");

    private final HttpClient http = HttpClient.newHttpClient();
    private final ObjectMapper json = new ObjectMapper();
    private final String url;
    private final String authorization;

    ProcessApi(String url, String user, String password) {
        this.url = url;
        this.authorization =
                "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Starts orders until there are {@code total} dead-letter jobs. These orders never wait for their completion
     * message, so each message is parked and gets a dead-letter job.
     */
    void fillDeadLetterJobs(int total) throws IOException, InterruptedException {
        deploy(HAND_OVER);
        for (int order = deadLetterJobs(); order < total; order++) {
            start("hand-over", "A-" + (4700 + order));
        }
        await().atMost(PATIENCE).until(() -> deadLetterJobs() == total);
    }

    /** Starts an order whose step throws when its completion message arrives. Returns the parked message's job. */
    String failStep(String order) throws IOException, InterruptedException {
        deploy(FAILING_STEP);
        start("failing-step", order);
        return awaitJobOtherThan("", order);
    }

    /** Starts an order whose completion is sent twice. Returns the job of the parked copy. */
    String parkResend(String order) throws IOException, InterruptedException {
        deploy(HANDED_OVER_TWICE);
        start("twice", order);
        return awaitJobOtherThan("", order);
    }

    /** Waits for the order's dead-letter job, and returns its id. */
    String awaitJobOtherThan(String earlier, String order) {
        return await().atMost(PATIENCE)
                .until(() -> deadLetterJobOf(order), job -> !job.isEmpty() && !job.equals(earlier));
    }

    /** Moves all dead-letter jobs in one request, as a script does after an outage. */
    void moveAllJobs() throws IOException, InterruptedException {
        List<String> ids = data("/management/deadletter-jobs?size=100").findValuesAsText("id");
        send(request("/management/deadletter-jobs")
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(json.writeValueAsString(Map.of("action", "move", "jobIds", ids)))));
    }

    void deleteJob(String id) throws IOException, InterruptedException {
        send(request("/management/deadletter-jobs/" + id).DELETE());
    }

    private String deadLetterJobOf(String order) throws IOException, InterruptedException {
        for (JsonNode job : data("/management/deadletter-jobs?size=100")) {
            if (job.path("exceptionMessage").asText().startsWith(order + " ")) {
                return job.get("id").asText();
            }
        }
        return "";
    }

    private void deploy(String model) throws IOException, InterruptedException {
        send(request("/repository/deployments")
                .header("Content-Type", "multipart/form-data; boundary=part")
                .POST(BodyPublishers.ofString(
                        "--part\r\nContent-Disposition: form-data; name=\"file\"; filename=\"test.bpmn\"\r\n\r\n"
                                + model + "\r\n--part--\r\n")));
    }

    private void start(String process, String order) throws IOException, InterruptedException {
        send(request("/runtime/process-instances")
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(
                        "{\"processDefinitionKey\": \"%s\", \"businessKey\": \"%s\"}".formatted(process, order))));
    }

    int deadLetterJobs() throws IOException, InterruptedException {
        return json.readTree(send(request("/management/deadletter-jobs")))
                .required("total")
                .asInt();
    }

    /** Returns the execution ids of the order's tokens that wait for the completion message. */
    List<String> tokens(String order) throws IOException, InterruptedException {
        List<String> ids = new ArrayList<>();
        data("/runtime/executions?activityId=wartenAufAbschluss&processInstanceId=" + instance(order))
                .forEach(execution -> ids.add(execution.get("id").asText()));
        return ids;
    }

    /** Ends one token, and leaves the other tokens of the process instance running. */
    void removeToken(String execution) throws IOException, InterruptedException {
        send(request("/runtime/executions/" + execution + "/change-state")
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString("{\"startActivityIds\": []}")));
    }

    /** Waits until the process of an order has ended. */
    void awaitEnd(String order) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (data("/history/historic-process-instances?finished=true&businessKey=" + order)
                .isEmpty()) {
            assertThat(System.nanoTime()).as("order %s ends in time", order).isLessThan(deadline);
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }

    /** How often an order was invoiced. */
    int invoices(String order) throws IOException, InterruptedException {
        return data("/history/historic-activity-instances?activityId=rechnungStellen&processInstanceId="
                        + instance(order))
                .size();
    }

    private String instance(String order) throws IOException, InterruptedException {
        return data("/history/historic-process-instances?businessKey=" + order)
                .required(0)
                .get("id")
                .asText();
    }

    private JsonNode data(String path) throws IOException, InterruptedException {
        return json.readTree(send(request(path))).required("data");
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(url + path)).header("Authorization", authorization);
    }

    private String send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(request.build(), BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 299);
        return response.body();
    }
}

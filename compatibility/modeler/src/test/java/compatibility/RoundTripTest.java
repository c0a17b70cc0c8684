package compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The models that users copy survive Flowable Modeler, and the losses that {@code docs/modelling.md} lists are real. */
class RoundTripTest {

    private static final Path DOCS = Path.of("../../docs");
    private static final Path QUICK_START = Path.of("../../quick-start/src/main/resources/processes/order.bpmn20.xml");
    private static final Path TUTORIAL = Path.of("../../tutorial/src/main/resources/processes/order.bpmn20.xml");

    /** An event-based gateway needs catch events, so its recipe gives a workaround instead. */
    private static final Path EVENT_GATEWAY = DOCS.resolve("recipes/event-gateway/paymentsAndRefunds.bpmn");

    private final Modeler modeler = new Modeler();

    RoundTripTest() throws IOException {}

    static List<Path> models() throws IOException {
        try (Stream<Path> files = Files.walk(DOCS)) {
            return Stream.concat(
                            Stream.of(QUICK_START, TUTORIAL),
                            files.filter(file -> file.toString().endsWith(".bpmn") && !file.equals(EVENT_GATEWAY)))
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("models")
    void aModelOfTheManualIsUnchanged(Path model) throws IOException {
        assertThat(changesTo(Files.readString(model))).as("%s", model).isEmpty();
    }

    @Test
    void theEventGatewayLosesOnlyItsCatchEvents_whichBecomeTimers() throws IOException {
        assertThat(changesTo(Files.readString(EVENT_GATEWAY)))
                .contains("lost: payment eventType [] paymentReceived", "gained: payment timerEventDefinition []")
                .allMatch(change -> change.matches("(lost|gained): (payment|refund) .*"));
    }

    @ParameterizedTest
    @CsvSource({"cancelled, async", "waitForInvoice, asyncLeave"})
    void anAttributeThatTheEditorLacksIsLost(String id, String attribute) throws IOException {
        String model = Files.readString(TUTORIAL)
                .replaceFirst(" id=\"%s\"".formatted(id), "$0 flowable:%s='true'".formatted(attribute));

        assertThat(changesTo(model)).containsExactly("lost: %s %s=true".formatted(id, attribute));
    }

    @ParameterizedTest
    @CsvSource({
        "start, startEventCorrelationConfiguration, storeAsUniqueReferenceId",
        "createInvoice, sendSynchronously, true",
        "createInvoice, failedJobRetryTimeCycle, R100/PT1M"
    })
    void anExtensionThatTheEditorLacksIsLost(String id, String extension, String value) throws IOException {
        String model = Files.readString(TUTORIAL)
                .replaceFirst(
                        "(?s) id=\"%s\".*?<extensionElements>".formatted(id),
                        "$0<flowable:%1$s>%2$s</flowable:%1$s>".formatted(extension, value));

        assertThat(changesTo(model)).containsExactly("lost: %s %s [] %s".formatted(id, extension, value));
    }

    private List<String> changesTo(String model) {
        return ModelFacts.differences(model, modeler.roundTrip(model));
    }
}

package io.github.flowablepubsub.modelcheck;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Recipes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.flowable.bpmn.converter.BpmnXMLConverter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No model that users may copy gets the error {@code SHARED_VARIABLE}. */
class DocumentedModelsTest {

    @ParameterizedTest
    @ValueSource(strings = {"docs", "sample-app/src/main", "tutorial/src/main"})
    void noModelSharesAVariable(String folder) throws IOException {
        List<String> models = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("..", folder))) {
            for (Path file : files.toList()) {
                if (file.toString().endsWith(".md")) {
                    // A quote may be incomplete, and its file is checked instead.
                    Manual.blocksIn(Files.readString(file)).stream()
                            .filter(block -> block.language().equals("xml")
                                    && !block.marker().startsWith("part of: "))
                            .forEach(block -> models.add(block.text()));
                } else if (file.toString().matches(".*\\.bpmn(20\\.xml)?")) {
                    models.add(Files.readString(file));
                }
            }
        }
        assertThat(models)
                .filteredOn(model -> model.contains("eventOutParameter"))
                .isNotEmpty()
                .allSatisfy(model -> assertThat(shared(model)).isEmpty());
    }

    @Test
    void theParcelsRecipeNeedsItsDataObject() {
        String model = Recipes.read("parcels/parcels.bpmn");
        assertThat(shared(model)).isEmpty();
        assertThat(shared(model.replaceAll("<dataObject.*", ""))).containsExactly("amount");
    }

    @Test
    void theNonInterruptingRecipeNeedsItsListeners() {
        String model =
                Recipes.read("non-interrupting-event/payments.bpmn").replaceAll("<flowable:executionListener.*", "");
        assertThat(shared(model)).containsExactly("reference", "amount");
    }

    private static List<String> shared(String xml) {
        String file = xml.contains("definitions>") ? xml : Snippets.process("excerpt", xml);
        return new BpmnXMLConverter()
                        .convertToBpmnModel(() -> new ByteArrayInputStream(file.getBytes(UTF_8)), false, false)
                        .getProcesses()
                        .stream()
                        .flatMap(process ->
                                BpmnModels.of(new Origin("", "", process.getId()), process).sharedVariables().stream())
                        .flatMap(shared -> shared.names().stream())
                        .toList();
    }
}

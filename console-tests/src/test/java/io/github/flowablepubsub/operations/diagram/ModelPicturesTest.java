package io.github.flowablepubsub.operations.diagram;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.flowablepubsub.sample.browser.Browser;
import io.github.flowablepubsub.starter.endpoint.DiagramPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the manual's pictures show the current models. With {@code -Dpictures=true}, it draws them first. */
class ModelPicturesTest {

    private static final String COMMAND = "mvn -Pquick -pl console-tests -am test -Dtest=ModelPicturesTest"
            + " -Dsurefire.failIfNoSpecifiedTests=false -Dpictures=true";
    private static final Path DOCS = Path.of("../docs");
    private static final Path QUICK_START = Path.of("../quick-start/src/main/resources/processes/order.bpmn20.xml");
    private static final Path TUTORIAL = Path.of("../tutorial/src/main/resources/processes/order.bpmn20.xml");

    @BeforeAll
    static void drawOnRequest() throws IOException {
        if (!Boolean.getBoolean("pictures")) {
            return;
        }
        assertThat(Browser.isInstalled())
                .withFailMessage("Drawing needs chromium and chromedriver on the PATH")
                .isTrue();
        try (DiagramPage page = new DiagramPage()) {
            for (Map.Entry<Path, Path> files : picturesByModel().entrySet()) {
                ModelPicture picture = ModelPicture.of(Files.readString(files.getKey()));
                Files.writeString(files.getValue(), picture.draw(page));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("modelsAndPictures")
    void eachModelHasACurrentPicture(Path model, Path picture) throws IOException {
        String header = ModelPicture.of(Files.readString(model)).header();
        assertThat(Files.exists(picture) ? Files.readString(picture) : "")
                .withFailMessage("%s is missing or stale. Run: %s", picture, COMMAND)
                .startsWith(header);
    }

    @ParameterizedTest
    @CsvSource({
        "Create invoice, Write invoice",
        "<userTask, <manualTask",
        "<userTask, <userTask flowable:async='true'",
        "height=\"80\", height=\"90\""
    })
    void aVisibleChangeMakesThePictureStale(String before, String after) throws IOException {
        String model = Files.readString(QUICK_START);
        assertThat(ModelPicture.of(model.replace(before, after)).header())
                .isNotEqualTo(ModelPicture.of(model).header());
    }

    @Test
    void aSendTaskIsMarkedAsAJob_unlessItSendsSynchronously() throws IOException {
        String model = Files.readString(DOCS.resolve("recipes/request-and-reply/request.bpmn"));
        String synchronous = model.replaceFirst(
                "send-event\">\\s*<extensionElements>",
                "$0<flowable:sendSynchronously>true</flowable:sendSynchronously>");

        assertThat(ModelPicture.of(model).asynchronous()).containsExactly("sendRequest");
        assertThat(ModelPicture.of(synchronous).asynchronous()).isEmpty();
    }

    @Test
    void anElementWithoutALayoutIsReported() throws IOException {
        String model = Files.readString(QUICK_START).replace("</process>", "<endEvent id='forgotten'/></process>");
        assertThatThrownBy(() -> ModelPicture.of(model)).hasMessageContainingAll("without a layout", "forgotten");
    }

    @Tag("extended")
    @Test
    void aPictureHasItsOwnBackground_andMarksAsynchronousSteps() throws IOException {
        assumeTrue(Browser.isInstalled(), "chromium and chromedriver are on the PATH");
        String model = Files.readString(QUICK_START).replace("<userTask", "<userTask flowable:async='true'");
        try (DiagramPage page = new DiagramPage()) {
            assertThat(ModelPicture.of(model).draw(page))
                    .containsPattern("<svg [^>]*><rect [^>]*fill=\"white\"")
                    .containsPattern("createInvoice\"[^>]*><rect [^>]*fill=\"#cfe3fc\"")
                    .containsOnlyOnce("(async)");
        }
    }

    static Stream<Arguments> modelsAndPictures() throws IOException {
        return picturesByModel().entrySet().stream().map(files -> Arguments.of(files.getKey(), files.getValue()));
    }

    private static Map<Path, Path> picturesByModel() throws IOException {
        Map<Path, Path> pictures = new TreeMap<>();
        pictures.put(QUICK_START, DOCS.resolve("images/quick-start.svg"));
        pictures.put(TUTORIAL, DOCS.resolve("images/tutorial.svg"));
        try (Stream<Path> files = Files.walk(DOCS)) {
            files.filter(file -> file.toString().endsWith(".bpmn"))
                    .forEach(model ->
                            pictures.put(model, Path.of(model.toString().replaceFirst("bpmn$", "svg"))));
        }
        return pictures;
    }
}

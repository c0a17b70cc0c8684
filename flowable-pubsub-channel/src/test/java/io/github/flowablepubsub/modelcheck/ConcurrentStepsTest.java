package io.github.flowablepubsub.modelcheck;

import static io.github.flowablepubsub.modelcheck.Snippets.correlation;
import static io.github.flowablepubsub.modelcheck.Snippets.event;
import static io.github.flowablepubsub.modelcheck.Snippets.fixed;
import static io.github.flowablepubsub.modelcheck.Snippets.flows;
import static io.github.flowablepubsub.modelcheck.Snippets.order;
import static io.github.flowablepubsub.modelcheck.Snippets.waitFor;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the hint for a non-exclusive step that follows a wait in a parallel multi-instance sub-process. */
class ConcurrentStepsTest extends SharedShop {

    private static final String WAIT = waitFor("wait", "paid", correlation("orderId", "${parcel}"));
    private static final String NON_EXCLUSIVE = "flowable:async='true' flowable:exclusive='false'";
    private static final String CALL = "flowable:expression='${billing.book(parcel)}'";
    private static final String BOOK = "<serviceTask id='book' " + NON_EXCLUSIVE + " " + CALL + "/>";
    private static final String AS_DRAWN = parcels("each wait book", WAIT + BOOK);

    static Stream<Named<String>> concurrent() {
        return Stream.of(
                named("the next step", AS_DRAWN),
                named("a later step", parcels("each wait check book", WAIT + "<manualTask id='check'/>" + BOOK)),
                named("two waits", parcels("each wait again book", WAIT + WAIT.replace("'wait'", "'again'") + BOOK)),
                named("a wait in an inner sub-process", parcels("each inner book", inner("wait", WAIT) + BOOK)),
                named("a step in an inner sub-process", parcels("each wait inner", WAIT + inner("book", BOOK))));
    }

    static Stream<Named<String>> harmless() {
        return Stream.of(
                named("an exclusive step", AS_DRAWN.replace("flowable:exclusive='false'", "")),
                named("a synchronous step", AS_DRAWN.replace("flowable:async='true'", "")),
                named(
                        "an external worker",
                        AS_DRAWN.replace(CALL, "flowable:type='external-worker' flowable:topic='t'")),
                named("a user task", AS_DRAWN.replace(BOOK, "<userTask id='book' " + NON_EXCLUSIVE + "/>")),
                named("a sequential sub-process", AS_DRAWN.replace("isSequential='false'", "isSequential='true'")),
                named("a plain sub-process", AS_DRAWN.replaceFirst("<multiInstance[^>]*>", "")),
                named("a step before the wait", parcels("each book wait", WAIT + BOOK)),
                named(
                        "a step after the sub-process",
                        parcels("each wait", WAIT).replace("</process>", flows("parcels book") + BOOK + "</process>")),
                named("an event of no Pub/Sub channel", AS_DRAWN.replace(">paid<", ">other<")));
    }

    @ParameterizedTest
    @MethodSource("concurrent")
    void aNonExclusiveStepIsAHint(String model) {
        assertThat(hints(model))
                .extracting(ModelFinding::ignoreEntry)
                .containsExactly("INEFFECTIVE_SETTING:order/book");
        assertThat(shop.findings()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("harmless")
    void similarModelsAreNotReported(String model) {
        assertThat(hints(model)).isEmpty();
    }

    @Test
    void theHintNamesTheSubProcessTheRiskAndTheFix() {
        assertThat(hints(AS_DRAWN))
                .singleElement()
                .asString()
                .contains("sub-process parcels", "run twice", "Remove flowable:exclusive=\"false\"", "tick Exclusive");
    }

    private static List<ModelFinding> hints(String model) {
        return shop.deploy(event("paid"), event("other"), fixed("paid", ""), model)
                .hints();
    }

    private static String inner(String id, String element) {
        return "<subProcess id='inner'><startEvent id='in'/>" + flows("in " + id) + element + "</subProcess>";
    }

    private static String parcels(String path, String elements) {
        return order(flows("start parcels") + "<subProcess id='parcels'><multiInstanceLoopCharacteristics"
                + " isSequential='false' flowable:collection='${ids}' flowable:elementVariable='parcel'/>"
                + "<startEvent id='each'/>" + flows(path) + elements + "</subProcess>");
    }
}

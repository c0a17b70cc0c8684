package io.github.flowablepubsub.reading;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.reading.MessagePaths.Place;
import io.github.flowablepubsub.reading.MessagePaths.Tolerance;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MessagePathsTest {

    private static final List<Source> KEY = List.of(Source.of("/order/orderId"));
    private static final Place RESPELT = new Place("/order/order_id", false);

    private static MessagePaths paths(String members) {
        Body body = new TreeBody(JsonSource.of(ReaderLab.json("{" + members + "}")), Limits.NONE);
        return new MessagePaths(KEY, body, Set.of());
    }

    private static String object(int members, String value) {
        return IntStream.range(0, members)
                .mapToObj(i -> "'" + (char) ('a' + i / 676) + (char) ('a' + i / 26 % 26) + (char) ('a' + i % 26) + "': "
                        + value)
                .collect(Collectors.joining(",", "{", "}"));
    }

    @Test
    void aLargeMapIsListedInPart() {
        MessagePaths paths = paths("'map': " + object(2000, "1") + ", 'head': {'total': 1}");

        assertThat(paths.member("aaa")).isPresent();
        assertThat(paths.member("caa")).isEmpty();
        assertThat(paths.member("total")).contains(new Place("/head/total", false));
    }

    @Test
    void theItemsOfAListCountOnce() {
        MessagePaths paths = paths("'lines': [" + "{'sku': 1},".repeat(20_000) + "{'total': 1}]");

        assertThat(paths.member("total")).contains(new Place("/lines/*/total", true));
    }

    @Test
    void aFullListStillGetsTheNamesBesideAnExpectedPath() {
        MessagePaths paths =
                paths("'map': " + object(200, object(100, "1")) + ", 'head': {'total': 1}, 'order': {'order_id': 1}");

        assertThat(paths.member("total")).isEmpty();
        assertThat(paths.beside(KEY, Tolerance.NOTATION)).contains(RESPELT);
    }

    @Test
    void deepMembersAreNotListed() {
        assertThat(paths("'a': {".repeat(20) + "'total': 1" + "}".repeat(20)).member("total"))
                .isPresent();
        assertThat(paths("'a': {".repeat(40) + "'total': 1" + "}".repeat(40)).member("total"))
                .isEmpty();
    }

    @Test
    void anotherNotationIsStillFoundAfterTheLastComparison() {
        MessagePaths paths = paths("'order': {'order_id': 1, 'amountEur': 1}");
        List<Source> amount = List.of(Source.of("/order/amount"));
        assertThat(paths.beside(amount, Tolerance.CLOSE)).isPresent();

        IntStream.range(0, 5000).forEach(i -> paths.beside(List.of(Source.of("/order/x")), Tolerance.CLOSE));

        assertThat(paths.beside(amount, Tolerance.CLOSE)).isEmpty();
        assertThat(paths.beside(KEY, Tolerance.CLOSE)).contains(RESPELT);
    }

    @Test
    void aSimilarParentIsNoGuessUnlessItHasTheField() {
        assertThat(paths("'Order': {'order_id': 1}").beside(KEY, Tolerance.NOTATION))
                .contains(new Place("/Order/order_id", false));
        assertThat(paths("'Order': {'id': 1}").beside(KEY, Tolerance.NOTATION)).isEmpty();
    }
}

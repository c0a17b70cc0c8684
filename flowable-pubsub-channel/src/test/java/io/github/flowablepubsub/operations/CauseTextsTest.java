package io.github.flowablepubsub.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.github.flowablepubsub.lab.QueryLimits;
import io.github.flowablepubsub.operations.CauseTexts.Part;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CauseTextsTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    Order 7 was cancelled | Order SO-4711 was cancelled
                    No instance 3f9a1c2e-aaaa-11ef-b864-0242ac120002. | No instance deadbeef-0001-11ef-cafe-facefacefa0e.
                    Balance is -1,234.50 | Balance is 3
                    Closed since 2026-01-31T12:00:00.123Z | Closed since 2027-02-01T08:15:00+01:00
                    No account for ann@example.com | No account for bob.b@shop.test
                    Items [1, 2, 3] are gone | Items [7] are gone
                    GET https://shop.test/orders/17 failed | GET https://shop.test/orders/A4 failed
                    HTTP 404 for order 200 | HTTP 404 for order 503
                    GET http://10.0.0.1/status/404 failed | GET http://192.0.2.7/status/503 failed
                    No status 4711 | No status 5000
                    订单4711已取消 | 订单12已取消
                    Costs $1 \\ 4 | Costs $25 \\ 9
                    """)
    void textsThatDifferInIdsAndNumbersHaveOneCause(String one, String other) {
        assertThat(split(List.of(one, other)))
                .extracting(Part::texts, Part::mixed)
                .containsExactly(tuple(2, false));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    Order was cancelled | Price list is not loaded
                    Order 7 was cancelled | Order 7 was shipped
                    Variable 'amount' is missing | Variable 'price' is missing
                    GET https://shop.test/orders/17 failed | GET https://shop.test/prices/17 failed
                    error:cancelled,order:17 | error:unpriced,order:17
                    HTTP 404 | HTTP 503
                    HTTP404 | HTTP503
                    Got HTTP/1.1 404. | Got HTTP/1.1 503.
                    Order 7: status code: 404 | Order 7: status code: 503
                    {"status":404} | {"status":503}
                    Server returned HTTP response code: 404 | Server returned HTTP response code: 503
                    订单4711已取消 | 价格表4711未加载
                    '' | Closed
                    """)
    void otherTextsHaveTwo(String one, String other) {
        assertThat(split(List.of(one, other, one)))
                .extracting(Part::members)
                .containsExactly(List.of(one, one), List.of(other));
    }

    @Test
    void manyTextsThatOccurOnceShareAMixedGroup() {
        List<String> names = List.of("No Ann", "No Bob", "No Cem", "No Dia");

        assertThat(split(names.subList(0, 3))).hasSize(3).noneMatch(Part::mixed);
        assertThat(split(Stream.concat(names.stream(), Stream.of("Closed", "Closed"))
                        .toList()))
                .extracting(Part::members, Part::mixed)
                .containsExactly(tuple(names, true), tuple(List.of("Closed", "Closed"), false));
    }

    @Test
    void theSmallestOfTooManyGroupsAreMixed() {
        int limit = QueryLimits.of("operations.CauseTexts.MAX_WORDINGS");
        List<String> texts = IntStream.rangeClosed(2, limit + 3)
                .boxed()
                .flatMap(size -> Stream.generate(() -> "x".repeat(size)).limit(size))
                .toList();

        assertThat(split(texts))
                .hasSize(limit + 1)
                .filteredOn(Part::mixed)
                .extracting(Part::members)
                .containsExactly(texts.subList(0, 5));
        assertThat(split(texts.subList(2, texts.size()))).hasSize(limit + 1).noneMatch(Part::mixed);
    }

    @Test
    void aVeryLongTextIsRead() {
        assertThat(split(List.of("1, ".repeat(100_000) + "a1.".repeat(100_000) + 1, "1, 2")))
                .hasSize(1);
    }

    private static List<Part<String>> split(List<String> texts) {
        return new CauseTexts(() -> "secret").split(texts, text -> text);
    }
}

package io.github.flowablepubsub.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.store.InstanceMapper.VariableText;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyGuessesTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            {"id":"J-1"} | J-1
            {"id":"a\\"b"} | a"b
            {"id":"DOMAIN\\\\user"} | DOMAIN\\user
            {"id":"K\\u00f6ln"} | Köln
            { "id": "J-1" } | J-1
            {"id":-17.50} | -17.50
            {"id":1E+3} | 1E+3
            {"id":12345678901234567890} | 12345678901234567890
            {"id":true} | true
            {"id":{"id":"inner"}} | inner
            [{"id":"first"},{"lines":[{"id":"nested"}]}] | nested
            {"id":"J-1","note":"cut o | J-1
            no JSON | no JSON
            """)
    void theFieldOfAJsonVariableIsACandidateForTheKey(String stored, String key) {
        List<VariableText> variables = List.of(new VariableText("1", "1", "order", stored));

        assertThat(KeyGuesses.combinations(Map.of("key", "${order.id}"), variables, null))
                .contains(Map.of("key", key));
    }
}

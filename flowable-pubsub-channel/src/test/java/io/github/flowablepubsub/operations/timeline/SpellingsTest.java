package io.github.flowablepubsub.operations.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Allocations;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SpellingsTest {

    private static final String TYPED = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz-_./ ";

    @Tag("flat-cost")
    @ParameterizedTest
    @ValueSource(strings = {"order", "a1-B2", "47110"})
    void aKeyOfTenTimesTheLengthCostsAtMostTwelveTimesTheMemory(String part) {
        long ofShort = Allocations.of(() -> Spellings.variants(part.repeat(5)));
        long ofLong = Allocations.of(() -> Spellings.variants(part.repeat(50)));

        assertThat(ofLong).isLessThan(12 * ofShort).isLessThan(20_000_000);
    }

    @Test
    void theVariantsAreAllAlikeKeysThatAreOneTypoAway() {
        Random random = new Random(1);
        String characters = "abOoIl10147ßÄ-_ /";
        for (int run = 0; run < 30; run++) {
            String key = random.ints(1 + random.nextInt(24), 0, characters.length())
                    .mapToObj(i -> characters.substring(i, i + 1))
                    .collect(Collectors.joining())
                    .strip();
            List<String> typos = new ArrayList<>(KeySearch.wordSpellings(key));
            for (int i = 0; i <= key.length(); i++) {
                String before = key.substring(0, i);
                String after = key.substring(Math.min(i + 1, key.length()));
                typos.add(before + after);
                if (!after.isEmpty()) {
                    typos.add(before + after.charAt(0) + key.charAt(i) + after.substring(1));
                }
                for (int letter = 0; letter < TYPED.length(); letter++) {
                    typos.add(before + TYPED.charAt(letter) + after);
                    typos.add(before + TYPED.charAt(letter) + key.substring(i));
                }
            }
            typos.removeIf(typo -> !Spellings.areAlike(key, typo));

            assertThat(Spellings.variants(key)).as(key).hasSameElementsAs(typos);
        }
    }

    @Test
    void onlyTwoNeighbouringLettersMayBeSwapped() {
        assertThat(Spellings.areAlike("order-47", "odrer-47")).isTrue();
        assertThat(Spellings.areAlike("order-47", "order-74")).isFalse();
        assertThat(Spellings.areAlike("order-47", "odrre-47")).isFalse();
        assertThat(Spellings.areAlike("order", "or")).isFalse();
    }

    @Test
    void theLastWordsOfALongKeyAreSpelledInEachCase() {
        assertThat(KeySearch.wordSpellings("ab-cd")).hasSize(9).contains("AB-cd", "ab-Cd");
        assertThat(KeySearch.wordSpellings("ab-".repeat(50) + "cd"))
                .hasSize(102)
                .contains("ab-".repeat(49) + "AB-Cd");
    }
}

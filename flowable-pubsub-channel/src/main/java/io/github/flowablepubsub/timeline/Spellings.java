package io.github.flowablepubsub.timeline;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides whether two correlation keys are the same key, spelled differently. Keys with different numbers never count
 * as the same, because with sequential numbering a similar number belongs to another order.
 */
final class Spellings {

    private static final Pattern SEPARATOR = Pattern.compile("[^\\p{L}\\p{N}]+");

    /** Matches a separator that does not stand between two numbers. */
    private static final Pattern OPTIONAL_SEPARATOR = Pattern.compile("(?<!\\d)-|-(?!\\d)");

    private static final int MAX_VARIANTS = 5000;
    private static final String ALPHABET = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz-_./ ";

    private Spellings() {}

    /**
     * Returns the variants of a correlation key that differ from it in case, in surrounding whitespace or by one typo,
     * the likelier ones first.
     */
    static List<String> variants(String received) {
        String key = received.strip();
        Set<String> variants = new LinkedHashSet<>(KeySearch.wordSpellings(key));
        for (int i = 0; i < key.length(); i++) {
            variants.add(key.substring(0, i) + key.substring(i + 1));
            if (i > 0) {
                variants.add(swapped(key, i));
            }
        }
        for (int letter = 0; letter < ALPHABET.length(); letter++) {
            char typed = ALPHABET.charAt(letter);
            variants.add(key + typed);
            for (int i = 0; i < key.length(); i++) {
                variants.add(key.substring(0, i) + typed + key.substring(i + 1));
                variants.add(key.substring(0, i) + typed + key.substring(i));
            }
        }
        return variants.stream()
                .filter(variant -> areAlike(key, variant))
                .limit(MAX_VARIANTS)
                .toList();
    }

    /** Returns whether the keys differ only in case, separators, look-alike characters, or by two swapped letters. */
    static boolean areAlike(String one, String other) {
        String first = withDashes(one);
        String second = withDashes(other);
        return asRead(first).equals(asRead(second))
                || asRead(compact(first)).equals(asRead(compact(second)))
                || withSwappedLetters(first).anyMatch(second::equals);
    }

    private static String withDashes(String key) {
        return SEPARATOR.matcher(key.strip().toLowerCase(Locale.ROOT)).replaceAll("-");
    }

    private static String compact(String key) {
        return OPTIONAL_SEPARATOR.matcher(key).replaceAll("");
    }

    /** Replaces letters with the digits that they resemble: o with 0, and i and l with 1. */
    private static String asRead(String key) {
        return key.replace('o', '0').replace('i', '1').replace('l', '1');
    }

    private static Stream<String> withSwappedLetters(String key) {
        return IntStream.range(1, key.length())
                .filter(i -> Character.isLetter(key.charAt(i - 1)) && Character.isLetter(key.charAt(i)))
                .mapToObj(i -> swapped(key, i));
    }

    /** Returns the key with the character at an index and the one before it swapped. */
    private static String swapped(String key, int index) {
        return key.substring(0, index - 1) + key.charAt(index) + key.charAt(index - 1) + key.substring(index + 1);
    }
}

package io.github.flowablepubsub.operations.timeline;

import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Decides whether two correlation keys are the same key, spelled differently. Keys with different numbers never count
 * as the same, because with sequential numbering a similar number belongs to another order.
 */
final class Spellings {

    private static final Pattern SEPARATOR = Pattern.compile("[^\\p{L}\\p{N}]+");

    /** Matches a separator that does not stand between two numbers. */
    private static final Pattern OPTIONAL_SEPARATOR = Pattern.compile("(?<!\\d)-|-(?!\\d)");

    private static final int MAX_VARIANTS = 5000;

    /** The characters on each side of a typo that are compared: enough to see past a run of separators. */
    private static final int CONTEXT = 6;

    private static final String ALPHABET = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz-_./ ";

    private Spellings() {}

    /**
     * Returns the variants of a correlation key that differ from it in case, in surrounding whitespace or by one typo,
     * the likelier ones first.
     */
    static List<String> variants(String received) {
        String key = received.strip();
        Set<String> variants = new LinkedHashSet<>(KeySearch.wordSpellings(key));
        variants.removeIf(variant -> !areAlike(key, variant));
        for (int i = 0; i < key.length(); i++) {
            addIfAlike(variants, key, i, i + 1, "");
            if (i > 0) {
                addIfAlike(variants, key, i - 1, i + 1, swapped(key.substring(i - 1, i + 1), 1));
            }
        }
        String read = asRead(key);
        for (int letter = 0; letter < ALPHABET.length(); letter++) {
            String typed = ALPHABET.substring(letter, letter + 1);
            boolean separator = SEPARATOR.matcher(typed).matches();
            char typedAsRead = asRead(typed).charAt(0);
            for (int i = 0; i <= key.length(); i++) {
                if (i < key.length() && (separator || read.charAt(i) == typedAsRead)) {
                    addIfAlike(variants, key, i, i + 1, typed);
                }
                if (separator) {
                    addIfAlike(variants, key, i, i, typed);
                }
            }
        }
        return List.copyOf(variants);
    }

    /** Adds the key with a part replaced. Only the part's surroundings are compared, so a long key costs no more. */
    private static void addIfAlike(Set<String> variants, String key, int from, int to, String typed) {
        if (variants.size() >= MAX_VARIANTS) {
            return;
        }
        int start = Math.max(0, from - CONTEXT);
        int end = Math.min(key.length(), to + CONTEXT);
        if (areAlike(key.substring(start, end), key.substring(start, from) + typed + key.substring(to, end))) {
            variants.add(key.substring(0, from) + typed + key.substring(to));
        }
    }

    /** Returns whether the keys differ only in case, separators, look-alike characters, or by two swapped letters. */
    static boolean areAlike(String one, String other) {
        String first = withDashes(one);
        String second = withDashes(other);
        return asRead(first).equals(asRead(second))
                || asRead(compact(first)).equals(asRead(compact(second)))
                || hasSwappedLetters(first, second);
    }

    private static String withDashes(String key) {
        return SEPARATOR.matcher(key.strip().toLowerCase(Locale.ROOT)).replaceAll("-");
    }

    private static String compact(String key) {
        return OPTIONAL_SEPARATOR.matcher(key).replaceAll("");
    }

    /** Returns the key in lower case, with the digits that its letters resemble: 0 for o, and 1 for i and l. */
    private static String asRead(String key) {
        char[] read = key.toCharArray();
        for (int i = 0; i < read.length; i++) {
            char lower = Character.toLowerCase(read[i]);
            read[i] = switch (lower) {
                case 'o' -> '0';
                case 'i', 'l' -> '1';
                default -> lower;
            };
        }
        return new String(read);
    }

    private static boolean hasSwappedLetters(String key, String other) {
        int second = Arrays.mismatch(key.toCharArray(), other.toCharArray()) + 1;
        return second > 0
                && second < key.length()
                && Character.isLetter(key.charAt(second - 1))
                && Character.isLetter(key.charAt(second))
                && swapped(key, second).equals(other);
    }

    /** Returns the key with the character at an index and the one before it swapped. */
    private static String swapped(String key, int index) {
        return key.substring(0, index - 1) + key.charAt(index) + key.charAt(index - 1) + key.substring(index + 1);
    }
}

package io.github.flowablepubsub.support;

import com.google.common.base.CharMatcher;
import io.github.flowablepubsub.Internal;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds the known name that is closest to a misspelled name, for "did you mean" hints. */
@Internal
public final class NearMiss {

    /** Longer texts are not compared, because the cost grows with the product of the lengths. */
    private static final int MAX_LENGTH = 255;

    private static final CharMatcher SEPARATORS = CharMatcher.anyOf("_-@ .");
    private static final CharMatcher DIGITS = CharMatcher.inRange('0', '9');
    private static final Pattern WORD_BOUNDARY = Pattern.compile("[-_ .]+|(?<=[a-z0-9])(?=[A-Z])");

    private NearMiss() {}

    /** Normalizes a name, so that {@code orderId}, {@code OrderID} and {@code order_id} are equal. */
    public static String normalize(String name) {
        return SEPARATORS.removeFrom(name).toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the candidate that differs from a field's name by one typo, or by words at its start or end. Is strict, so
     * that {@code note} is not taken for {@code date}, nor {@code line1} for {@code line2}.
     */
    public static Optional<String> renamed(String name, Collection<String> candidates) {
        return candidates.stream()
                .filter(other ->
                        hasPart(name, other) || hasPart(other, name) || isTypo(normalize(name), normalize(other)))
                .min(Comparator.comparingInt(other -> distance(name, other)));
    }

    /** Short words, such as {@code id}, are part of too many names to count. */
    private static boolean hasPart(String name, String part) {
        return WORD_BOUNDARY
                .matcher(name)
                .results()
                .flatMap(at -> Stream.of(name.substring(0, at.start()), name.substring(at.end())))
                .map(NearMiss::normalize)
                .anyMatch(words -> words.length() > 2 && words.equals(normalize(part)));
    }

    /** In a short name, a changed letter usually makes another word. */
    private static boolean isTypo(String a, String b) {
        if (Math.abs(a.length() - b.length()) > 1
                || Math.min(a.length(), b.length()) < (a.length() == b.length() ? 5 : 3)
                || !DIGITS.retainFrom(a).equals(DIGITS.retainFrom(b))) {
            return false;
        }
        int distance = distance(a, b);
        return distance == 1
                || (distance == 2
                        && Arrays.equals(
                                a.chars().sorted().toArray(), b.chars().sorted().toArray()));
    }

    /** Returns the most similar candidate, unless it differs in more than about a quarter of the characters. */
    public static Optional<String> closest(String typed, Collection<String> candidates) {
        return closest(typed, candidates, UnaryOperator.identity());
    }

    /** Returns the most similar candidate, comparing only the part of each name that the function selects. */
    public static Optional<String> closest(String typed, Collection<String> candidates, UnaryOperator<String> part) {
        String wanted = part.apply(typed);
        if (wanted.length() > MAX_LENGTH) {
            return Optional.empty();
        }
        int tolerance = 1 + wanted.length() / 4;
        return candidates.stream()
                .filter(candidate -> Math.abs(part.apply(candidate).length() - wanted.length()) <= tolerance)
                .filter(candidate -> distance(wanted, part.apply(candidate)) <= tolerance)
                .min(Comparator.comparingInt(candidate -> distance(wanted, part.apply(candidate))));
    }

    /**
     * Returns the candidate that a name is a typo of, as {@code payed} is of {@code paid}. A related name, such as
     * {@code unpaid} or {@code paidV2}, is no typo.
     */
    public static Optional<String> misspelt(String typed, Collection<String> candidates) {
        return closest(typed, candidates)
                .filter(meant -> distance(typed, meant) <= 2)
                .filter(meant ->
                        !typed.contains(meant) && !typed.replaceAll("\\d", "").equals(meant.replaceAll("\\d", "")));
    }

    /** Returns the Levenshtein distance of two texts, ignoring case. */
    public static int distance(String one, String other) {
        String a = one.toLowerCase(Locale.ROOT);
        String b = other.toLowerCase(Locale.ROOT);
        int[] above = IntStream.rangeClosed(0, b.length()).toArray();
        for (int i = 1; i <= a.length(); i++) {
            int[] row = new int[above.length];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int changed = above[j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                row[j] = Math.min(changed, 1 + Math.min(above[j], row[j - 1]));
            }
            above = row;
        }
        return above[b.length()];
    }
}

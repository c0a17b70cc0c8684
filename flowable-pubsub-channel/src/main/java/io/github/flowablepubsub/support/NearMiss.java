package io.github.flowablepubsub.support;

import io.github.flowablepubsub.Internal;
import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Finds the known name that is closest to a misspelled name, for "did you mean" hints. */
@Internal
public final class NearMiss {

    /** Longer texts are not compared, because the cost grows with the product of the lengths. */
    private static final int MAX_LENGTH = 255;

    private NearMiss() {}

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

package io.github.flowablepubsub.operations.timeline;

import io.github.flowablepubsub.operations.instances.InstanceKeys;
import io.github.flowablepubsub.store.InstanceMapper;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.jspecify.annotations.Nullable;

/**
 * Finds the stored correlation and business keys that match a search text, ignoring case. The database indexes are
 * case-sensitive, so the search seeks each index from one upper/lower-case variant ("spelling") of the text to the
 * next. It never scans all messages or instances.
 */
final class KeySearch {
    static final int MAX_KEYS = 20;
    private static final int MAX_SEEKS = 100;
    private static final int MAX_SPELLINGS = 100;

    /** Matches a run of letters with the non-letters that follow it, or a run of non-letters alone. */
    private static final Pattern WORD = Pattern.compile("\\p{L}+\\P{L}*|\\P{L}+");

    private final InstanceMapper mapper;
    private final InstanceKeys correlations;
    private final String text;

    KeySearch(InstanceMapper mapper, InstanceKeys correlations, String text) {
        this.mapper = mapper;
        this.correlations = correlations;
        this.text = text;
    }

    /**
     * Returns the keys of messages, operator actions and instances that begin with the search text. Returns at most
     * {@link #MAX_KEYS} + 1 keys, so that the caller can tell whether the list is truncated.
     */
    List<String> storedKeys() {
        Set<String> keys = new TreeSet<>();
        // A linguistic database collation sorts a key's upper/lower-case variants together, lower case first.
        Set<String> prefixes = new LinkedHashSet<>(List.of(text.toLowerCase(Locale.ROOT), text));
        for (String key : seek()) {
            keys.add(key);
            prefixes.add(key.substring(0, text.length()));
        }
        String pattern = text.replaceAll("([!%_])", "!$1") + "%";
        prefixes.stream()
                .limit(MAX_KEYS)
                .forEach(prefix -> keys.addAll(mapper.keysFrom(prefix, pattern, MAX_KEYS + 1)));
        return keys.stream()
                .sorted(Comparator.comparing(key -> !key.equalsIgnoreCase(text)))
                .limit(MAX_KEYS + 1)
                .toList();
    }

    /**
     * Returns the case variants of the search text that running instances have as a correlation key or in a variable.
     * If there are none, returns those in the variables of ended instances.
     */
    List<String> keysOfInstances() {
        List<String> subscribed = correlations.subscribed(wordSpellings(text));
        List<String> running = subscribed.isEmpty() ? correlations.variableSpellings(text, MAX_KEYS) : subscribed;
        return running.isEmpty() && hasHistory() ? correlations.endedSpellings(text, MAX_KEYS) : running;
    }

    private static boolean hasHistory() {
        return CommandContextUtil.getProcessEngineConfiguration().isDbHistoryUsed();
    }

    /** Returns, for each upper/lower-case variant of the search text, the first stored key that begins with it. */
    private Set<String> seek() {
        boolean history = hasHistory();
        Set<String> seen = new TreeSet<>(mapper.firstKeysFrom(text.toLowerCase(Locale.ROOT), history));
        String from = spellingAbove("");
        for (int seeks = 0; from != null && seeks < MAX_SEEKS; seeks++) {
            NavigableSet<String> next = new TreeSet<>(mapper.firstKeysFrom(from, history));
            if (next.isEmpty()) {
                break;
            }
            seen.addAll(next);
            // Never seek backwards: with a linguistic collation, the next key can sort below "from" in binary order.
            from = spellingAbove(next.first().compareTo(from) > 0 ? next.first() : from);
        }
        seen.removeIf(key -> !key.regionMatches(true, 0, text, 0, text.length()));
        return seen;
    }

    /**
     * Returns the first upper/lower-case variant of the search text that sorts after the key in binary order; null if
     * there is none.
     */
    private @Nullable String spellingAbove(String key) {
        int common = 0;
        while (common < Math.min(key.length(), text.length()) && cases(common).contains(key.charAt(common))) {
            common++;
        }
        for (int i = Math.min(common, text.length() - 1); i >= 0; i--) {
            Character higher = i < key.length() ? cases(i).higher(key.charAt(i)) : cases(i).first();
            if (higher != null) {
                StringBuilder spelling = new StringBuilder(key.substring(0, i)).append(higher);
                for (int rest = i + 1; rest < text.length(); rest++) {
                    spelling.append(cases(rest).first());
                }
                return spelling.toString();
            }
        }
        return null;
    }

    private NavigableSet<Character> cases(int index) {
        char typed = text.charAt(index);
        return new TreeSet<>(List.of(typed, Character.toUpperCase(typed), Character.toLowerCase(typed)));
    }

    /**
     * Returns upper/lower-case variants of the text, in which each word is unchanged, in upper case, in lower case or
     * capitalized.
     */
    static Set<String> wordSpellings(String text) {
        List<String> spellings = List.of("");
        List<String> words =
                WORD.matcher(text).results().map(MatchResult::group).toList();
        // Only the last words vary within the limit, so the others are not combined.
        int fixed = words.size();
        while (fixed > 0 && spellings.size() < MAX_SPELLINGS) {
            List<String> ends = spellings;
            spellings = spellingsOf(words.get(--fixed))
                    .flatMap(word -> ends.stream().map(word::concat))
                    .limit(MAX_SPELLINGS)
                    .toList();
        }
        String start = String.join("", words.subList(0, fixed));
        Set<String> all = new LinkedHashSet<>(spellingsOf(text).toList());
        spellings.forEach(end -> all.add(start + end));
        return all;
    }

    private static Stream<String> spellingsOf(String word) {
        String lower = word.toLowerCase(Locale.ROOT);
        String capitalized = lower.isEmpty() ? lower : Character.toUpperCase(lower.charAt(0)) + lower.substring(1);
        return Stream.of(word, word.toUpperCase(Locale.ROOT), lower, capitalized)
                .distinct();
    }
}

package io.github.flowablepubsub.operations;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Suppliers;
import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import io.github.flowablepubsub.Internal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tells the causes of failed messages or jobs apart by their error texts, but not by the ids and numbers in them.
 * "Order A-17 was cancelled" and "Order A-4711 was cancelled" have the same <i>wording</i>, and so one cause.
 */
@Internal
public final class CauseTexts {

    private static final String MIXED = "mixed";
    private static final int ID_LENGTH = 12;
    private static final int MAX_WORDINGS = 10;

    /** More wordings that occur only once suggest that the texts quote names, so each would get a group of its own. */
    private static final int MAX_SINGLES = 3;

    /**
     * Matches an e-mail address, or a word. Only ASCII letters count, because a sentence in a script without spaces
     * would otherwise be one word.
     */
    private static final Pattern WORD = Pattern.compile("(?<![\\w.+-])[\\w.+-]++@[\\w.-]++|[\\w\\p{Nd}-]++");

    private static final Pattern PART_OF_ID = Pattern.compile("[\\p{Nd}@]");

    /** Matches the masked parts of one number, time or list. */
    private static final Pattern JOINED = Pattern.compile("#(?:[.,:+ ]++#)++");

    /** Matches an HTTP status, which is a number but names a cause. Flowable's HTTP task reports it as "HTTP503". */
    private static final Pattern STATUS = Pattern.compile(
            "(?i)\\b(?:HTTP(?:/\\d(?:\\.\\d)?)?|status|(?:status|response)[ _]?code)[ :=\"'(\\[]{0,4}([1-5]\\d\\d)\\b");

    /** Stands in if someone has deleted the database's secret. The ids then differ between nodes. */
    private static final String NODE_SECRET = UUID.randomUUID().toString();

    /**
     * The members that have one wording, or those whose wordings get no group of their own.
     *
     * @param texts the number of different texts, counting ids and numbers
     */
    public record Part<T>(String id, int texts, List<T> members) {
        public boolean mixed() {
            return id.equals(MIXED);
        }
    }

    private final Supplier<HashFunction> hash;

    /**
     * Creates an instance that reads the secret when it first needs it.
     *
     * @param secret keys the hash of a wording. Users who may not see the texts see the ids, and could test their
     *     guesses against a plain hash
     */
    public CauseTexts(Supplier<@Nullable String> secret) {
        this.hash = Suppliers.memoize(() -> Hashing.hmacSha256(
                Objects.requireNonNullElse(secret.get(), NODE_SECRET).getBytes(UTF_8)));
    }

    /** Splits the failures of one activity and exception type by their wordings. Each part keeps their sequence. */
    public <T> List<Part<T>> split(List<T> members, Function<T, String> textOf) {
        List<String> texts = members.stream().map(textOf).toList();
        Map<String, String> wordings = new HashMap<>();
        Map<String, Integer> sizes = new LinkedHashMap<>();
        texts.forEach(text -> sizes.merge(wordings.computeIfAbsent(text, CauseTexts::wording), 1, Integer::sum));
        Map<String, String> ids = separate(sizes).stream().collect(Collectors.toMap(each -> each, this::hashOf));
        Map<String, List<Integer>> parts = new LinkedHashMap<>();
        for (int i = 0; i < members.size(); i++) {
            parts.computeIfAbsent(ids.getOrDefault(wordings.get(texts.get(i)), MIXED), id -> new ArrayList<>())
                    .add(i);
        }
        return parts.entrySet().stream()
                .map(part -> new Part<>(
                        part.getKey(),
                        (int) part.getValue().stream()
                                .map(texts::get)
                                .distinct()
                                .count(),
                        part.getValue().stream().map(members::get).toList()))
                .toList();
    }

    /** Returns the wordings that get a group of their own. A single other one would be no mixture, so it does too. */
    private static Set<String> separate(Map<String, Integer> sizes) {
        boolean manySingles = sizes.values().stream().filter(size -> size == 1).count() > MAX_SINGLES;
        Set<String> largest = sizes.entrySet().stream()
                .filter(wording -> wording.getValue() > 1 || !manySingles)
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .limit(MAX_WORDINGS)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        return sizes.size() - largest.size() == 1 ? sizes.keySet() : largest;
    }

    /** Returns an id of a failure's place and wording. It is the same on every node, and does not reveal the text. */
    String idOf(String place, String text) {
        return hashOf(place + "\n" + wording(text));
    }

    private String hashOf(String wording) {
        return hash.get().hashString(wording, UTF_8).toString().substring(0, ID_LENGTH);
    }

    /** Replaces each word that has a digit, and each e-mail address, with "#". Appends the HTTP statuses. */
    private static String wording(String text) {
        String masked = WORD.matcher(text)
                .replaceAll(word -> PART_OF_ID.matcher(word.group()).find() ? "#" : "$0");
        return JOINED.matcher(masked).replaceAll("#")
                + STATUS.matcher(text)
                        .results()
                        .map(status -> "\n" + status.group(1))
                        .collect(Collectors.joining());
    }
}

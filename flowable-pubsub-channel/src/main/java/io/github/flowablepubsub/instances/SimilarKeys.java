package io.github.flowablepubsub.instances;

import com.google.common.base.CharMatcher;
import com.google.common.collect.Iterables;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceMapper.Cutoff;
import io.github.flowablepubsub.store.InstanceMapper.WaitRow;
import io.github.flowablepubsub.support.NearMiss;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the instances that wait for a message's event with nearly the message's key. Subscriptions hold only a hash of
 * their key, so it looks up the hashes of the keys that are one typo away, which works among any number of instances.
 * For keys with more typos, and for plain BPMN messages, it also compares the newest waits.
 */
final class SimilarKeys {
    private static final int MAX_RESULTS = 5;
    private static final int MAX_VARIANTS = 5000;
    private static final int HASHES_PER_QUERY = 1000;
    private static final int MAX_COMPARED = 500;
    private static final String ALPHABET = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz-_./ ";

    private final InboxSession session;
    private final ChannelRegistry channels;

    SimilarKeys(InboxSession session, ChannelRegistry channels) {
        this.session = session;
        this.channels = channels;
    }

    List<WaitingInstance> find(long row) {
        InboxMessage message = session.operators().message(row);
        if (message == null || message.correlationKey() == null || message.eventKey() == null) {
            return List.of();
        }
        String event = channels.find(message.channel())
                .map(channel -> channel.config().correlation())
                .map(target -> target.messageName())
                .orElse(message.eventKey());
        WaitQuery query = new WaitQuery(session, channels, null);
        List<Expectation> groups = query.expectations().stream()
                .filter(group -> group.event().equals(event))
                .filter(group -> message.tenantId().isEmpty()
                        || message.tenantId().equals(group.point().group().tenantId()))
                .toList();
        if (groups.isEmpty()) {
            return List.of();
        }
        List<Cutoff> all = query.cutoffs(groups);
        Map<String, String> keysByHash = hashes(variants(message.correlationKey()), groups);
        Set<WaitRow> rows = new LinkedHashSet<>(query.newest(all, MAX_COMPARED));
        for (List<String> hashes : Iterables.partition(keysByHash.keySet(), HASHES_PER_QUERY)) {
            rows.addAll(session.instances().waitsWith(all, hashes, WaitQuery.hasCases(), MAX_COMPARED));
        }
        return closest(message.correlationKey(), query.describe(new ArrayList<>(rows), keysByHash));
    }

    private static Map<String, String> hashes(List<String> keys, List<Expectation> groups) {
        Set<Set<String>> parameters = groups.stream()
                .map(group -> group.point().parameters().keySet())
                .collect(Collectors.toSet());
        Set<String> single = parameters.stream()
                .filter(names -> names.size() == 1)
                .flatMap(Set::stream)
                .collect(Collectors.toSet());
        Map<String, String> keysByHash = new HashMap<>();
        keys.forEach(key -> CorrelationLookup.hashes(key, single).forEach(hash -> keysByHash.put(hash, key)));
        return keysByHash;
    }

    /** Returns the keys that differ in case or by one typo, the likelier ones first. */
    private static List<String> variants(String key) {
        Set<String> variants = new LinkedHashSet<>(KeySearch.wordSpellings(key));
        for (int i = 0; i < key.length(); i++) {
            variants.add(key.substring(0, i) + key.substring(i + 1));
            if (i > 0) {
                variants.add(key.substring(0, i - 1) + key.charAt(i) + key.charAt(i - 1) + key.substring(i + 1));
            }
        }
        for (int letter = 0; letter < ALPHABET.length() && variants.size() < MAX_VARIANTS; letter++) {
            char typed = ALPHABET.charAt(letter);
            variants.add(key + typed);
            for (int i = 0; i < key.length(); i++) {
                variants.add(key.substring(0, i) + typed + key.substring(i + 1));
                variants.add(key.substring(0, i) + typed + key.substring(i));
            }
        }
        return variants.stream().limit(MAX_VARIANTS).toList();
    }

    /** Keeps the waits with the most similar keys. Running numbers have many neighbours, which would bury those. */
    private static List<WaitingInstance> closest(String key, List<WaitingInstance> waits) {
        List<WaitingInstance> others = waits.stream()
                .filter(wait -> wait.correlationKey() != null && !key.equals(wait.correlationKey()))
                .filter(wait -> NearMiss.closest(key, List.of(keyOf(wait)), SimilarKeys::asRead)
                        .isPresent())
                .toList();
        int best = others.stream()
                .mapToInt(wait -> distance(key, keyOf(wait)))
                .min()
                .orElse(0);
        return others.stream()
                .filter(wait -> distance(key, keyOf(wait)) == best)
                .sorted(Comparator.comparing((WaitingInstance wait) -> !hasSameCharacters(key, keyOf(wait)))
                        .thenComparing(SimilarKeys::keyOf))
                .limit(MAX_RESULTS)
                .toList();
    }

    private static String keyOf(WaitingInstance wait) {
        return Objects.requireNonNull(wait.correlationKey());
    }

    /** Returns the edit distance, in which look-alike characters are equal and swapped ones are a single typo. */
    private static int distance(String one, String other) {
        int edits = NearMiss.distance(asRead(one), asRead(other));
        return edits == 2 && hasSameCharacters(one, other) ? 1 : edits;
    }

    private static boolean hasSameCharacters(String one, String other) {
        return Arrays.equals(
                one.chars().sorted().toArray(), other.chars().sorted().toArray());
    }

    /** Replaces the letters that are mistaken for digits. */
    private static String asRead(String key) {
        return CharMatcher.anyOf("il").replaceFrom(key.toLowerCase(Locale.ROOT).replace('o', '0'), '1');
    }
}

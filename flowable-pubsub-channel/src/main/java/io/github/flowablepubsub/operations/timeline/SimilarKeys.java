package io.github.flowablepubsub.operations.timeline;

import com.google.common.collect.Iterables;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.delivery.correlation.KeyParts;
import io.github.flowablepubsub.delivery.correlation.NullKeys;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.operations.instances.Expectation;
import io.github.flowablepubsub.operations.instances.WaitQuery;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceMapper.Cutoff;
import io.github.flowablepubsub.store.InstanceMapper.WaitRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the instances that a message may have been meant for: they wait for the message's event, but with a differently
 * spelled or null correlation key.
 *
 * <p>Event subscriptions store only a hash of the key. The search therefore looks up the hash of each spelling that is
 * one typo away, which works for any number of instances. To cover other spellings and plain BPMN messages, the search
 * also compares the keys of the newest waits.
 */
@Internal
public final class SimilarKeys {
    private static final int MAX_RESULTS = 5;
    private static final int HASHES_PER_QUERY = 1000;
    private static final int MAX_COMPARED = 500;

    private final InboxSession session;
    private final ChannelRegistry channels;

    public SimilarKeys(InboxSession session, ChannelRegistry channels) {
        this.session = session;
        this.channels = channels;
    }

    public List<WaitingInstance> find(long row) {
        InboxMessage message = session.operators().message(row);
        if (message == null || message.correlationKey() == null || message.eventKey() == null) {
            return List.of();
        }
        String key = Keys.original(message.correlationKey());
        String event = channels.find(message.channel())
                .map(channel -> channel.config().messageOf(message.eventKey()))
                .orElse(message.eventKey());
        WaitQuery query = new WaitQuery(session, channels, null);
        List<Expectation> groups = query.expectations().stream()
                .filter(group -> group.event().equals(event) && !group.point().isOfLookup())
                .filter(group -> message.tenantId().isEmpty()
                        || message.tenantId().equals(group.point().group().tenantId()))
                .toList();
        if (groups.isEmpty()) {
            return List.of();
        }
        List<Cutoff> all = query.cutoffs(groups);
        List<WaitRow> nullKeys = query.keys().havingValuesOf(message.correlationKey(), withNullKey(query, groups));
        if (!nullKeys.isEmpty()) {
            return query.describe(nullKeys.subList(0, Math.min(MAX_RESULTS, nullKeys.size())), Map.of());
        } else if (new TimelineSearch(session, channels).hasInstance(message.correlationKey())) {
            return List.of();
        }
        Map<String, String> keysByHash = hashes(Spellings.variants(key), groups);
        Set<WaitRow> rows = new LinkedHashSet<>(query.newest(all, MAX_COMPARED));
        for (List<String> hashes : Iterables.partition(keysByHash.keySet(), HASHES_PER_QUERY)) {
            rows.addAll(session.instances().waitsWith(all, hashes, Definitions.hasCases(), MAX_COMPARED));
        }
        return ofOnlySpelling(key, query.describe(new ArrayList<>(rows), keysByHash));
    }

    private List<WaitRow> withNullKey(WaitQuery query, List<Expectation> groups) {
        Set<String> hashes = groups.stream()
                .map(group -> NullKeys.hashOfNullKey(group.point().parameters()))
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
        return hashes.isEmpty()
                ? List.of()
                : query.known(session.instances()
                        .waitsWith(query.cutoffs(groups), hashes, Definitions.hasCases(), MAX_COMPARED));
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
        keys.forEach(key -> KeyParts.hashes(key, single).forEach(hash -> keysByHash.put(hash, key)));
        return keysByHash;
    }

    /** Returns the waits whose correlation key resembles the given key; empty if several different keys resemble it. */
    private static List<WaitingInstance> ofOnlySpelling(String key, List<WaitingInstance> waits) {
        List<WaitingInstance> alike = waits.stream()
                .filter(wait ->
                        wait.correlationKey() != null && Spellings.areAlike(key, Keys.original(wait.correlationKey())))
                .toList();
        boolean standsOut =
                alike.stream().map(WaitingInstance::correlationKey).distinct().count() == 1;
        return standsOut ? alike.stream().limit(MAX_RESULTS).toList() : List.of();
    }
}

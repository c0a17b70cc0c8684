package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.store.InboxMapper.Holder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The other messages that have the deduplication key for which a message was parked: the key's holder, and further
 * conflicts with it. See {@link DeduplicationKeys}.
 *
 * @param rows the ids of their rows, the holder's first
 * @param holderGone whether the holder's row was removed
 * @param complete false if there may be further such rows
 */
@Internal
public record ContestedKey(List<Long> rows, boolean holderGone, boolean complete) {

    private static final int MAX_CONFLICTS = 10;

    /** What a derived key adds to the contested key and its separator: a body's hash, and perhaps an event key. */
    private static final Pattern DERIVED = Pattern.compile("[0-9a-f]{64}(#.*)?", Pattern.DOTALL);

    /**
     * Looks up the messages that a stored message conflicts with; none if it was not parked for its deduplication key.
     *
     * @param predecessors the channels whose deduplication keys the message's channel has taken over
     */
    public static ContestedKey of(InboxSession session, InboxMessage message, List<ChannelId> predecessors) {
        ActionMapper.DedupKeys keys = session.actions().dedupKeys(message.id());
        String own = keys.current();
        List<String> suffixes = new ArrayList<>(DeduplicationKeys.resendKeys("", keys.bodyHash(), message.eventKey()));
        suffixes.add(DeduplicationKeys.conflictKey("", keys.bodyHash(), message.eventKey()));
        int suffix = suffixes.stream()
                .filter(each -> own != null && own.endsWith(each))
                .mapToInt(String::length)
                .max()
                .orElse(0);
        if (own == null || suffix == 0) {
            // A key that was cut to fit its column does not reveal the contested key.
            return new ContestedKey(List.of(), false, own == null || own.length() < Keys.MAX_LENGTH);
        }
        return of(session, own.substring(0, own.length() - suffix), message, predecessors);
    }

    /** Looks up the other messages with a stored message's deduplication key, also if that message is the holder. */
    public static ContestedKey around(InboxSession session, InboxMessage message, List<ChannelId> otherChannels) {
        ContestedKey asConflict = of(session, message, otherChannels);
        String own = session.actions().dedupKeys(message.id()).current();
        if (own == null || !asConflict.rows.isEmpty() || asConflict.holderGone || !asConflict.complete) {
            return asConflict;
        }
        ContestedKey asHolder = of(session, own, message, otherChannels);
        return new ContestedKey(asHolder.rows, /* holderGone= */ false, asHolder.complete);
    }

    /** Looks up the messages that have the given deduplication key, except {@code message} itself. */
    public static ContestedKey of(
            InboxSession session, String contested, InboxMessage message, List<ChannelId> predecessors) {
        String legacy = DeduplicationKeys.withoutTenant(contested, message.tenantId());
        List<Long> holders = new ArrayList<>();
        Set<Long> conflicts = new TreeSet<>();
        boolean complete = true;
        for (ChannelId channel : Stream.concat(Stream.of(message.channel()), predecessors.stream())
                .toList()) {
            List<String> derived = keysBeginningWith(session, channel, contested + "#");
            complete &= derived.size() <= MAX_CONFLICTS;
            Set<String> wanted = new TreeSet<>(List.of(contested, legacy));
            derived.stream()
                    .filter(key -> DERIVED.matcher(key.substring(contested.length() + 1))
                            .matches())
                    .forEach(wanted::add);
            for (Holder holder : session.inbox().keyHolders(channel, wanted, 0)) {
                Long row = holder.rowId();
                String key = holder.dedupKey();
                if (row == null || row.equals(message.id())) {
                    continue;
                }
                if (derived.contains(key)) {
                    conflicts.add(row);
                } else if (key.equals(contested) || Objects.equals(holder.tenantId(), message.tenantId())) {
                    holders.add(row);
                }
            }
        }
        return new ContestedKey(
                Stream.concat(holders.stream(), conflicts.stream()).distinct().toList(), holders.isEmpty(), complete);
    }

    private static List<String> keysBeginningWith(InboxSession session, ChannelId channel, String prefix) {
        String pattern = prefix.replaceAll("[!%_]", "!$0") + "%";
        // The hash that follows is hexadecimal. The range lets PostgreSQL use the index, whatever its collation.
        return session.actions().dedupKeysLike(channel, pattern, prefix, prefix + "g", MAX_CONFLICTS + 1);
    }
}

package io.github.flowablepubsub.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.QueryLimits;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which messages of a selection may be copies. The lab needs the channel {@code completions}. */
public interface CopySearchContract {
    Lab lab();

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
            # other is stored | parked message | other message | may be a copy
            later   | ATTEMPTS_ = 1 | ATTEMPTS_ = 1 | true
            later   | ATTEMPTS_ = 1 | PUBLISHED_AT_ = timestamp '2020-01-01 00:00:00' | true
            earlier | ATTEMPTS_ = 1 | ATTEMPTS_ = 1 | false
            earlier | PUBLISHED_AT_ = timestamp '2020-01-01 00:00:00' | ATTEMPTS_ = 1 | true
            later   | ATTEMPTS_ = 1 | CHANNEL_KEY_ = 'removed' | true
            later   | CHANNEL_KEY_ = 'removed' | ATTEMPTS_ = 1 | true
            later   | ATTEMPTS_ = 1 | DEDUP_KEY_ = 'of an earlier policy' | true
            later   | ATTEMPTS_ = 1 | EVENT_KEY_ = 'other' | false
            later   | ATTEMPTS_ = 1 | CORRELATION_KEY_ = upper(CORRELATION_KEY_) | false
            later   | ATTEMPTS_ = 1 | STATE_ = 'DISCARDED' | false
            later   | ATTEMPTS_ = 1 | REASON_ = 'FILTERED' | false
            later   | ATTEMPTS_ = 1 | TENANT_ID_ = 'south' | true
            later   | TENANT_ID_ = 'north' | ATTEMPTS_ = 1 | true
            later   | TENANT_ID_ = 'north' | TENANT_ID_ = 'north' | true
            later   | TENANT_ID_ = 'north' | TENANT_ID_ = 'south' | false
            """)
    default void copiesAreThoseThatTheMessagesPageNames(String stored, String ofParked, String ofOther, boolean copy) {
        List<String> key = List.of("copy-" + UUID.randomUUID());
        boolean later = stored.equals("later");
        long first = insert("completions", later ? "PARKED" : "DONE", key);
        long second = insert("completions", later ? "DONE" : "PARKED", key);
        long parked = update(later ? first : second, ofParked);
        update(later ? second : first, ofOther);

        assertThat(copies(parked, parked).deliveredLater().contains(parked))
                .isEqualTo(inbox().diagnose(parked).orElseThrow().mayRepeat() != null)
                .isEqualTo(copy);
    }

    /** The pending rows belong to no deployed channel, so that the relay leaves them alone. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            # a key's messages, oldest first | state of the first parked one's possible copy
            PARKED OPEN           | OPEN
            PARKED WAITING        | WAITING
            DONE PARKED WAITING   | WAITING
            PARKED WAITING DONE   | DONE
            PARKED DONE OPEN      | DONE
            WAITING PARKED OPEN   | OPEN
            OPEN WAITING PARKED   |
            PARKED PARKED         |
            """)
    default void copiesMayStillBePending(String states, @Nullable MessageState expected) {
        List<String> history = List.of(states.split(" "));
        List<String> key = List.of("copy-" + UUID.randomUUID());
        List<Long> rows =
                history.stream().map(state -> insert("pending", state, key)).toList();
        long parked = rows.get(history.indexOf("PARKED"));

        InboxSelection.Copies copies = copies(parked, parked);
        Diagnosis page = inbox().diagnose(parked).orElseThrow();
        lab().inbox.sql("delete from FLW_PUBSUB_INBOX where CHANNEL_KEY_ = 'pending'");

        boolean delivered = expected == MessageState.DONE;
        assertThat(page.later() == null ? null : page.later().state()).isEqualTo(expected);
        assertThat(copies.pendingLater().contains(parked)).isEqualTo(expected != null && !delivered);
        assertThat(copies.deliveredLater().contains(parked))
                .isEqualTo(page.mayRepeat() != null)
                .isEqualTo(delivered);
        assertThat(copies.unchecked().contains(parked))
                .as("its channel is not known")
                .isEqualTo(!delivered);
    }

    @Test
    default void copiesAreLeftToDeduplicationOnlyIfItWouldRecogniseThem() {
        lab().server.createSubscription("keyed-sub", lab().server.createTopic("keyed"));
        lab().deployMessageReceiver("keyed");
        String names =
                """
                , "correlation": {"processDefinitionKey": "keyed", "variable": "auftragId",
                  "messageNames": {"orderCompleted": "OrderCompleted", "synonym": "OrderCompleted"}}
                """;
        String channel = Models.channel(
                "keyed",
                "keyed-sub",
                "{\"deduplication\": {\"key\": \"correlationKey\"}}",
                "{\"jsonField\": \"type\"}",
                names);
        lab().node.deployEvents(Map.of("synonym.event", Models.event("synonym"), "keyed.channel", channel));
        Lab.eventually("deployed", () -> inbox().inboundChannels().contains(new ChannelId("keyed", "")));

        long recognised = update(followed("keyed", "DEDUP_KEY_ = 'k'"), "REASON_ = 'UNREADABLE'");
        long beforeTheKey = followed("keyed", "DEDUP_KEY_ = null");
        long elsewhere = followed("keyed", "DEDUP_KEY_ = 'k', CHANNEL_KEY_ = 'removed'");
        long synonym = followed("keyed", "DEDUP_KEY_ = 'k', EVENT_KEY_ = 'synonym'");
        long conflict = update(followed("keyed", "DEDUP_KEY_ = null"), "REASON_ = 'DUPLICATE_CONFLICT'");
        long keyless = update(followed("keyed", "DEDUP_KEY_ = 'k'"), "CORRELATION_KEY_ = null");

        assertThat(copies(recognised, keyless))
                .isEqualTo(new InboxSelection.Copies(
                        List.of(beforeTheKey, elsewhere, synonym, conflict),
                        List.of(conflict),
                        List.of(beforeTheKey, elsewhere, synonym),
                        List.of(),
                        List.of(),
                        List.of(),
                        false));
        assertThat(List.of(recognised, beforeTheKey, elsewhere, synonym, keyless))
                .filteredOn(row -> inbox().diagnose(row).orElseThrow().later() != null)
                .as("those whose page offers a copy")
                .containsExactly(beforeTheKey, elsewhere, synonym);
    }

    @Test
    default void aReadableMessageWithoutADeduplicationValueIsNotLeftToDeduplicationOnItsPage() {
        lab().channel("valued", "{\"deduplication\": {\"key\": \"payload:completedItems\"}}");
        Lab.eventually("deployed", () -> inbox().inboundChannels().contains(new ChannelId("valued", "")));

        long without = update(followed("valued", "DEDUP_KEY_ = 'k'"), "REASON_ = 'PROCESS_FAILED'");
        long with = update(followed("valued", "DEDUP_KEY_ = 'k'"), "REASON_ = 'PROCESS_FAILED', DEDUP_KEY_ = 'j'");

        assertThat(inbox().diagnose(without).orElseThrow().mayRepeat()).isGreaterThan(without);
        assertThat(inbox().diagnose(with).orElseThrow().mayRepeat()).isNull();
    }

    @Test
    default void copiesHoldBackLaterMessagesOnlyIfTheirChannelWaitsForParkedOnes() {
        lab().channel("patient", "{\"parking\": {\"laterMessages\": \"wait\"}}");
        Lab.eventually("deployed", () -> inbox().inboundChannels().contains(new ChannelId("patient", "")));

        long delivered = followed("patient", "ATTEMPTS_ = 1");
        long pending = followed("patient", "STATE_ = 'OPEN', CHANNEL_KEY_ = 'pending'");
        insert("patient", "PARKED", List.of("without a copy"));
        long passed = followed("completions", "ATTEMPTS_ = 1");
        InboxSelection.Copies copies = copies(delivered, passed);
        lab().inbox.sql("delete from FLW_PUBSUB_INBOX where CHANNEL_KEY_ = 'pending'");

        assertThat(copies.deliveredLater()).containsExactly(delivered, passed);
        assertThat(copies.holdingBack()).containsExactly(delivered, pending);
    }

    @Test
    default void copiesOfKeylessAndOldMessagesAreUnknown() {
        List<String> key = List.of("unchecked");
        long keyless = update(insert("completions", "PARKED", key), "CORRELATION_KEY_ = null, EVENT_KEY_ = null");
        long old = update(insert("completions", "PARKED", key), "PUBLISHED_AT_ = timestamp '2020-01-01 00:00:00'");
        long recent = insert("completions", "PARKED", List.of("recent"));

        assertThat(copies(keyless, recent).unchecked()).containsExactly(keyless, old);
        assertThat(copies(keyless, keyless).unchecked()).containsExactly(keyless);
        assertThat(copies(old, recent).unchecked()).containsExactly(old);
    }

    @Test
    default void copiesAmongTheParkedMessagesThemselvesAreUnknown() {
        long original = insert("completions", "PARKED", List.of("parked twice"));
        insert("completions", "PARKED", List.of("parked once"));
        long resent = insert("completions", "PARKED", List.of("parked twice"));

        assertThat(copies(original, resent).unchecked()).containsExactly(original);
    }

    /** The table is scanned. If the scan finds too many further messages, the keys are looked up in the index. */
    @ParameterizedTest
    @CsvSource({"false, DONE, other", "true, DONE, other", "true, OPEN, other", "true, DONE, selected"})
    default void copiesAreFoundBeyondTheKeysOfOneQuery(boolean manyFurther, String state, String whoseKey) {
        // PostgreSQL gets the keys as an array, in which these characters have a meaning.
        List<String> keys = IntStream.rangeClosed(0, QueryLimits.of("operations.CopySearch.KEYS_PER_QUERY"))
                .mapToObj(i -> " resent, {\"für\"} " + i)
                .toList();
        String furtherKey = whoseKey.equals("selected") ? keys.get(4) : "resent-other";
        long first = insert("resent", "DONE", keys.subList(0, 2));
        long last = insert("resent", "PARKED", keys);
        update(first, "PUBLISHED_AT_ = timestamp '2037-01-01 00:00:00'");
        insert("resent", state, Collections.nCopies(manyFurther ? keys.size() + 10 : 1, furtherKey));
        insert("resent", "DONE", keys.subList(4, keys.size()));
        insert("resent", "OPEN", keys.subList(2, 3));
        insert("resent", "WAITING", keys.subList(3, 5));

        InboxSelection.Copies copies = copies(first, last);
        assertThat(copies.pendingLater()).hasSize(2);
        assertThat(copies.deliveredLater()).as("all others but the first").hasSize(keys.size() - 3);
        lab().inbox.sql("delete from FLW_PUBSUB_INBOX where CHANNEL_KEY_ = 'resent'");
    }

    private PubSubInboxService inbox() {
        return lab().node.pubsub.inbox();
    }

    private InboxSelection.Copies copies(long first, long last) {
        return Objects.requireNonNull(inbox().selectWithCopies(InboxFilter.UNFINISHED, first - 1, last + 1)
                .copies());
    }

    /** Returns the row of a parked message that is followed by a delivered one with these columns. */
    private long followed(String channel, String columns) {
        List<String> key = List.of("copy-" + UUID.randomUUID());
        long parked = insert(channel, "PARKED", key);
        update(insert(channel, "DONE", key), columns);
        return parked;
    }

    /** Inserts a message for each key, and returns the last row. */
    private long insert(String channel, String state, List<String> keys) {
        // The sweep reopens a waiting row that has no reason, even if its channel is not deployed.
        String reason = state.equals("WAITING") ? "'NO_MATCH'" : "null";
        String values = keys.stream()
                .map(key ->
                        "('%s', '%s', '%s', '%s', %s, 'orderCompleted', 'hash', 'lane', '{}', current_timestamp, current_timestamp)"
                                .formatted(channel, UUID.randomUUID(), key, state, reason))
                .collect(Collectors.joining(", "));
        lab().inbox
                .sql("insert into FLW_PUBSUB_INBOX (CHANNEL_KEY_, MESSAGE_ID_, CORRELATION_KEY_, STATE_, REASON_,"
                        + " EVENT_KEY_, BODY_HASH_, ORDER_KEY_, ATTRIBUTES_, PUBLISHED_AT_, RECEIVED_AT_) values "
                        + values);
        return lab().inbox.count("select max(ID_) from FLW_PUBSUB_INBOX");
    }

    private long update(long row, String columns) {
        lab().inbox.sql("update FLW_PUBSUB_INBOX set " + columns + " where ID_ = " + row);
        return row;
    }
}

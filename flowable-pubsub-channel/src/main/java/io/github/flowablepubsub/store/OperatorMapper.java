package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxContent;
import io.github.flowablepubsub.inbox.InboxCount;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxGroups;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.MessageVersion;
import io.github.flowablepubsub.inbox.Reason;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Queries on the inbox for operators, metrics and dead-letter jobs. Only {@link #content} reads bodies, and only
 * {@link #lockParked} takes a lock. Use this mapper inside an engine command; the SQL is in {@code OperatorMapper.xml}.
 */
@Internal
public interface OperatorMapper {

    // ---- querying messages

    /**
     * Returns a page of the messages that match the filter, ordered by id, which is the order of receipt. The query
     * reads one page per state and merges those pages.
     *
     * @param after the id at which the previous page ended
     * @param fewPages true if the caller reads only a few pages. The cost of each page then grows with the number of
     *     open and waiting rows, but the query never scans finished rows
     * @param onlyRepairable true to leave out the filtered messages that can't be retried
     */
    List<InboxMessage> page(
            InboxFilter filter, long after, boolean newest, boolean fewPages, boolean onlyRepairable, int limit);

    /** Returns those of the given messages that match the filter, in any order. */
    List<InboxMessage> among(InboxFilter filter, Collection<Long> ids);

    /**
     * Counts the matching messages, up to the limit per state. The only finished messages that this query can count are
     * those discarded as {@code FILTERED}.
     */
    List<InboxCount> count(InboxFilter filter, int limit);

    /** A message that matches a filter. */
    record Match(
            Long id,
            @Nullable String event,
            MessageState state,
            @Nullable String reason,
            Integer attempts,
            @Nullable OffsetDateTime nextAttempt,
            @Nullable OffsetDateTime expiresAt,
            @Nullable OffsetDateTime failedSince,
            @Nullable OffsetDateTime waitingSince) {
        public String version() {
            return MessageVersion.of(state, reason, attempts, nextAttempt, expiresAt, failedSince, waitingSince);
        }
    }

    /** Returns the oldest or newest matching messages. The filter must name only unfinished states. */
    List<Match> matches(InboxFilter filter, boolean newest, int limit);

    /**
     * A message that matches a filter, with what is needed to find its possible copies.
     *
     * @param publishedAt in microseconds since 1970
     */
    record KeyedMatch(
            Long id,
            @Nullable String event,
            MessageState state,
            @Nullable String reason,
            Integer attempts,
            @Nullable OffsetDateTime nextAttempt,
            @Nullable OffsetDateTime expiresAt,
            @Nullable OffsetDateTime failedSince,
            @Nullable OffsetDateTime waitingSince,
            String channelKey,
            String channelTenantId,
            String tenant,
            @Nullable String key,
            Long publishedAt) {
        public static KeyedMatch of(InboxMessage row) {
            return new KeyedMatch(
                    row.id(),
                    row.eventKey(),
                    row.state(),
                    row.reason(),
                    row.attempts(),
                    row.nextAttempt(),
                    row.expiresAt(),
                    row.failedSince(),
                    row.waitingSince(),
                    row.channelKey(),
                    row.channelTenantId(),
                    row.tenantId(),
                    row.correlationKey(),
                    ChronoUnit.MICROS.between(Instant.EPOCH, row.publishedAt().toInstant()));
        }

        public Match match() {
            return new Match(id, event, state, reason, attempts, nextAttempt, expiresAt, failedSince, waitingSince);
        }

        public ChannelId channel() {
            return new ChannelId(channelKey, channelTenantId);
        }
    }

    /** Returns the oldest matching messages between two row ids, both exclusive. */
    List<KeyedMatch> keyedMatches(InboxFilter filter, long after, long before, int limit);

    /**
     * Returns the event keys of a channel's recent messages. The query takes the highest message ids, which belong
     * roughly to the newest messages.
     */
    List<String> recentEvents(ChannelId channel, int limit);

    /** Returns the random value that the schema scripts have stored for hashing error texts; null if it is gone. */
    @Nullable
    String causeSecret();

    /** Reads one message, null when there is no such row. */
    @Nullable
    InboxMessage message(long id);

    List<InboxMessage> messages(Collection<Long> ids);

    /** Reads a message's body and attributes; null if there is no such row. */
    @Nullable
    InboxContent content(long id);

    /** Counts unfinished messages by channel, state and reason. Reads at most {@code limit} rows per state. */
    List<InboxGroups.Group> groups(int limit);

    List<InboxGroups.Group> groupsOf(ChannelId channel, MessageState state, int limit);

    /** Counts the newest messages, up to the limit, by state and by the hour of their receipt in the last 24 hours. */
    List<InboxGroups.Hour> lastDay(int limit);

    /**
     * Returns the row id of the message that blocks this message; null if there is none. The blocker is the oldest
     * earlier message in the same lane that is either open, or waiting with the same event.
     */
    @Nullable
    Long blocker(InboxMessage message);

    // ---- comparing parked messages with the engine's dead-letter jobs, see EngineMapper

    /**
     * Either a parked row, with the channel and event key that select its policy, or a dead-letter job.
     *
     * @param job the dead-letter job's correlation id, or null for a parked row. For a job, the other components are
     *     meaningless
     */
    record ParkedOrJob(
            Long id, String channelKey, String channelTenantId, @Nullable String eventKey, @Nullable String job) {
        public ChannelId channel() {
            return new ChannelId(channelKey, channelTenantId);
        }
    }

    /**
     * Reads the next page of parked rows (by id) and the next page of dead-letter jobs (by correlation id), in no
     * particular order. One statement reads both, because every node polls them every few seconds, even when idle.
     */
    List<ParkedOrJob> parkedAndJobs(long afterRow, String afterJob, String lastJob, int limit);

    /** Locks a parked row and returns its id; null if it is not parked or is locked elsewhere. */
    @Nullable
    Long lockParked(long id);

    // ---- statistics for metrics and health; each statement reads a bounded part of an index

    /** How many rows a channel has in a state. */
    record Count(String channelKey, MessageState state, Long rows) {}

    /**
     * The age of a state's oldest row in microseconds, by the database's clock; negative for an open row that is not
     * due yet.
     */
    record Oldest(MessageState state, Long age) {}

    /** Counts the open and waiting rows of these channels, up to the limit per channel and state. */
    List<Count> countUnfinished(Collection<ChannelId> channels, int limit);

    /** Counts the parked rows of these channels, up to the limit per channel. */
    List<Count> countParked(Collection<ChannelId> channels, int limit);

    /**
     * Returns the ages of the oldest unfinished rows:
     *
     * <ul>
     *   <li>for each given channel that is not paused, how long its first open row has been due
     *   <li>across all channels, the time since receipt of the first parked row, and of the first waiting row per
     *       reason that is no suspected resend
     * </ul>
     */
    List<Oldest> oldest(Collection<ChannelId> channels);

    /**
     * Returns the longest time for which an open row has been blocked by an older row in backoff, or has been yielding. The time counts from
     * the blocked row's receipt or from the older row's first failure, whichever is later. Reads up to {@code limit}
     * open rows per channel, and skips paused channels.
     */
    List<Oldest> oldestUnscheduled(Collection<ChannelId> channels, int limit);

    /** The longest time in microseconds for which a row of a channel has been failing for one reason. */
    record Failing(String channelKey, Reason reason, Long age) {}

    /**
     * Returns how long the deliveries of open rows have been failing. The time of a row's first infrastructure failure
     * is not stored. For such failures the time counts from the row's receipt, and is reported only once three retries
     * have failed too. Reads up to twice {@code limit} open rows per channel, and skips paused channels.
     */
    List<Failing> longestFailing(Collection<ChannelId> channels, int limit);

    /**
     * Returns the next channel key in the inbox beyond {@code after}; null if there is none. Repeated calls list the
     * channels without a table scan.
     */
    @Nullable
    String nextChannelKey(String after);

    /**
     * Returns the next tenant id beyond {@code after} that has inbox rows with this channel key; null if there is none.
     * If {@code after} is null, returns the first such tenant id.
     */
    @Nullable
    String nextTenant(String key, @Nullable String after);

    /** Finds up to {@code limit} channels that have rows in the inbox. */
    default Set<ChannelId> channels(int limit) {
        Set<ChannelId> channels = new LinkedHashSet<>();
        for (String key = nextChannelKey(" "); key != null && channels.size() < limit; key = nextChannelKey(key)) {
            String tenant = nextTenant(key, null);
            while (tenant != null && channels.size() < limit) {
                channels.add(new ChannelId(key, tenant));
                tenant = nextTenant(key, tenant);
            }
        }
        return channels;
    }
}

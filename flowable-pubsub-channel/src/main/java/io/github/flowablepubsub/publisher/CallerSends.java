package io.github.flowablepubsub.publisher;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.OutboxMapper;
import io.github.flowablepubsub.store.OutboxMapper.Row;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes a transaction's outbox rows on the thread that has committed it, and gives the rest to the relay. That
 * thread may still hold its connection, so it takes no second one, and leaves the removal of the rows to the relay.
 */
record CallerSends(AbstractEngineConfiguration engine, HeldRows held, OutboxRelay relay, SeparateRows separate) {

    private static final Logger log = LoggerFactory.getLogger(Outbox.class);

    enum Origin {
        /** The app's own code, outside the transaction of any command. */
        APP,
        COMMAND,
        /** One of the plugin's commands, whose thread holds a lane and must not wait for Pub/Sub. */
        DELIVERY
    }

    record Send(
            long id,
            PubSubOutboundChannelAdapter channel,
            OutboxMapper.NewRow row,
            PubsubMessage message,
            Origin origin) {}

    /** Runs a query on the connection that the thread has, if any. */
    interface Reader {
        List<Row> read(Function<OutboxMapper, List<Row>> query);
    }

    <T> T inCurrentTransaction(Function<OutboxMapper, T> work) {
        return engine.getCommandExecutor()
                .execute(
                        Outbox.JOINING,
                        command -> work.apply(InboxSession.of(command).outbox()));
    }

    /** Publishes the sends in sequence, until one fails. Returns the ids of those that Pub/Sub has confirmed. */
    List<Long> committed(List<Send> sends, Reader reader) {
        List<Send> own = sends.stream()
                .filter(send -> send.origin() != Origin.DELIVERY)
                .sorted(Comparator.comparingLong(Send::id))
                .toList();
        Set<Long> left = new LinkedHashSet<>(ids(sends));
        List<Long> confirmed = new ArrayList<>();
        held.beginPublishing(left);
        try {
            for (List<Send> page : Lists.partition(own, OutboxRelay.PAGE)) {
                if (!publish(page, reader, left, confirmed)) {
                    break;
                }
            }
        } catch (RuntimeException e) {
            log.debug("Can't read the committed sends, so the relay publishes them: {}", DatabaseFailures.summary(e));
        } finally {
            held.release(left);
            relay.offer(left);
        }
        return confirmed;
    }

    /**
     * The query finds out which rows a savepoint has undone, and which must wait behind an older one. It also shows
     * whose lease a long transaction has used up. The relay claims those, because another node may do so too.
     */
    private boolean publish(List<Send> page, Reader reader, Set<Long> left, List<Long> confirmed) {
        Set<Long> published = held.published();
        Map<Long, Row> rows = Maps.uniqueIndex(reader.read(outbox -> outbox.rows(ids(page), held.node)), Row::id);
        for (Send send : page) {
            Row row = rows.get(send.id());
            if (row != null
                    && row.lease() > HeldRows.LEASE_MICROS / 2
                    && (row.previous() == null || published.contains(row.previous()))) {
                PublishAttempt attempt = PublishAttempt.of(
                        List.of(row), () -> send.channel().publish(List.of(send.message()), Sender.OUTBOX));
                left.remove(send.id());
                relay.report(attempt);
                if (attempt.failure() != null) {
                    return false; // each further send could take the whole timeout
                }
                published.add(send.id());
                confirmed.add(send.id());
            }
        }
        return true;
    }

    /**
     * Takes the sends of after-commit callbacks. Spring lets them write on the finished transaction's connection, which
     * some pools then commit, and others roll back. An instance's event must share that fate. The app's own event has
     * no transaction left to wait for.
     */
    void madeAfterCommit(List<Send> sends) {
        List<Send> apps =
                sends.stream().filter(send -> send.origin() == Origin.APP).toList();
        List<Long> confirmed = committed(apps, this::inCurrentTransaction);
        try {
            // The relay can't see these rows yet.
            Lists.partition(confirmed, OutboxRelay.PAGE)
                    .forEach(page -> inCurrentTransaction(outbox -> {
                        outbox.remove(page);
                        return page;
                    }));
        } catch (RuntimeException e) {
            log.debug("Can't remove the published sends: {}", DatabaseFailures.summary(e));
        }
        if (confirmed.size() < sends.size()) {
            mayCommitSoon(
                    sends.stream().filter(send -> send.origin() != Origin.APP).toList());
            if (separate.areNeededAfterCommit()) {
                Set<Long> published = Set.copyOf(confirmed);
                apps.stream()
                        .filter(send -> !published.contains(send.id()))
                        .forEach(send -> separate.store(send.row(), send.message()));
            }
        }
    }

    /** Takes sends whose commit no callback reports. The relay sees only committed rows. */
    void mayCommitSoon(List<Send> sends) {
        abandon(sends);
        relay.sweepSoon();
    }

    /** Forgets sends whose transaction has failed. If it has committed after all, the relay's sweep finds them. */
    void abandon(List<Send> sends) {
        held.release(ids(sends));
    }

    private static List<Long> ids(List<Send> sends) {
        return sends.stream().map(Send::id).toList();
    }
}

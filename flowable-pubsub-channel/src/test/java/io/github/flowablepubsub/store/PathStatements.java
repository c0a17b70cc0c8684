package io.github.flowablepubsub.store;

import static io.github.flowablepubsub.store.InboxFixture.NOON;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.InboxMessage.Seen;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.Backlog.Kind;
import java.time.OffsetDateTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.ibatis.session.SqlSession;

/**
 * Provides at least one call of each SQL statement that is used to store and deliver messages. The calls target the
 * newest rows of a {@link Backlog}. The name of each call starts with the name of the statement that it runs.
 */
final class PathStatements {

    /** The size of each batch and page. */
    static final int BATCH = 10;

    private final Map<String, Runnable> calls = new LinkedHashMap<>();
    private final SqlSession sql;
    private final InboxMapper inbox;
    private final Backlog backlog;
    private final ChannelId channel;

    private PathStatements(SqlSession sql, Backlog backlog) {
        this.sql = sql;
        this.inbox = sql.getMapper(InboxMapper.class);
        this.backlog = backlog;
        this.channel = backlog.channel();
    }

    static Map<String, Runnable> of(SqlSession sql, Backlog backlog) {
        PathStatements statements = new PathStatements(sql, backlog);
        statements.store();
        statements.deduplicate();
        statements.sweep();
        statements.claim();
        statements.deliver();
        statements.order();
        statements.wake();
        statements.cleanUp();
        statements.queryTheEngine();
        return statements.calls;
    }

    private void store() {
        List<String> ids = backlog.names(Kind.DONE);
        NewMessage message = InboxFixture.message(channel, "new", "new");
        calls.put("known", () -> inbox.known(channel, ids));
        calls.put("known, one", () -> inbox.known(channel, List.of("new")));
        calls.put("publications", () -> inbox.publications(channel, ids.get(0), "new#0", "new#z"));
        calls.put("unreceived", () -> inbox.unreceived(channel, ids));
        calls.put("releaseMessageIds", () -> inbox.releaseMessageIds(backlog.finished()));
        calls.put("rekey", () -> inbox.rekey(backlog.id(Kind.PARKED), message));
        calls.put("insert", () -> inbox.insert(List.of(new KeyedMessage(message, List.of("new")))));
        calls.put("lockMessages", () -> inbox.lockMessages(channel, ids));
        calls.put("countDuplicates", () -> inbox.countDuplicates(backlog.ids(Kind.DONE), 1));
        calls.put("existingLanes", () -> inbox.existingLanes(channel, backlog.orderKeys()));
        calls.put("createLanes", () -> inbox.createLanes(List.of(new Lane(channel, "new"))));
    }

    private void deduplicate() {
        List<String> keys = backlog.names(Kind.DONE);
        var holder = new InboxMapper.Holder(keys.get(0), keys.get(0), null, null, null, null, false, false, false);
        NewMessage message = InboxFixture.keyed(InboxFixture.message(channel, "new", "new"), "new");
        calls.put("keyHolders", () -> inbox.keyHolders(channel, keys, 1));
        calls.put("keyHolders, one", () -> inbox.keyHolders(channel, keys.subList(0, 1), 1));
        calls.put("takeKeys", () -> inbox.takeKeys(List.of(message)));
        calls.put("replaceKey", () -> inbox.replaceKey(channel, holder, "new"));
        calls.put("setOriginalKey", () -> inbox.setOriginalKey(backlog.id(Kind.PARKED), "new"));
        calls.put("releaseKeys", () -> inbox.releaseKeys(channel, backlog.finished()));
    }

    private void sweep() {
        OperatorMapper operators = sql.getMapper(OperatorMapper.class);
        calls.put("due", () -> inbox.due(List.of(new InboxMapper.DueFrom(channel, DueContract.LONG_AGO)), BATCH));
        calls.put("now", inbox::now);
        calls.put("nextOrderKey", () -> inbox.nextOrderKey(channel, Kind.BUSY.lane()));
        calls.put("behindBackoff", () -> inbox.behindBackoff(backlog.ids(Kind.BUSY)));
        calls.put("unschedule", () -> inbox.unschedule(backlog.ids(Kind.BUSY)));
        calls.put("schedule", () -> inbox.schedule(backlog.id(Kind.BUSY)));
        calls.put("openLanes", () -> inbox.openLanes(channel, "", BATCH));
        calls.put("countUnfinished", () -> operators.countUnfinished(List.of(channel), BATCH));
        calls.put("parkedAndJobs", () -> operators.parkedAndJobs(backlog.id(Kind.PARKED) - 1, "a", "z", BATCH));
    }

    private void claim() {
        for (Kind kind : Kind.values()) {
            Lane lane = backlog.lane(kind);
            calls.put("oldestOpen, " + kind, () -> inbox.oldestOpen(lane));
            calls.put("nextWaiting, " + kind, () -> inbox.nextWaiting(lane, ""));
            calls.put("firstInPlace, " + kind, () -> inbox.firstInPlace(lane, Backlog.EVENT));
            calls.put("oldest, open, " + kind, () -> inbox.oldest(lane, MessageState.OPEN));
            calls.put("oldest, parked, " + kind, () -> inbox.oldest(lane, MessageState.PARKED));
            List<String> keys = List.of(lane.orderKey(), backlog.orderKeys().get(0));
            calls.put("unscheduledLanes, " + kind, () -> inbox.unscheduledLanes(channel, keys));
            calls.put("waitingLanes, " + kind, () -> inbox.waitingLanes(channel, keys));
        }
        calls.put("lockLanes", () -> inbox.lockLanes(channel, backlog.orderKeys()));
        calls.put("lockLane", () -> inbox.lockLane(backlog.lane(Kind.DUE)));
        if ("postgres".equals(sql.getConfiguration().getDatabaseId())) {
            calls.put("lockLaneAndOldestOpen", () -> inbox.lockLaneAndOldestOpen(backlog.lane(Kind.DUE)));
        }
        calls.put("openRow", () -> inbox.openRow(channel, Kind.BUSY.lane(), backlog.id(Kind.BUSY)));
        calls.put("oldestHeldBack", () -> inbox.oldestHeldBack(backlog.lane(Kind.HELD), Backlog.EVENT));
        calls.put("oldestHeldBack, none", () -> inbox.oldestHeldBack(backlog.lane(Kind.DUE), Backlog.EVENT));
        var unread = new InboxMapper.Unread(channel, false);
        calls.put("isUnread", () -> inbox.isUnread(unread, backlog.id(Kind.DUE)));
        calls.put("hasUnreadDueAt", () -> inbox.hasUnreadDueAt(unread, NOON));
        calls.put("moveUnread", () -> inbox.moveUnread(unread, backlog.ids(Kind.DUE), "new"));
        calls.put("moveBack", () -> inbox.moveBack(backlog.id(Kind.DUE), "new", "own"));
    }

    private void deliver() {
        OperatorMapper operators = sql.getMapper(OperatorMapper.class);
        InboxRow row = Objects.requireNonNull(inbox.oldestOpen(backlog.lane(Kind.DUE)));
        InboxRow busy = Objects.requireNonNull(inbox.oldestOpen(backlog.lane(Kind.BUSY)));
        Seen seen = row.seen();
        RowChange waiting = RowChange.waiting(Reason.NO_MATCH, NOON, null, ErrorText.of("no subscription"));
        calls.put("message", () -> operators.message(seen.id()));
        calls.put("content", () -> operators.content(seen.id()));
        calls.put("mark", () -> inbox.mark(backlog.ids(Kind.DUE)));
        calls.put("unmark", () -> inbox.unmark(seen, null));
        calls.put("change", () -> inbox.change(seen, 1, waiting, null, 0));
        calls.put("markDelivered", () -> inbox.markDelivered(seen, 1, Triggered.NONE, 0));
        calls.put("restartBackoff", () -> inbox.restartBackoff(row.lane(), 0));
        calls.put("backoffRestart", () -> inbox.backoffRestart(row.lane()));
        calls.put("delivered", () -> inbox.delivered(row));
        calls.put("lastOlderDelivery", () -> inbox.lastOlderDelivery(row));
        calls.put("setFields", () -> sql.getMapper(LeftoverMapper.class).setFields("instance"));
        calls.put("expired", () -> inbox.expired(row));
        calls.put("neighbours", () -> sql.getMapper(LeftoverMapper.class)
                .neighbours(row.id(), String.valueOf(row.correlationKey()), List.of("instance", "root")));
        CopyMapper copies = sql.getMapper(CopyMapper.class);
        calls.put(
                "related",
                () -> copies.related(
                        row.id(), row.correlationKey(), "", List.of(Backlog.EVENT), Relatives.Reach.LOOKALIKES));
        calls.put("link", () -> copies.link(row.id(), busy.id(), null));
        calls.put("closeEntry", () -> copies.closeEntry(row.id()));
        calls.put("openFrom", () -> inbox.openFrom(row, BATCH));
        calls.put("openFrom, busy", () -> inbox.openFrom(busy, BATCH));
        calls.put("hold", () -> inbox.hold(backlog.ids(Kind.BUSY)));
        calls.put("addMatchKeys", () -> inbox.addMatchKeys(seen.id(), Backlog.EVENT, List.of("new")));
        calls.put("removeWakeUpKeys", () -> inbox.removeWakeUpKeys(backlog.ids(Kind.EARLY)));
        calls.put("removeMatchKeys, many", () -> inbox.removeMatchKeys(backlog.ids(Kind.EARLY)));
        calls.put("removeMatchKeys", () -> inbox.removeMatchKeys(List.of(backlog.id(Kind.EARLY))));
    }

    private void order() {
        OrderMapper order = sql.getMapper(OrderMapper.class);
        long row = backlog.id(Kind.BUSY);
        for (OffsetDateTime before : List.of(NOON.minusYears(20), NOON.plusYears(10))) {
            var search = new OrderMapper.Search(
                    List.of(backlog.firstInstance(), backlog.names(Kind.DUE).get(0)),
                    List.of(),
                    List.of("process/wait"),
                    before,
                    row,
                    List.of(OlderMessage.Kind.OPEN, OlderMessage.Kind.HELD_BACK, OlderMessage.Kind.PARKED),
                    List.of());
            calls.put("older, " + before, () -> order.older(search, List.of("order"), true, null, List.of()));
        }
        NewMessage message =
                InboxFixture.message(channel, backlog.names(Kind.DUE).get(0), "new");
        calls.put("addPartKeysOfNew", () -> order.addPartKeysOfNew(List.of(new OrderMapper.PartKey(message, "new"))));
        calls.put("addPartKeys", () -> order.addPartKeys(row, List.of("new")));
        calls.put("removePartKeys", () -> order.removePartKeys(row));
        calls.put("setMatchKey", () -> order.setMatchKey(row, "new"));
        calls.put("unkeyed", () -> order.unkeyed(MessageState.OPEN, 0, BATCH));
        calls.put("lockUnkeyed", () -> order.lockUnkeyed(row));
        calls.put("markAwaited", () -> order.markAwaited(row));
        calls.put("clearAwaited", () -> order.clearAwaited(row));
        calls.put("yieldingTo", () -> order.yieldingTo(backlog.ids(Kind.BUSY)));
        calls.put("wake", () -> order.wake(backlog.ids(Kind.BUSY), 0));
        calls.put("yieldsTo", () -> order.yieldsTo(row));
    }

    private void wake() {
        List<Long> early = backlog.ids(Kind.EARLY);
        String key = backlog.names(Kind.EARLY).get(0);
        calls.put("waitingFor", () -> inbox.waitingFor(Backlog.EVENT, key, 0, BATCH));
        calls.put("waitingFor, many", () -> inbox.waitingFor(Backlog.EVENT, Backlog.SHARED_KEY, 0, BATCH));
        calls.put("countOpen", () -> inbox.countOpen(early));
        calls.put("lock", () -> inbox.lock(MessageState.WAITING, early));
        calls.put("open", () -> inbox.open(early));
        calls.put("waitingPageEnd", () -> inbox.waitingPageEnd(Reason.NO_MATCH, 0, BATCH));
        calls.put("waitingPageEnd, none", () -> inbox.waitingPageEnd(Reason.SUSPENDED, 0, BATCH));
        calls.put("waitingWithoutReason", () -> inbox.waitingWithoutReason(BATCH));
        long after = early.get(0) - 1;
        long end = backlog.id(Kind.EARLY);
        calls.put("missedWakeUps", () -> inbox.missedWakeUps(after, end));
        calls.put("defined", () -> inbox.defined(after, end));
        calls.put("activated", () -> inbox.activated(after, end));
        calls.put("heldBackWithoutPredecessor", () -> inbox.heldBackWithoutPredecessor(after, end));
    }

    private void cleanUp() {
        CleanupMapper cleanup = sql.getMapper(CleanupMapper.class);
        List<Long> done = backlog.ids(Kind.DONE);
        List<String> lanes = backlog.orderKeys();
        calls.put("finished", () -> cleanup.finished(channel, 0, 1, BATCH));
        calls.put("dueForRetention", () -> cleanup.dueForRetention(List.of(new CleanupMapper.Ages(channel, 1, 1))));
        calls.put("lockFinished", () -> cleanup.lockFinished(done));
        calls.put("uncleared", () -> cleanup.uncleared(done));
        calls.put("clear", () -> cleanup.clear(done));
        calls.put("remove", () -> cleanup.remove(done));
        calls.put("lockRows", () -> cleanup.lockRows(channel, "", 0, BATCH));
        calls.put("lockLanes", () -> cleanup.lockLanes(channel, lanes));
        calls.put("removeLanes", () -> cleanup.removeLanes(channel, lanes));
    }

    private void queryTheEngine() {
        EngineMapper engine = sql.getMapper(EngineMapper.class);
        List<String> names = backlog.names(Kind.DUE);
        String name = names.get(0);
        String mapper = EngineMapper.class.getName();
        calls.put(
                "subscriptions",
                () -> sql.selectList(
                        mapper + ".subscriptions",
                        Map.of("event", Backlog.EVENT, "scopeType", "bpmn", "many", names.subList(0, 3))));
        calls.put(
                "subscriptionsOfKey",
                () -> sql.selectList(
                        mapper + ".subscriptionsOfKey",
                        Map.of("event", Backlog.EVENT, "scopeType", "bpmn", "key", name)));
        calls.put(
                "waiting",
                () -> sql.selectList(
                        mapper + ".waiting",
                        Map.of("parameter", Map.of("executionId", name, "processInstanceId", names.get(1)))));
        calls.put("countSubscription", () -> engine.countSubscription(name));
        calls.put("shared", () -> engine.shared(Backlog.EVENT, names));
        calls.put("twins", () -> engine.twins(Backlog.EVENT, name, BATCH));
        calls.put("subscribed", () -> engine.subscribed(names));
        calls.put("awaited", () -> engine.awaited(Backlog.EVENT, backlog.names(Kind.EARLY), BATCH));
        calls.put("awaited, many", () -> engine.awaited(Backlog.EVENT, List.of(Backlog.SHARED_KEY), BATCH));
        calls.put("variables", () -> engine.variables(names));
        String after = "m" + name;
        String end = "m" + names.get(BATCH - 1);
        calls.put("variablesWithin", () -> engine.variablesWithin(after, end, List.of("order")));
        calls.put("businessKeys", () -> engine.businessKeys(names));
        calls.put("businessKeysWithin", () -> engine.businessKeysWithin(after, end));
        calls.put("startsWithin", () -> engine.startsWithin(after, end));
        calls.put("starts", () -> engine.starts(Backlog.EVENT, "process", null));
        calls.put("startsOf", () -> engine.startsOf(List.of("process")));
        calls.put("subscribedStarts", () -> engine.subscribedStarts(List.of("process")));
        calls.put("sendJobs", () -> engine.sendJobs(name));
        calls.put("jobsOf", () -> engine.jobsOf(name));
        calls.put("lockDeadLetterJob", () -> engine.lockDeadLetterJob(name));
    }
}

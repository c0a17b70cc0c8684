package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.inbox.AuditEntry;
import io.github.flowablepubsub.store.ActionMapper;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InboxTransactions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads the audit trail, grouping the audit entries of each bulk operation. Each message of a bulk operation gets its
 * own audit entry in the transaction that changes the message, so the counts are exact even after a crash. A prefix in
 * the entry's {@code detail} text links the entry to the operation's first entry.
 */
record AuditTrail(InboxSession session) {
    private static final int RECENT_ENTRIES = 10;

    // Stored format: read back from the audit trail. Never reword.
    private static final String FIRST = "new bulk operation, ";
    private static final String FURTHER = "bulk operation ";

    /**
     * Returns the prefix of an audit entry's detail that links the entry to its bulk operation.
     *
     * @param operation the id of the bulk operation; null for the operation's first audit entry
     */
    private static String mark(@Nullable Long operation) {
        return operation == null ? FIRST : FURTHER + operation + ", ";
    }

    /** Returns an action as a part of a bulk operation. A null {@code operation} begins one, under the key. */
    static OperatorAction inBulk(OperatorAction action, @Nullable Long operation, @Nullable String key) {
        return new OperatorAction(
                action.kind(), action.actor(), action.why(), mark(operation), operation == null ? key : null);
    }

    static boolean beginsBulk(AuditEntry entry) {
        return entry.detail() != null && entry.detail().startsWith(FIRST);
    }

    List<AuditOperation> operations(long before, int limit) {
        List<AuditEntry> firsts = session.actions().auditPageWithout(FURTHER + "%", before, limit);
        List<ActionMapper.DetailCount> further = firsts.stream()
                .filter(AuditTrail::beginsBulk)
                .map(AuditEntry::id)
                .min(Long::compare)
                .map(oldest -> session.actions().auditDetails(FURTHER + "%", oldest))
                .orElse(List.of());
        List<AuditOperation> operations = new ArrayList<>();
        for (AuditEntry first : firsts) {
            String mark = mark(first.id());
            long entries = 1;
            Set<String> channels = new TreeSet<>(Set.of(first.channel()));
            for (ActionMapper.DetailCount count : further) {
                if (count.detail().startsWith(mark)) {
                    entries += count.entries();
                    channels.add(count.channel());
                }
            }
            operations.add(new AuditOperation(first, entries, List.copyOf(channels)));
        }
        return operations;
    }

    List<AuditEntry> entriesOf(long operation, long before, int limit) {
        return session.actions().auditPageOf(operation, mark(operation) + "%", before, limit);
    }

    private Optional<AuditEntry> entry(long id) {
        return session.actions().auditBy(ActionMapper.AuditColumn.ID_, List.of(id), 1).stream()
                .findFirst();
    }

    /**
     * Throws unless the bulk operation to be continued has the same action, actor and reason, because the audit trail
     * shows these only once per operation. The exception is thrown outside the transaction, which would wrap it.
     */
    static void requireOwn(InboxTransactions transactions, long operation, OperatorAction action) {
        boolean own = transactions
                .call(session -> new AuditTrail(session).entry(operation))
                .filter(first -> begins(first, action))
                .isPresent();
        if (!own) {
            throw new IllegalArgumentException(
                    "operation is " + operation
                            + ", which is no bulk operation with this action, actor and reason. Leave it out to begin a new one");
        }
    }

    private static boolean begins(AuditEntry first, OperatorAction action) {
        return beginsBulk(first)
                && first.action().equals(action.kind().name())
                && action.actor().equals(first.actor())
                && Objects.equals(action.why(), first.why());
    }

    /**
     * Returns the known bulk operation, or else the one that another call has begun with this key and action; null if
     * there is none. Ask before each change, because a request and its repetition can run at the same time.
     */
    static @Nullable Long resolve(
            InboxTransactions transactions, @Nullable Long known, @Nullable String key, OperatorAction action) {
        if (known != null || key == null) {
            return known;
        }
        return transactions
                .call(session -> session.actions()
                        .auditBy(ActionMapper.AuditColumn.OPERATION_KEY_, List.of(key), RECENT_ENTRIES))
                .stream()
                .filter(first -> begins(first, action))
                .map(AuditEntry::id)
                .findFirst()
                .orElse(null);
    }

    /** Returns the id of the newest bulk operation that began with this message. */
    Optional<Long> bulkBegunWith(long row) {
        return bulkBegunWith(ActionMapper.AuditColumn.INBOX_ID_, row);
    }

    /** Returns the id of the newest bulk operation that began with a job of this instance. */
    Optional<Long> bulkBegunWith(String instance) {
        return bulkBegunWith(ActionMapper.AuditColumn.INSTANCE_ID_, instance);
    }

    private Optional<Long> bulkBegunWith(ActionMapper.AuditColumn column, Object subject) {
        return session.actions().auditBy(column, List.of(subject), RECENT_ENTRIES).stream()
                .filter(AuditTrail::beginsBulk)
                .map(AuditEntry::id)
                .findFirst();
    }
}

package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.store.ActionMapper;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.support.Texts;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An operator's action with its actor and reason, validated for the audit trail.
 *
 * @param why null if the operator gave no reason
 * @param mark a prefix for the audit entry's detail text, which links the audit entry to a bulk operation; empty for a
 *     single action
 * @param operationKey the caller's key of the bulk operation that this action begins; null for any other action
 */
record OperatorAction(Kind kind, String actor, @Nullable String why, String mark, @Nullable String operationKey) {
    private static final int MAX_ACTOR = 255;
    private static final int MAX_TEXT = 1000;

    // Stored format: the erasure statements of docs/databases.md find an audit entry that ends with one of these texts
    // and the key. Never reword.
    private static final String NEW_KEY = ", new key ";
    private static final String FORMER_KEY = ", key ";

    // Stored format: the audit trail stores these names, and code reads them back, such as DELIVER. Never rename.
    enum Kind {
        RETRY,
        DISCARD,
        PARK,
        DELIVER,
        EDIT,
        ENTER,
        PAUSE,
        RESUME,
        RETRY_SEND,
        RETRY_JOB,
        RETRY_JOBS,
        CHANGE_KEY,
        REMOVE_TOKEN
    }

    OperatorAction {
        actor = Texts.storable(required("actor", actor), MAX_ACTOR);
        boolean needsReason = Set.of(Kind.DISCARD, Kind.PARK, Kind.EDIT, Kind.ENTER, Kind.PAUSE, Kind.REMOVE_TOKEN)
                .contains(kind);
        if (needsReason || (why != null && !why.isBlank())) {
            why = required("reason", why);
        } else {
            why = null;
        }
    }

    OperatorAction(Kind kind, String actor, @Nullable String why) {
        this(kind, actor, why, "", null);
    }

    /** Writes the audit entry, in the transaction of the change. */
    void audit(InboxSession session, ActionMapper.Subject subject, String detail) {
        session.actions().auditAll(List.of(entry(subject, detail)));
    }

    ActionMapper.NewEntry entry(ActionMapper.Subject subject, String detail) {
        return new ActionMapper.NewEntry(
                subject, kind.name(), actor, why, Texts.storable(mark + detail, MAX_TEXT), operationKey);
    }

    /**
     * Writes the audit entries of an edit: one under the message's new correlation key, and one under its former key if
     * that differs. So the timelines of both keys show the edit, even after the row is deleted.
     */
    void auditEdit(InboxSession session, InboxMessage before, InboxMessage after, String formerState) {
        String formerKey = before.correlationKey();
        if (formerKey != null && !formerKey.equals(after.correlationKey())) {
            new OperatorAction(Kind.CHANGE_KEY, actor, why)
                    .audit(
                            session,
                            new ActionMapper.Subject(before.channel(), null, null, formerKey, null),
                            "row " + before.id() + NEW_KEY + keyOf(after));
        }
        audit(session, ActionMapper.Subject.of(after, null), formerState + FORMER_KEY + keyOf(before));
    }

    private static String keyOf(InboxMessage message) {
        return message.correlationKey() == null ? "unknown" : Keys.readable(message.correlationKey());
    }

    static String required(String what, @Nullable String value) {
        if (value == null || value.isBlank()) {
            throw new IllegalArgumentException(
                    "The " + what + " is missing: the audit trail records who did what and why. Give a text of 1 to "
                            + MAX_TEXT + " characters");
        }
        return Texts.storable(value.strip(), MAX_TEXT);
    }
}

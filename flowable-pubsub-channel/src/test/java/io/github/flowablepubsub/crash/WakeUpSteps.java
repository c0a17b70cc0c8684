package io.github.flowablepubsub.crash;

import io.github.flowablepubsub.lab.InterceptedDataSource;
import org.jspecify.annotations.Nullable;

/**
 * Names the database operations that race when the relay buffers a message while another transaction creates the
 * message's receiver. Each operation is recognized by its SQL.
 */
final class WakeUpSteps {

    /** The kind of change that gives a buffered message its receiver. */
    enum Waker {
        SUBSCRIPTION("insert into act_ru_event_subscr", "select configuration_ from flw_pubsub_match_key"),
        /** An event subscription for a BPMN message is created. */
        MESSAGE_SUBSCRIPTION("insert into act_ru_event_subscr", "k.event_key_ = r.event_name_"),
        /** The process variable that a BPMN message is correlated by is set. */
        VARIABLE("act_ru_variable set", "k.event_key_ = r.event_name_"),
        /** The activation of a suspended instance. */
        ACTIVATION("update act_ru_execution", "select configuration_ from flw_pubsub_match_key");

        private final String commit;
        private final String wake;

        Waker(String commit, String wake) {
            this.commit = commit;
            this.wake = wake;
        }

        boolean isOfPlainMessages() {
            return this == MESSAGE_SUBSCRIPTION || this == VARIABLE;
        }

        @Nullable
        String step(InterceptedDataSource.Call call) {
            String thread = Thread.currentThread().getName();
            if (thread.startsWith("pubsub-relay-")) {
                return relay(call, this == ACTIVATION ? "from act_ru_execution" : "act_ru_event_subscr");
            }
            if (thread.startsWith("pubsub-wake-up")) {
                return call.isStatement(wake) ? WAKE : null;
            }
            return call.isCommitOf(commit) ? SUBSCRIBE : null;
        }
    }

    /** The relay searches for matching event subscriptions for the first time. */
    static final String LOOK_UP = "L";
    /** The relay commits the message's change to the state {@code WAITING}. */
    static final String COMMIT = "C";
    /** After committing the state {@code WAITING}, the relay searches for matching event subscriptions again. */
    static final String LOOK_AGAIN = "K";
    /** The process's transaction commits the new event subscription, the variable or the instance's activation. */
    static final String SUBSCRIBE = "S";
    /** The node that ran the process searches the inbox for waiting messages that match the new receiver. */
    static final String WAKE = "W";

    private WakeUpSteps() {}

    private static @Nullable String relay(InterceptedDataSource.Call call, String receivers) {
        if (call.isStatement("select", receivers)) {
            boolean locked = call.isStatement("flw_pubsub_lane")
                    || call.transaction().stream().anyMatch(sql -> sql.contains("flw_pubsub_lane"));
            return locked ? LOOK_UP : LOOK_AGAIN;
        }
        return call.isCommitOf("flw_pubsub_inbox", ", state_ = ", ", attempts_ = ?") ? COMMIT : null;
    }
}

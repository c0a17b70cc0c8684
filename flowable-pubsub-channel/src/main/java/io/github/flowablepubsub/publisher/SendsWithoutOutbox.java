package io.github.flowablepubsub.publisher;

import io.github.flowablepubsub.support.CloseListener;
import java.util.ArrayList;
import java.util.List;
import org.flowable.common.engine.impl.interceptor.CommandContext;

/**
 * The sends of a command that can't reach the outbox table. They are published when its steps have run and its rows are
 * written, so that a failed step publishes nothing, and a failed publish rolls the command back.
 */
final class SendsWithoutOutbox implements CloseListener {

    private static final String ATTRIBUTE = SendsWithoutOutbox.class.getName();

    private final List<Runnable> sends = new ArrayList<>();

    private SendsWithoutOutbox() {}

    /** Runs the send at the end of the running command, or at once if there is none. */
    static void run(Runnable send) {
        CommandContext command = Outbox.runningCommand();
        if (command == null) {
            send.run();
        } else if (command.getAttribute(ATTRIBUTE) instanceof SendsWithoutOutbox earlier) {
            earlier.sends.add(send);
        } else {
            SendsWithoutOutbox first = new SendsWithoutOutbox();
            first.sends.add(send);
            command.addAttribute(ATTRIBUTE, first);
            command.addCloseListener(first);
        }
    }

    @Override
    public void afterSessionsFlush(CommandContext command) {
        sends.forEach(Runnable::run);
    }
}

package io.github.flowablepubsub.system;

import java.util.List;

/** An operator enters a message. That is refused unless its receiver waits. */
record EnterMessage(ChannelSpec channel, Message message, int node) implements Step {
    @Override
    public void playOn(Driver driver) {
        driver.operator(node).enter(channel, message, message.name());
    }

    @Override
    public List<String> keys() {
        return List.of(message.content().key());
    }
}

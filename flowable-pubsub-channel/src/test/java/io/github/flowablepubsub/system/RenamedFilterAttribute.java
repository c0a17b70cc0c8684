package io.github.flowablepubsub.system;

import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import java.time.Duration;
import java.util.List;

/**
 * A test step in which the publisher renames the message attribute that the channel filters on. An operator then
 * deploys a filter that accepts both names, and retries the filtered messages. A message that is filtered after the
 * retry stays discarded.
 */
record RenamedFilterAttribute(ChannelSpec channel, List<Message> messages, boolean seek, int node) implements Step {

    private static final String PREFIX = "renamed-";

    static List<Step> script(Script script) {
        List<Message> messages = script.burst(3, "ordered", Fault.NONE).stream()
                .map(message -> new Message(PREFIX + message.name(), message.content(), Fault.NONE))
                .toList();
        return List.of(
                new RenamedFilterAttribute(script.channel, messages, script.dice.percent(30), script.dice.node()));
    }

    static String attributeOf(Message message) {
        return message.name().startsWith(PREFIX) ? "storefront" : "salesChannel";
    }

    /**
     * Returns the JSON of the channel's {@code eventFilter}. From revision 1 of the channel file on, the filter also
     * accepts the attribute's new name.
     */
    static String filter(int revision) {
        return "[{\"path\": [\"attribute:salesChannel\"" + (revision > 0 ? ", \"attribute:storefront\"" : "") + "]}]";
    }

    static boolean awaitsRetry(MessageFacts facts) {
        return facts.message.name().startsWith(PREFIX)
                && facts.is(MessageState.DISCARDED, Reason.FILTERED)
                && facts.reopened.equals(Span.ALWAYS);
    }

    @Override
    public void playOn(Driver driver) {
        messages.forEach(message -> driver.publish(channel, message));
        List<MessageFacts> published =
                messages.stream().map(driver.journal::facts).toList();
        driver.observer.await(
                Duration.ofSeconds(1), () -> published.stream().allMatch(RenamedFilterAttribute::awaitsRetry));

        driver.redeploy(channel, node);
        if (seek) {
            driver.redeliver(channel, true);
        }
        // Retrying an empty list of messages makes the other node load the new filter now, instead of up to a minute
        // later.
        driver.operator(1 - node).retryFiltered(channel, List.of());
        driver.operator(node)
                .retryFiltered(
                        channel,
                        published.stream()
                                .filter(RenamedFilterAttribute::awaitsRetry)
                                .toList());
    }

    @Override
    public List<String> keys() {
        return messages.stream().map(message -> message.content().key()).toList();
    }
}

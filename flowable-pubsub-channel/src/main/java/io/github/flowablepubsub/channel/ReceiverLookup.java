package io.github.flowablepubsub.channel;

import java.util.Optional;

/**
 * Finds the receiver of a message with the application's own code. <b>A look-up must only read.</b> It is called any
 * number of times for one message, so a look-up that starts or triggers an instance bills an order twice. Put every
 * change into the {@link Delivery} that it returns.
 *
 * <p>A channel names the bean in {@code receiverDelegateExpression}, and then has no other receiver. Implementations
 * must be thread safe.
 *
 * <pre>{@code
 * @Bean
 * ReceiverLookup signed(RuntimeService runtime) {
 *     return message -> Optional.ofNullable(runtime.createExecutionQuery()
 *                     .processInstanceBusinessKey((String) message.fields().get("orderId"), true)
 *                     .activityId("awaitSignature")
 *                     .singleResult())
 *             .map(waiting -> Delivery.toInstance(waiting.getProcessInstanceId(), () -> runtime.trigger(waiting.getId())));
 * }
 * }</pre>
 */
@FunctionalInterface
public interface ReceiverLookup {

    /**
     * Looks for the message's receiver, and changes nothing. Called in the transaction of a delivery attempt, also to
     * find out whether an older message must go first. The plugin may therefore drop the result.
     *
     * <p>An exception counts as a failure of the process: the message is retried, and parked after
     * {@code policy.retry.giveUpAfter}. So does a change of an instance, where the plugin can see it.
     *
     * @return the delivery; empty if the message is early. An early message is buffered, and offered again with the
     *     backoff of {@code policy.retry}. With {@code policy.ack: afterCorrelation}, it is nacked
     */
    Optional<Delivery> find(ReceivedMessage message);
}

/**
 * Delivers one message: locks its lane, correlates it, and updates its row in the same transaction.
 *
 * <p>These exceptions roll a delivery back although its message is not at fault. {@code InboxDelivery} catches them, or
 * {@code DirectDelivery} with {@code afterCorrelation}. Code in between must let them pass.
 *
 * <ul>
 *   <li>{@code InstanceBusyException}: another delivery runs in the instance. The lane waits in {@code InstanceWaits}
 *       without a worker. With {@code afterCorrelation}, {@code HeldMessages} keeps the message.
 *   <li>{@code BodyReservation.NotGrantedException}: the node has no memory for the body yet. The lane is queued again
 *       when the memory is granted.
 *   <li>{@code OlderGoesFirstException}: the look-up has failed or timed out for an older message. That row is opened,
 *       and its own attempt records the failure.
 *   <li>{@code LostRaceException}, or Flowable's optimistic locking exception: another transaction got to a receiver, a
 *       unique start or a row first. The delivery is tried three times at once, and then counts as failed.
 * </ul>
 *
 * <p>{@code DirectDelivery} retries the second and third for half a second. When its tries are used up, it has the
 * message nacked.
 */
@NullMarked
package io.github.flowablepubsub.delivery;

import org.jspecify.annotations.NullMarked;

/**
 * The verdicts on an order whose message has arrived, but has not reached it. None offers to enter the message, which
 * would be a second copy.
 */
import { rowLink } from "../text/links.js";
import { channelName, nameOf, placeOf } from "../text/names.js";
import { count, phrase, sentence, time } from "../text/phrases.js";
import { MIGRATE, otherLink, RESEND_IS_PARKED } from "./advice.js";
import {
  answers,
  countMessages,
  isConflict,
  isFailing,
  isQueued,
  isSuspectedResend,
  isUnreceived,
  keepsKey,
  missOf,
  repeatsDelivered,
  waitsAsResend,
} from "./messages.js";
import { lastEnded } from "./order.js";

/**
 * A verdict that the message's own page resolves.
 * @param {MessageDetails} message
 * @param {Phrase} why
 * @returns {Verdict}
 */
export function aboutMessage(message, why) {
  const { cause, nextStep, choices } = message.diagnosis;
  // The choices make sense only beside the messages.
  const next = sentence(`${cause} ${choices.length > 0 ? "Its page compares them, and says what to do." : nextStep}`);
  const [own, other] = [rowLink(message.id), otherLink(message)];
  return { about: message.id, why, next, ...(other ? { actions: [own, other] } : { advised: own }) };
}

/**
 * A message that came in time, but whose wait was ended before its delivery and has not begun again.
 * @param {Timeline & Pick<Facts, "messages" | "order">} facts
 * @returns {Verdict | undefined}
 */
export function missedMessage({ messages, entries, waiting, order }) {
  const message = messages.find((each) => missOf(entries, each.id) && !waiting.some((wait) => answers(each, wait)));
  const miss = message && missOf(entries, message.id);
  if (!miss) {
    return undefined;
  }
  const activity = order.activity(miss.instance, miss.activity);
  const retry = message.state === "PARKED" && ", and retry the message";
  const remedy = order.instance(miss.instance)?.ended
    ? "The instance has ended, so correct its result in your own systems. Keep the message until then."
    : phrase`If no step would run twice, move the instance back to “${activity}” in Flowable${retry}.
        Otherwise correct its result in your own systems.`;
  return {
    about: message.id,
    why: phrase`The ${nameOf(message, order)} came before the wait ended, but was not delivered.`,
    next: phrase`It was published at ${time(message.publishedAt)}, and the wait at “${activity}” ended at
      ${time(miss.at)}. Check in the timeline what the instance has done without it. ${remedy}`,
    actions: [rowLink(message.id)],
  };
}

/**
 * A message that is left over after the order's end.
 * @param {Facts} facts
 * @returns {Verdict | undefined}
 */
export function lateMessage(facts) {
  const last = lastEnded(facts);
  const message = facts.messages.find((each) => !waitsAsResend(each));
  if (!last || !message || !isUnreceived(message) || message.state === "OPEN") {
    return undefined;
  }
  const name = nameOf(message, facts.order);
  const entry = facts.entries
    .filter((each) => each.kind === "ACTION")
    .find(({ audit }) => audit.action === "ENTER" && audit.row === message.diagnosis.enteredInstead);
  const end = [
    phrase`${facts.order.link(last.id)} ${placeOf(last)}.`,
    entry && phrase` A message with this event and key was entered at ${time(entry.at)}.`,
  ];
  // A paused or disconnected consumer receives a message long after it was published.
  if (Date.parse(message.publishedAt) <= Date.parse(last.ended ?? "")) {
    return {
      about: message.id,
      why: phrase`The ${name} was not delivered before this instance ended.`,
      next: phrase`${end} The message was published before that, so check whether the instance needed it.`,
      actions: [rowLink(message.id)],
    };
  }
  return {
    about: message.id,
    why: phrase`The ${name} came after the end of this instance.`,
    next: phrase`${end} If the message calls for something, such as a refund, do that in your own systems.
      Then discard it, unless another instance will need it.`,
    actions: [{ kind: "discard", message }, rowLink(message.id)],
  };
}

/** @param {Facts} facts */
export function parkedMessage(facts) {
  return firstParked(
    facts.messages.filter((message) => !repeatsDelivered(message)),
    facts,
  );
}

/**
 * A parked message that may be a copy of a delivered one.
 * @param {Facts} facts
 */
export function parkedCopy(facts) {
  return firstParked(facts.messages.filter(repeatsDelivered), facts);
}

/**
 * @param {MessageDetails[]} messages
 * @param {Facts} facts
 * @returns {Verdict | undefined}
 */
function firstParked(messages, { entries, order }) {
  const parked = messages.find(({ state }) => state === "PARKED");
  if (!parked) {
    return undefined;
  }
  const verdict = aboutMessage(parked, phrase`The ${nameOf(parked, order)} has arrived, but is parked.`);
  return isConflict(parked) && isSuspectedResend(entries, parked.id)
    ? {
        ...verdict,
        why: phrase`The ${nameOf(parked, order)} may be a resend, and is parked.`,
        next: "It equals another message, but may be a separate event. Its page compares them, and says what to do.",
      }
    : verdict;
}

/**
 * @param {Facts} facts
 * @returns {Verdict | undefined}
 */
export function failingMessage({ messages, order }) {
  const message = messages.find(isFailing);
  if (!message) {
    return undefined;
  }
  const atStep = message.reason === "PROCESS_FAILED" && message.activity !== undefined;
  return {
    about: message.id,
    why: phrase`The ${nameOf(message, order)} has arrived, but its delivery fails.`,
    next: ["Its page has the error. Fix the cause; the delivery is retried meanwhile.", atStep && ` ${MIGRATE}`],
    advised: rowLink(message.id),
  };
}

/**
 * A message that is queued, or that the order waits for, and what it waits behind.
 * @param {Facts} facts
 * @returns {Verdict | undefined}
 */
export function queuedMessage(facts) {
  const { messages, waiting, order } = facts;
  const candidates = messages.filter((each) => each.state === "OPEN" || waiting.some((wait) => answers(each, wait)));
  const message = candidates.find(({ reason }) => reason !== "IN_WORK") ?? candidates.at(0);
  if (!message) {
    return undefined;
  }
  const { cause, nextStep, blockedBy } = message.diagnosis;
  const progress = message.reason === "IN_WORK" ? "is being delivered" : "waits for its delivery";
  return {
    about: message.id,
    why: phrase`The ${nameOf(message, order)} has arrived, and ${progress}.`,
    next: [
      phrase`It was received at ${time(message.receivedAt)}. ${sentence(cause)} ${sentence(nextStep)}`,
      message.state === "OPEN" && message.reason !== "YIELDING" && describeQueue(message, facts),
    ],
    advised: blockedBy !== undefined && rowLink(blockedBy, "Open the message ahead"),
    actions: [rowLink(message.id)],
  };
}

/**
 * The messages that wait for something earlier of their instance, and so need no action of their own.
 * @param {Facts} facts
 * @param {Subject} [headline] what the headline is about
 */
export function describeYielding({ messages, order }, headline) {
  return messages
    .filter(({ id, state, reason }) => state === "OPEN" && reason === "YIELDING" && id !== headline)
    .map((message) => {
      const { blockedBy, cause, nextStep } = message.diagnosis;
      const arrived = phrase`The ${nameOf(message, order)} has arrived too`;
      return blockedBy === undefined
        ? phrase`${arrived}. ${sentence(cause)} ${sentence(nextStep)}`
        : phrase`${arrived}, and waits for ${rowLink(blockedBy, `row ${blockedBy}`)}, which is older.
            It goes on by itself once that one is delivered, parked or discarded.`;
    });
}

/**
 * What occupies the workers of a message's channel.
 * @param {Message} message
 * @param {Facts} facts
 */
function describeQueue(message, { queues, stuck }) {
  const own = queues.filter((group) => channelName(group) === channelName(message) && group.state === "OPEN");
  const queued = countMessages(own.filter(isQueued));
  const running = own.find(({ reason }) => reason === "IN_WORK")?.messages ?? 0;
  const behind = running > 0 ? `, behind ${count(running)} in a long-running step` : "";
  const activities = new Set(
    stuck.filter(({ channel }) => channel === message.channel).flatMap(({ activity }) => activity ?? []),
  );
  return [
    queued + running > 1 && ` Channel ${channelName(message)} has ${count(queued, "queued message")}${behind}.`,
    activities.size > 0 &&
      ` On this node, delivery is stuck at ${[...activities].join(" and ")}: check what that step calls.`,
  ];
}

/**
 * A message with a wait's event and key that has come since the wait began, and went elsewhere.
 * @param {Facts} facts
 * @returns {Verdict | undefined}
 */
export function deliveredElsewhere({ waiting, entries, order }) {
  const delivered = entries.filter((entry) => entry.kind === "RECEIVED").filter(({ state }) => state === "DONE");
  const arrival = waiting
    .filter(({ optional, byLookup }) => !optional && !byLookup)
    .flatMap((wait) =>
      delivered
        .filter((message) => answers(message, wait) && Date.parse(message.at) > Date.parse(wait.since))
        .map((message) => ({ ...message, wait })),
    )
    .at(-1);
  if (!arrival) {
    return undefined;
  }
  const { wait } = arrival;
  const subject = order.idSuffix(wait.instance) ? order.link(wait.instance) : "This instance";
  return {
    why: phrase`${subject} waits for the ${nameOf(wait, order)}, but one was delivered to another receiver.`,
    next: phrase`It was received at ${time(arrival.at)}, after the wait began.
      If you enter it again, the event may be processed twice.`,
    delivered: [arrival.row],
    actions: [rowLink(arrival.row)],
  };
}

/**
 * A discarded message that the order waits for. One that may be a copy gets no advice, which could book it twice.
 * @param {Facts} facts
 * @returns {Verdict | undefined}
 */
export function discardedMessage({ discards, order }) {
  const message = discards.find(({ deliveredCopy }) => deliveredCopy === undefined)?.message;
  if (!message) {
    return undefined;
  }
  // The channel's policy frees the key of a message that has found no receiver.
  const advice =
    message.by && keepsKey(message)
      ? phrase`${RESEND_IS_PARKED} If the discard was a mistake, follow “Undo a discard” in the manual.
          Otherwise ask the publisher for a new message.`
      : "Check why it was discarded. Then ask its publisher to send it again.";
  return {
    about: message.id,
    why: phrase`This instance waits for the ${nameOf(message, order)}, but one was discarded.`,
    next: phrase`It was received at ${time(message.receivedAt)}. ${advice}`,
    actions: [rowLink(message.id)],
  };
}

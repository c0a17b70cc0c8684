/** The one rule for entering a message, and what the headline and the dialog say because of it. */
import { stateLabel } from "../text/labels.js";
import { rowLink } from "../text/links.js";
import { nameOf } from "../text/names.js";
import { phrase, time } from "../text/phrases.js";
import { isAllowed } from "./advice.js";
import { isDelivered, isUnfinished } from "./messages.js";
import { describeReceivers } from "./receivers.js";

const MAX_NOTES = 3;
export const SECOND_MESSAGE_RISK =
  "With another message, the same event may be processed twice. Check the timeline and your own systems first.";
const NEEDS_ROLE = "Entering it here needs a write role and flowable.pubsub.admin.show-payload.";

/**
 * If the inbox has any message with a wait's event and key, entering is never recommended: that message may have been
 * booked, even by an instance that is gone. Entering stays possible, because the next instalment may really be missing.
 * The rule can't see a message that retention has removed.
 *
 * Nor is entering recommended while a timer is due: the real message may be on its way, and an entry would come late.
 * @param {Verdict} verdict
 * @param {Facts} facts
 * @returns {Verdict}
 */
export function applyEntryRule(verdict, { rights, heldTimers }) {
  const { advised, actions = [] } = verdict;
  const entries = entriesOf(verdict);
  if (entries.length === 0) {
    return verdict;
  }
  const inInbox = entries.some(({ wait }) => wait.inboxMessages.length > 0);
  const timerIsDue = heldTimers.length > 0 || entries.some(({ wait }) => wait.endingTimer?.overdue);
  const objections = [
    inInbox && "But check the message below before you enter one, or have one sent again.",
    timerIsDue && "A timer is due, and may go before a message that you enter now.",
  ].filter(Boolean);
  const advice = objections.join(" ") || "If the event has happened, you can enter the message.";
  const offered = entries.some((entry) => isAllowed(entry, rights));
  return {
    ...verdict,
    ...(objections.length > 0 && { advised: undefined, actions: [advised, ...actions] }),
    next: [verdict.next, " ", rights.mayEdit ? offered && advice : NEEDS_ROLE],
  };
}

/**
 * For a headline: the inbox's messages with the event and key of a wait. A delivered one is always named, and the
 * others where the headline offers to enter a message.
 * @param {Verdict} verdict
 * @param {Facts} facts
 */
export function nameInboxMessages(verdict, facts) {
  const offered = entriesOf(verdict).map(({ wait }) => wait);
  const needed = facts.waiting.filter((wait) => (wait.overdue || !wait.optional) && !offered.includes(wait));
  return [
    ...offered.flatMap((wait) => oneOfEachState(wait.inboxMessages).map((message) => noteOn(message, wait, facts))),
    ...needed
      .flatMap((wait) => wait.inboxMessages.filter(isDelivered).map((message) => noteOn(message, wait, facts)))
      .slice(0, MAX_NOTES),
  ];
}

/**
 * @param {InboxMessage} message
 * @param {Wait} wait
 * @param {Facts} facts
 */
function noteOn(message, wait, { entries, timelines, order }) {
  const { row } = message;
  const isOwn = entries.some(
    (each) => each.kind === "DELIVERED" && each.row === row && each.instance === wait.instance,
  );
  // An instance that has got one instalment, and waits for the next, is healthy.
  const needsWarning = isDelivered(message) && (wait.overdue || !isOwn);
  return {
    row,
    needsWarning,
    text: phrase`A ${nameOf(wait, order)} ${describe(message, timelines)} ${rowLink(row, `Open row ${row}`)}`,
  };
}

/**
 * For the dialog that enters a message.
 * @param {InboxMessage[]} messages with the wait's event and key, newest first
 * @param {Timelines} timelines
 */
export function entryWarnings(messages, timelines) {
  return oneOfEachState(messages).map((message) => [
    phrase`A message with this event and key ${describe(message, timelines)}`,
    isDelivered(message) && ` ${SECOND_MESSAGE_RISK}`,
    isUnfinished(message) && !messages.some(isDelivered) && " Have it delivered, or discard it first.",
    [" ", rowLink(message.row, "Open it")],
  ]);
}

/**
 * The row of the delivered message that is named, if there is one.
 * @param {InboxMessage[]} messages
 */
export function deliveredRows(messages) {
  return oneOfEachState(messages)
    .filter(isDelivered)
    .map(({ row }) => row);
}

/** @param {Verdict} verdict */
function entriesOf({ advised, actions = [] }) {
  return [advised, ...actions].flatMap((action) => (action && action.kind === "enter" ? action : []));
}

/** @param {InboxMessage[]} messages */
function oneOfEachState(messages) {
  const discarded = messages.find(({ state }) => state === "DISCARDED");
  return [messages.find(isDelivered), messages.find(isUnfinished), discarded].filter((each) => each !== undefined);
}

/**
 * @param {InboxMessage} message
 * @param {Timelines} timelines
 */
function describe(message, timelines) {
  const state = stateLabel(message.state).toLowerCase();
  return isUnfinished(message)
    ? `is already in the inbox, and is ${state}.`
    : phrase`came at ${time(message.receivedAt)}, and was ${state}.${describeReceivers(" It", message.row, timelines)}`;
}

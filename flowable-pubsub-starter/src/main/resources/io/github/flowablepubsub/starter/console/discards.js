/** What a discard means for a resend, and the discarded messages that an order may still need. */
import { get } from "./api.js";
import { answers, nameOf, openLink, unfinishedMessages } from "./arrivals.js";
import { time } from "./page.js";

/** The most discarded messages of an order whose details are loaded. */
const MAX_DISCARDS = 5;

export const NO_UNDO = "The console can't undo a discard.";
export const RESEND_IS_DROPPED = "A resend with the same deduplication key is dropped.";

/**
 * Whether a message keeps its deduplication key when an operator discards it. An entered message frees its key, and an
 * unreadable or filtered one has none.
 * @param {Message} message
 */
export function keepsKey({ entered, reason }) {
  return !entered && reason !== "UNREADABLE" && reason !== "FILTERED";
}

/**
 * Whether a message may be meant for a wait. Only a look-up knows the key of its waits, so any message of the order
 * with their event counts.
 * @param {Parameters<typeof answers>[0]} message
 * @param {Wait} wait
 */
function fits(message, wait) {
  return wait.byLookup ? wait.event.split(" or ").includes(message.event ?? "") : answers(message, wait);
}

/**
 * Loads the newest discarded message of each wait that has no unfinished one. A message that came before the wait began
 * may belong to an earlier wait, so it counts only once the wait is overdue.
 * @param {Timeline} timeline
 * @returns {Promise<Discard[]>}
 */
export function loadDiscards(timeline) {
  const received = timeline.entries.filter((entry) => entry.kind === "RECEIVED");
  const unfinished = unfinishedMessages(timeline);
  const found = timeline.waiting
    .filter((wait) => (wait.overdue || !wait.optional) && !unfinished.some((message) => fits(message, wait)))
    .flatMap((wait) => {
      const fitting = received.filter((message) => fits(message, wait));
      const discarded = fitting.findLast(({ state, at }) => state === "DISCARDED" && (wait.overdue || Date.parse(at) > Date.parse(wait.since)));
      const mayBeCopy = fitting.some(({ state, correlationKey }) => state === "DONE" && correlationKey === discarded?.correlationKey);
      return discarded ? { row: discarded.row, mayBeCopy } : [];
    });
  const distinct = [...new Map(found.map((each) => [each.row, each])).values()];
  return Promise.all(distinct.slice(0, MAX_DISCARDS).map(async ({ row, mayBeCopy }) => ({ message: await get("/" + row), mayBeCopy })));
}

/**
 * @param {Discard} discard
 * @param {Order} order
 */
export function showDiscard({ message, mayBeCopy }, order) {
  return [`A ${nameOf(message, order)}, received at `, time(message.receivedAt), ", was discarded.", mayBeCopy && " Another with its key was delivered."];
}

/**
 * A discarded message that the order waits for. One that may be a copy gets no advice, which could book it twice.
 * @param {Facts} facts
 * @returns {Verdict | undefined}
 */
export function discardedMessage({ discards, order }) {
  const message = discards.find(({ mayBeCopy }) => !mayBeCopy)?.message;
  if (!message) {
    return undefined;
  }
  // The channel's policy frees the key of a message that has found no receiver.
  const advice =
    message.by && keepsKey(message)
      ? `${RESEND_IS_DROPPED} If the discard was a mistake, follow “Undo a discard” in the manual. Otherwise ask the publisher for a new message.`
      : "Check why it was discarded. Then ask its publisher to send it again.";
  return { about: message.id, why: `This instance waits for the ${nameOf(message, order)}, but one was discarded.`, next: ["It was received at ", time(message.receivedAt), ". ", advice], actions: openLink(message) };
}

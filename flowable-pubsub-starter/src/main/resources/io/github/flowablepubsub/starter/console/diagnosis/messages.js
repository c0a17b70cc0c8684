/** What state a message is in, and which wait it answers. */

/** The states in which a message can still be delivered, most urgent first. */
const URGENCY = ["PARKED", "OPEN", "WAITING"];

/** @param {{ state: string }} message */
export function isUnfinished({ state }) {
  return URGENCY.includes(state);
}

/**
 * Whether no instance took the message: none waited for it, or its own has ended.
 * @param {{ reason?: string }} message
 */
export function isUnreceived({ reason }) {
  return reason === "NO_MATCH" || reason === "LEFTOVER";
}

/** @param {{ state: string }} message */
export function isDelivered({ state }) {
  return state === "DONE";
}

/** @param {{ state: string, reason?: string }} message */
export function isFailing({ state, reason = "" }) {
  return state === "OPEN" && reason.endsWith("_FAILED");
}

/** @param {{ state: string, reason?: string }} message */
export function isQueued(message) {
  return message.state === "OPEN" && message.reason !== "IN_WORK" && !isFailing(message);
}

/** @param {{ state: string, reason?: string }} message */
export function isConflict({ state, reason }) {
  return state === "PARKED" && reason === "DUPLICATE_CONFLICT";
}

/**
 * Whether a message may be a copy of a delivered one.
 * @param {MessageDetails} message
 */
export function repeatsDelivered({ deliveredCopies }) {
  return deliveredCopies.length > 0;
}

/**
 * Whether a message waits as a suspected resend, which needs no action.
 * @param {MessageDetails} message
 */
export function waitsAsResend({ state, diagnosis }) {
  return state === "WAITING" && diagnosis.mayRepeat !== undefined;
}

/**
 * The messages to compare this one with: a later one with its event and key, or the others of its conflict.
 * @param {MessageDetails} message
 */
export function comparedWith({ diagnosis: { later, copies } }) {
  return later ? [later] : copies;
}

/**
 * Whether a conflicting copy of the message can still be delivered.
 * @param {MessageDetails} message
 */
export function hasRival({ diagnosis }) {
  return diagnosis.copies.some(isUnfinished);
}

/**
 * Whether a message keeps its deduplication key when an operator discards it. An entered message frees its key, and an
 * unreadable or filtered one has none.
 * @param {Message} message
 */
export function keepsKey({ entered, reason }) {
  return !entered && reason !== "UNREADABLE" && reason !== "FILTERED";
}

/**
 * Whether a message has the event and key of a wait.
 * @param {{ event?: string, messageName?: string, correlationKey?: string }} message
 * @param {Wait} wait
 */
export function answers({ event, messageName = event, correlationKey }, wait) {
  return messageName === wait.event && correlationKey === wait.correlationKey;
}

/**
 * Whether a message may be meant for a wait. Only a look-up knows the key of its waits, so any message of the order
 * with their event counts.
 * @param {Parameters<typeof answers>[0]} message
 * @param {Wait} wait
 */
export function fits(message, wait) {
  return wait.byLookup ? wait.events.includes(message.event ?? "") : answers(message, wait);
}

/**
 * The unfinished messages of an order: first those that it waits or has waited for, then by urgency.
 * @param {Timeline} timeline
 */
export function unfinishedMessages({ entries, waiting }) {
  const unfinished = entries.filter((entry) => entry.kind === "RECEIVED").filter(isUnfinished);
  const needed = new Set(
    unfinished.filter((message) => waiting.some((wait) => answers(message, wait)) || missOf(entries, message.row)),
  );
  return unfinished.toSorted(
    (a, b) => Number(needed.has(b)) - Number(needed.has(a)) || URGENCY.indexOf(a.state) - URGENCY.indexOf(b.state),
  );
}

/**
 * @param {Entry[]} entries
 * @param {number} row
 */
export function isSuspectedResend(entries, row) {
  return entries.some((entry) => entry.kind === "RECEIVED" && entry.row === row && entry.resendOf !== undefined);
}

/**
 * The end of the wait that a message has missed. A suspected resend has missed nothing, and must not be made up for.
 * @param {Entry[]} entries
 * @param {number} row
 */
export function missOf(entries, row) {
  const miss = entries.filter((entry) => entry.kind === "MISSED").find((entry) => entry.row === row);
  return miss && !isSuspectedResend(entries, row) ? miss : undefined;
}

/**
 * The newest discarded message of each wait that has no unfinished one. A message that came before the wait began may
 * belong to an earlier wait, so it counts only once the wait is overdue.
 * @param {Timeline} timeline
 */
export function awaitedDiscards(timeline) {
  const received = timeline.entries.filter((entry) => entry.kind === "RECEIVED");
  const unfinished = unfinishedMessages(timeline);
  const found = timeline.waiting
    .filter((wait) => (wait.overdue || !wait.optional) && !unfinished.some((message) => fits(message, wait)))
    .flatMap((wait) => {
      const fitting = received.filter((message) => fits(message, wait));
      const discarded = fitting.findLast(
        ({ state, at }) => state === "DISCARDED" && (wait.overdue || Date.parse(at) > Date.parse(wait.since)),
      );
      const delivered = fitting.findLast(
        ({ state, correlationKey }) => state === "DONE" && correlationKey === discarded?.correlationKey,
      );
      return discarded
        ? { row: discarded.row, deliveredCopy: (delivered ?? wait.inboxMessages.find(isDelivered))?.row }
        : [];
    });
  return [...new Map(found.map((each) => [each.row, each])).values()];
}

/** @param {{ messages: number }[]} groups */
export function countMessages(groups) {
  return groups.reduce((sum, { messages }) => sum + messages, 0);
}

/**
 * Whether a channel may bring the message of a wait. A wait has no channel if several may.
 * @param {string} channel
 * @param {Wait} wait
 */
export function mayBring(channel, wait) {
  return wait.channel === "" || wait.channel === channel;
}

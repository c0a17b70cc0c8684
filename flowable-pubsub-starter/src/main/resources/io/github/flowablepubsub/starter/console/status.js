/** The words for an instance's status. */
import { keyText } from "./keys.js";
import { time } from "./page.js";

/** The label of each status, and the verb that says it. */
const STATUSES = {
  RUNNING: ["Running", "is running"],
  SUSPENDED: ["Suspended", "is suspended"],
  ENDED: ["Ended", "ended"],
  TERMINATED: ["Terminated", "was terminated"],
  CANCELLED: ["Cancelled", "was cancelled"],
};

/** @param {Instance} instance */
export function statusLabel({ status }) {
  return STATUSES[status][0];
}

/** @param {Instance} instance */
export function statusVerb({ status }) {
  return STATUSES[status][1];
}

/**
 * Where an instance stands, to follow its name: "is running, at Approve" or "was cancelled at 12:00:00".
 * @param {Instance} instance
 */
export function showPlace(instance) {
  const activities = instance.positions.map(({ activity, name = activity }) => name);
  return [statusVerb(instance), instance.ended && [" at ", time(instance.ended)], showEnding(instance), activities.length > 0 && `, at ${activities.join(" and ")}`];
}

/**
 * Where an instance has ended, to follow its status: ", with the end event “Paid”".
 * @param {Instance} instance
 */
export function showEnding({ ending }) {
  return [ending?.subProcess && `, in the sub-process “${ending.subProcess}”`, ending?.endEvent && `, with the end event “${ending.endEvent}”`];
}

/**
 * The instance that ended last, unless one still runs.
 * @param {Facts} facts
 */
export function lastEnded({ instances, order }) {
  const roots = instances.every(({ ended }) => ended) ? instances.filter(({ id }) => !order.callerOf(id)) : [];
  return roots.toSorted((a, b) => Date.parse(b.ended ?? "") - Date.parse(a.ended ?? "")).at(0);
}

/**
 * The key of a message or wait, to follow its event: " for P-2". Empty if it is the order's key.
 * @param {{ correlationKey?: string }} part
 * @param {Order} order
 */
export function ownKey({ correlationKey }, order) {
  return correlationKey && correlationKey !== order.key ? ` for ${keyText(correlationKey)}` : "";
}

/**
 * What a token waits for, unless that is a message or a send.
 * @param {Position} position
 * @returns {Content}
 */
export function awaited({ kind, activity, name = activity, due }) {
  switch (kind) {
    case "USER_TASK":
      return `the user task “${name}”`;
    case "TIMER":
      return [`the timer “${name}”`, due && [" until ", time(due)]];
    default:
      return `the step “${name}”`;
  }
}

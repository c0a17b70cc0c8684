/** The words for the states and reasons of messages, and for the statuses of instances. */
import { count } from "./phrases.js";

/** @type {Record<string, string>} */
const STATES = { PARKED: "Parked", WAITING: "Waiting", OPEN: "Open", DONE: "Delivered", DISCARDED: "Discarded" };

/** @type {Record<string, string>} */
const REASONS = {
  NO_MATCH: "No receiver found",
  SUSPENDED: "Receiver suspended",
  HELD_BACK: "Behind an older message",
  YIELDING: "Something earlier goes first",
  AMBIGUOUS: "Several receivers",
  UNREADABLE: "Unreadable",
  NO_EVENT_DEFINITION: "Event not deployed",
  UNKNOWN_FIELD: "Unknown field",
  MISSING_FIELD: "Missing field",
  ERASES_VARIABLE: "Would erase a variable",
  MISSING_CORRELATION: "Wait without a key",
  NO_CORRELATION_VALUE: "No key",
  DUPLICATE_CONFLICT: "Conflicting duplicate",
  DEAD_LETTERED: "Dead letter of Pub/Sub",
  UNIQUE_INSTANCE_EXISTS: "Instance exists",
  FILTERED: "Filtered out",
  PROCESS_FAILED: "Process failed",
  INFRASTRUCTURE_FAILED: "Infrastructure failed",
  IN_WORK: "Being delivered",
  PARKED_BY_OPERATOR: "By an operator",
  SUBSCRIPTION_GONE: "Receiver moved on",
  LEFTOVER: "Left over",
};

/** The reasons, besides failures, that stand for many different faults of a body. */
const FAULTY_BODY = ["UNREADABLE", "UNKNOWN_FIELD", "MISSING_FIELD", "ERASES_VARIABLE"];

/** The label of each status, and the verb that says it. */
const STATUSES = {
  RUNNING: ["Running", "is running"],
  SUSPENDED: ["Suspended", "is suspended"],
  ENDED: ["Ended", "ended"],
  TERMINATED: ["Terminated", "was terminated"],
  CANCELLED: ["Cancelled", "was cancelled"],
};

/** @param {string} state */
export function stateLabel(state) {
  return STATES[state] ?? state;
}

/**
 * The plain label of a reason; its code if this version does not know it.
 * @param {string} reason
 */
export function reasonLabel(reason) {
  return Object.hasOwn(REASONS, reason) ? REASONS[reason] : reason;
}

/** @param {Instance} instance */
export function statusLabel({ status }) {
  return STATUSES[status][0];
}

/** @param {Instance} instance */
export function statusVerb({ status }) {
  return STATUSES[status][1];
}

/**
 * Whether messages with this reason are grouped by cause.
 * @param {{ reason?: string }} messages
 */
export function isFailure({ reason }) {
  return reason === "PROCESS_FAILED" || reason === "INFRASTRUCTURE_FAILED";
}

/**
 * Whether only their error texts tell the causes of messages with this reason apart.
 * @param {{ reason?: string }} messages
 */
export function hasManyCauses(messages) {
  return isFailure(messages) || FAULTY_BODY.includes(messages.reason ?? "");
}

/**
 * The value by which a filter names the cause of failed messages: "java.net.ConnectException at book #3f9a1c". Without
 * the id of a text, it stands for every text.
 * @param {{ exception?: string, activity?: string, textId?: string }} group
 */
export function causeOf({ exception = "Unknown", activity, textId }) {
  return [exception, activity && `at ${activity}`, textId && `#${textId}`].filter(Boolean).join(" ");
}

/**
 * A cause without the exception's package, and without the id of its text.
 * @param {string} cause
 */
export function causeLabel(cause) {
  return cause.replace(/^\S*\./, "").replace(/ #\w+$/, "");
}

/**
 * Says that a group has several error texts; empty if it has one.
 * @param {Texts} group
 */
export function textsLabel({ texts, mixed }) {
  return texts > 1 ? `${count(texts)} ${mixed ? "different" : "similar"} texts` : "";
}

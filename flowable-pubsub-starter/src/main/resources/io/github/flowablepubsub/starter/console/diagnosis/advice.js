/** Which actions a user may take, and which one the console advises for a message. Its button is the filled one. */
import { rowLink } from "../text/links.js";
import { isFailing } from "./messages.js";

/** Part of the advice for each failed step. */
export const MIGRATE =
  "If you fix the model, running instances keep the old version. " +
  "Before you migrate them, read “Migrated instances” in the manual.";

export const FIX_NULL_KEY = "Follow “Null keys at run time” in the manual.";

export const NO_UNDO = "The console can't undo a discard.";
export const RESEND_IS_PARKED = "The first resend with the same deduplication key is parked.";

/** @type {Record<string, "edit" | "retry" | "discard">} */
const WHEN_PARKED = {
  UNREADABLE: "edit",
  NO_CORRELATION_VALUE: "edit",
  NO_EVENT_DEFINITION: "retry",
  UNKNOWN_FIELD: "retry",
  MISSING_FIELD: "edit",
  ERASES_VARIABLE: "retry",
  SUSPENDED: "retry",
  PROCESS_FAILED: "retry",
  INFRASTRUCTURE_FAILED: "retry",
  IN_WORK: "retry",
  UNIQUE_INSTANCE_EXISTS: "discard",
  FILTERED: "discard",
  SUBSCRIPTION_GONE: "discard",
};

/**
 * The advised action; undefined where the operator has to decide, as for a conflicting duplicate.
 * @param {{ state: string, reason?: string }} message
 */
export function advisedAction({ state, reason = "" }) {
  if (isFailing({ state, reason })) {
    return "retry";
  }
  return state === "PARKED" && Object.hasOwn(WHEN_PARKED, reason) ? WHEN_PARKED[reason] : undefined;
}

/**
 * A link to the message that this one may repeat. If there is one, the operator has to decide, so no button is filled.
 * @param {MessageDetails} message
 */
export function otherLink({ diagnosis: { later, mayRepeat, enteredInstead } }) {
  const row = later?.row ?? mayRepeat ?? enteredInstead;
  return row !== undefined && rowLink(row, `Open the ${row === enteredInstead ? "entered" : "other"} message`);
}

/**
 * Whether the user may take an action, and its subject allows it now.
 * @param {Action} action
 * @param {Rights} rights
 */
export function isAllowed(action, rights) {
  switch (action.kind) {
    case undefined: // a link
      return true;
    case "enter":
      return rights.mayEdit && !action.wait.nullKey && !action.wait.byLookup;
    case "discard":
      return rights.mayWrite;
    case "retryJob":
      return rights.mayRetryJobs && (action.job.state === "DEAD_LETTERED" || action.job.state === "FAILING");
    case "retrySend":
      return rights.mayWrite && action.send.state !== "PENDING";
    case "resume":
      return rights.mayPause;
    case "removeToken":
      return rights.mayRemoveTokens && !action.token.obstacle;
  }
}

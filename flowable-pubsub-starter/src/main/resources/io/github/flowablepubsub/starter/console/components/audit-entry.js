/** An operator's action in words. */
import { count } from "../text/phrases.js";
import { el } from "./dom.js";

/** @type {Record<string, string>} */
const ACTIONS = {
  RETRY: "retried the message",
  DISCARD: "discarded the message",
  PARK: "parked the message",
  DELIVER: "delivered the message",
  EDIT: "edited and retried the message",
  ENTER: "entered the message",
  REMOVE_TOKEN: "removed a token",
  END_SCOPE: "ended a scope that had no token",
  PAUSE: "paused the channel",
  RESUME: "resumed the channel",
  RETRY_SEND: "retried the send",
  RETRY_JOB: "retried the job",
  RETRY_JOBS: "retried the job",
  CHANGE_KEY: "edited a message of this key to another key",
};

/**
 * The stored detail of an entry, with its states and its link to a bulk operation in words.
 * @param {string} detail
 */
function detailText(detail) {
  // Stored format: these patterns also read the entries of earlier releases. Never reword.
  return detail
    .replace(/^(new )?bulk operation( \d+)?, /, "in a bulk operation, ")
    .replace(/, left waiting: (.+)$/, (_, ids) => `, left ${count(ids.split(" ").length, "token")} waiting`)
    .replace(
      /\b(was|scope) (OPEN|WAITING|PARKED|FAILING|DEAD_LETTERED|DELIVERY|CONSUMPTION)\b( (?=[A-Z]))?/,
      (_, verb, state, reason) => `${verb} ${state.toLowerCase().replace("_", "-")}${reason ? " as " : ""}`,
    );
}

/** @param {AuditEntry} entry */
export function showAuditEntry({ actor = "An unknown user", action, why, detail }) {
  return [
    el("b", {}, actor),
    " ",
    ACTIONS[action] ?? action,
    why && `: ${why}`,
    detail && el("span", { class: "quiet" }, ` (${detailText(detail)})`),
  ];
}

/** The audit trail. */
import { get, query } from "./api.js";
import { el, fill, orderLink, table, time } from "./page.js";

/** @type {Record<string, string>} */
const ACTIONS = {
  RETRY: "retried the message",
  DISCARD: "discarded the message",
  PARK: "parked the message",
  DELIVER: "delivered the message",
  EDIT: "edited and retried the message",
  PAUSE: "paused the channel",
  RESUME: "resumed the channel",
  RETRY_SEND: "retried the send",
  RETRY_JOB: "retried the job",
};

/** @param {AuditEntry} entry */
export function showAction({ actor = "An unknown user", action, why, detail }) {
  return [el("b", {}, actor), " ", ACTIONS[action] ?? action, why && `: ${why}`, detail && el("span", { class: "quiet" }, ` (${detail})`)];
}

/** @param {AuditEntry} entry */
function showRow(entry) {
  const subject = entry.messageId ?? entry.instance;
  return [time(entry.at), showAction(entry), subject && orderLink(subject, entry.correlationKey), entry.channel];
}

/**
 * @param {HTMLElement} view
 * @param {string} [before]
 */
export function auditView(view, before) {
  return fill(view, get("/audit/entries" + query({ before })), ({ entries, next }) => [
    el("h2", {}, "Audit trail"),
    entries.length === 0 ? el("p", {}, "No entries.") : table("Audit trail", ["Time", "Action", "Subject", "Channel"], entries.map(showRow)),
    next && el("p", { class: "pages" }, el("a", { href: "#/audit" + query({ before: next }) }, "Older")),
  ]);
}

/** The audit trail. */
import { get, query } from "./api.js";
import { address, showPages } from "./filter.js";
import { count, el, fill, orderLink, table, time } from "./page.js";

const PATH = "/audit";

/** @type {Record<string, string>} */
const ACTIONS = {
  RETRY: "retried the message",
  DISCARD: "discarded the message",
  PARK: "parked the message",
  DELIVER: "delivered the message",
  EDIT: "edited and retried the message",
  ENTER: "entered the message",
  REMOVE_TOKEN: "removed a token",
  PAUSE: "paused the channel",
  RESUME: "resumed the channel",
  RETRY_SEND: "retried the send",
  RETRY_JOB: "retried the job",
  RETRY_JOBS: "retried the job",
  CHANGE_KEY: "edited a message of this key to another key",
};

/** @type {Record<string, string>} */
const BULK_ACTIONS = { RETRY: "retried", DISCARD: "discarded", RETRY_JOBS: "retried" };

/**
 * The stored detail of an entry, with its states and its link to a bulk operation in words.
 * @param {string} detail
 */
function detailText(detail) {
  return detail
    .replace(/^(new )?bulk operation( \d+)?, /, "in a bulk operation, ")
    .replace(/, left waiting: (.+)$/, (_, ids) => `, left ${count(ids.split(" ").length, "token")} waiting`)
    .replace(/\b(was|scope) (OPEN|WAITING|PARKED|FAILING|DEAD_LETTERED|DELIVERY|CONSUMPTION)\b( (?=[A-Z]))?/, (_, verb, state, reason) =>
      `${verb} ${state.toLowerCase().replace("_", "-")}${reason ? " as " : ""}`,
    );
}

/** @param {AuditEntry} entry */
export function showAction({ actor = "An unknown user", action, why, detail }) {
  return [el("b", {}, actor), " ", ACTIONS[action] ?? action, why && `: ${why}`, detail && el("span", { class: "quiet" }, ` (${detailText(detail)})`)];
}

/** @param {AuditEntry} entry */
function showEntry(entry) {
  const subject = entry.messageId ?? entry.instance ?? entry.correlationKey;
  return [time(entry.at), showAction(entry), subject && orderLink(subject, entry.correlationKey), entry.channel];
}

/** @param {AuditEntry} entry of a bulk operation */
function thingOf({ action }) {
  return action === "RETRY_JOBS" ? "job" : "message";
}

/** @param {AuditOperation} operation */
function showOperation({ first, entries, channels }) {
  if (entries === 1) {
    return showEntry(first);
  }
  const thing = thingOf(first);
  return [
    time(first.at),
    [el("b", {}, first.actor), ` ${BULK_ACTIONS[first.action]} ${count(entries, thing)}`, first.why && `: ${first.why}`],
    el("a", { href: address(PATH, { operation: first.id }) }, `Show ${thing}s`),
    channels.join(", "),
  ];
}

/**
 * Lists the operations, or the entries of one bulk operation.
 * @param {HTMLElement} view
 * @param {Filter} parameters
 */
export function auditView(view, { operation, before, after = before }) {
  const page = get((operation ? "/audit/entries" : "/audit/operations") + query({ operation, before: after }));
  return fill(view, page, ({ entries, operations, next }) => {
    const rows = operation ? entries.map(showEntry) : operations.map(showOperation);
    return [
      el("h2", {}, operation ? `${entries[0] && thingOf(entries[0]) === "job" ? "Jobs" : "Messages"} of a bulk operation` : "Audit trail"),
      rows.length === 0 ? el("p", {}, "No entries.") : table("Audit trail", ["Time", "Action", "Subject", "Channel"], rows),
      showPages(PATH, { operation }, { after, next }, ["Newest", "Older"]),
    ];
  });
}

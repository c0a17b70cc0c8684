/** Outbound channels and their unsent events. */
import { change, mainButton } from "./actions.js";
import { get, session } from "./api.js";
import { advise, count, el, fill, orderLink, time } from "./page.js";

const STATES = { PENDING: "Pending", FAILING: "Failing", DEAD_LETTERED: "Dead-lettered" };
const LISTED = 200;

/** @param {HTMLElement} view */
export function sendsView(view) {
  return fill(view, get("/sends/unsent?limit=" + LISTED), (/** @type {Sends} */ sends) => {
    const total = countUnsent(sends);
    return [
      el("h2", {}, count(total, "unsent event")),
      showSends(sends.unsent, senderIn(sends)),
      total > LISTED && el("p", { class: "quiet" }, `These are the first ${LISTED}, the failed ones first.`),
    ];
  });
}

/** @param {Sends} sends */
export function countUnsent({ channels }) {
  return channels.reduce((sum, { pending, failing, deadLettered }) => sum + pending + failing + deadLettered, 0);
}

/**
 * @param {Sends} sends
 * @returns {(send: Send) => Content}
 */
function senderIn({ correlationKeys }) {
  return ({ instance, businessKey = correlationKeys[instance] }) => ["for ", orderLink(instance, businessKey)];
}

/**
 * The overview's problems: one for each channel with failed sends.
 * @param {Sends} sends
 * @returns {Problem[]}
 */
export function sendProblems(sends) {
  return sends.channels
    .filter(({ failing, deadLettered }) => failing + deadLettered > 0)
    .map(({ channel, failing, deadLettered }) => {
      const failed = sends.unsent.filter((send) => send.channel === channel && send.state !== "PENDING");
      const [first] = failed;
      const total = failing + deadLettered;
      return {
        severity: deadLettered > 0 ? "STOPPED" : "FAILING",
        count: total,
        href: total === countUnsent(sends) ? "#/sends" : undefined,
        name: `Unsent to ${channel}`,
        what: `Unsent: ${deadLettered > 0 ? "Out of retries" : "Being retried"}`,
        cause: first?.error,
        where: first ? [first.activityName ?? first.activity, channel] : [channel],
        since: first?.since,
        details: async () => showSends(failed, senderIn(sends)),
        action: (total === 1 && first && advise(retrySendButton(first))) || el("a", { href: "#/sends" }, "Show all unsent events"),
      };
    });
}

/** @param {Sends} response */
export function showOutbound({ channels }) {
  const items = channels.map(({ channel, pending, failing, deadLettered }) => {
    const counts = Object.entries({ pending, failing, "dead-lettered": deadLettered }).flatMap(([state, number]) => (number > 0 ? `${count(number)} ${state}` : []));
    return el("li", {}, el("b", {}, channel), el("p", { class: failing + deadLettered > 0 ? "small trouble" : "small quiet" }, counts.join(", ") || "Nothing unsent"));
  });
  return items.length > 0 && [el("h3", {}, "Outbound channels"), el("ul", {}, items)];
}

/**
 * @param {Send[]} sends
 * @param {(send: Send) => Content} showSender
 */
export function showUnsent(sends, showSender) {
  return sends.length > 0 && [el("h3", {}, "Unsent events"), showSends(sends, showSender)];
}

/**
 * @param {Send[]} sends
 * @param {(send: Send) => Content} showSender
 */
function showSends(sends, showSender) {
  return el("ul", { class: "cards" }, sends.map((send) => showSend(send, showSender(send))));
}

/**
 * @param {Send} send
 * @param {Content} sender
 */
function showSend(send, sender) {
  const failed = send.state !== "PENDING";
  const retry = retrySendButton(send);
  return el(
    "li",
    {},
    retry && el("p", { class: "actions" }, retry),
    el("p", {}, el("b", { class: failed && "trouble" }, STATES[send.state]), ` ${send.event} to ${send.channel} `, sender),
    el("p", { class: "quiet" }, `At ${send.activityName ?? send.activity}`, send.since && [" since ", time(send.since)], send.nextAttempt && [". Next attempt at ", time(send.nextAttempt)]),
    send.error && el("p", {}, send.error),
  );
}

/**
 * The button that retries a send, if it has failed and the user may retry it.
 * @param {Send} send
 */
export function retrySendButton({ job, state, event, channel }) {
  const retry = () => {
    const question = { title: "Retry this send?", content: `${event} is published to ${channel}.`, button: mainButton("Retry") };
    return change(question, `/sends/${encodeURIComponent(job)}/retry`, {}, "The send was retried.");
  };
  return state !== "PENDING" && session.mayWrite && el("button", { click: retry }, "Retry send");
}

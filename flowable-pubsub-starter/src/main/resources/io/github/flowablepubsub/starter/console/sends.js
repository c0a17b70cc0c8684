/** Outbound channels and their unsent events. */
import { change, mainButton } from "./actions.js";
import { session } from "./api.js";
import { count, el, orderLink, time } from "./page.js";

const STATES = { PENDING: "Pending", FAILING: "Failing", DEAD_LETTERED: "Dead-lettered" };

/** @param {Sends} response */
export function showOutbound({ channels }) {
  const items = channels.map(({ channel, pending, failing, deadLettered }) =>
    el(
      "li",
      {},
      el("b", {}, channel),
      el("p", { class: failing + deadLettered > 0 ? "trouble" : "quiet" }, `${count(pending)} pending, ${count(failing)} failing, ${count(deadLettered)} dead-lettered`),
    ),
  );
  return items.length > 0 && [el("h3", {}, "Outbound channels"), el("ul", {}, items)];
}

/**
 * @param {Send[]} sends
 * @param {(send: Send) => Content} showSender
 */
export function showUnsent(sends, showSender = ({ instance, businessKey }) => ["for ", orderLink(instance, businessKey)]) {
  return sends.length > 0 && [el("h3", {}, "Unsent events"), el("ul", { class: "cards" }, sends.map((send) => showSend(send, showSender(send))))];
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

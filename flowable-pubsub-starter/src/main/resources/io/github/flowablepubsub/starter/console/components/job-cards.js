/** Failed jobs and unsent events, one card each. */
import { orderLink } from "../text/links.js";
import { stepOf } from "../text/names.js";
import { time } from "../text/phrases.js";
import { el } from "./dom.js";
import { code, stackFrames } from "./elements.js";

export const JOB_STATES = {
  PENDING: "Pending",
  DEAD_LETTERED: "Dead-lettered",
  FAILING: "Failing",
  RETRYING: "Being retried",
  SUSPENDED: "Suspended",
};

/**
 * @param {FailedJob[]} jobs
 * @param {Order} order
 * @param {ActionButton} button
 */
export function showFailedJobs(jobs, order, button) {
  const cards = jobs.map((job, index) =>
    showJob(job, order.link(job.instance), button({ kind: "retryJob", job }), index === 0),
  );
  return el("ul", { class: "cards" }, cards);
}

/**
 * @param {FailedJob} job
 * @param {Content} instance
 * @param {Content} retry
 * @param {boolean} open whether its frames are unfolded
 */
function showJob(job, instance, retry, open) {
  return el(
    "li",
    {},
    retry && el("p", { class: "actions" }, retry),
    el("p", {}, el("b", { class: "trouble" }, JOB_STATES[job.state]), ` ${stepOf(job)} in `, instance),
    job.nextAttempt && el("p", { class: "quiet" }, "Next attempt at ", time(job.nextAttempt)),
    job.state === "SUSPENDED" && el("p", { class: "quiet" }, "Activate the instance before you retry its job."),
    showJobCause(job),
    job.frames && el("details", { open }, el("summary", {}, "Stack trace"), stackFrames(job.frames)),
  );
}

/** @param {FailedJob} job */
export function showJobCause({ error, cause = error, exception }) {
  return el("p", {}, cause, exception && [" ", code(exception)]);
}

/**
 * @param {Send[]} sends
 * @param {(send: Send) => Content} showSender
 * @param {ActionButton} button
 */
export function showSends(sends, showSender, button) {
  const cards = sends.map((send) => showSend(send, showSender(send), button({ kind: "retrySend", send })));
  return el("ul", { class: "cards" }, cards);
}

/**
 * @param {Send} send
 * @param {Content} sender
 * @param {Content} retry
 */
function showSend(send, sender, retry) {
  const failed = send.state !== "PENDING";
  return el(
    "li",
    {},
    retry && el("p", { class: "actions" }, retry),
    el(
      "p",
      {},
      el("b", { class: failed && "trouble" }, JOB_STATES[send.state]),
      ` ${send.event} to ${send.channel} `,
      sender,
    ),
    el(
      "p",
      { class: "quiet" },
      send.activity ? `At ${send.activityName ?? send.activity}` : "Unsent",
      send.since && [" since ", time(send.since)],
      send.nextAttempt && [". Next attempt at ", time(send.nextAttempt)],
      failed && send.job.startsWith("outbox-") && [". Its id is ", code(send.job)],
    ),
    send.error && el("p", {}, send.error),
  );
}

/**
 * @param {Sends} sends
 * @returns {(send: Send) => Content}
 */
export function senderIn({ correlationKeys }) {
  return ({ instance, businessKey = correlationKeys[instance] }) =>
    instance !== "" && ["for ", orderLink(instance, businessKey)];
}

/** @param {Sends} sends */
export function countUnsent({ channels }) {
  return channels.reduce((sum, { pending, failing, deadLettered }) => sum + pending + failing + deadLettered, 0);
}

/** The problems of an order besides its headline. Each is a fact with a link, because only the headline gives advice. */
import { nameOf, repeatsDelivered, unfinishedMessages } from "./arrivals.js";
import { showDiscard } from "./discards.js";
import { count, el, isFailing, orderLink, reasonLabel } from "./page.js";
import { showDue, showUnfinished } from "./pending.js";

/** The limit is per kind, so that many problems of one kind hide none of another. */
const MAX_PER_KIND = 5;

/** @type {Record<string, (facts: Facts) => OtherProblem[]>} */
const KINDS = {
  "parked message": parkedMessages,
  "failing message": failingMessages,
  "failed job": failedJobs,
  "failed send": failedSends,
  "unfinished job": unfinishedJobs,
  "paused channel": pausedChannels,
  suspension: suspensions,
  "discarded message": discardedMessages,
};

/**
 * @param {Facts} facts
 * @param {Subject} [headline] what the headline is about
 */
export function showOtherProblems(facts, headline) {
  const items = Object.entries(KINDS).flatMap(([kind, find]) => {
    const problems = find(facts).filter(({ about }) => about !== headline);
    const listed = problems.slice(0, MAX_PER_KIND).map(({ fact, link }) => el("li", {}, fact, " ", link));
    return problems.length > listed.length ? [...listed, el("li", {}, `And ${count(problems.length - listed.length, "more " + kind)}.`)] : listed;
  });
  return items.length > 0 && el("div", { class: "others" }, el("h3", {}, "Other problems"), el("ul", {}, items));
}

/**
 * @param {number} row
 * @param {Content} fact
 * @returns {OtherProblem}
 */
function aboutRow(row, fact) {
  return { about: row, fact, link: el("a", { href: "#/" + row }, `Open row ${row}`) };
}

/** @param {Facts} facts */
function parkedMessages(facts) {
  return unfinishedMessages(facts)
    .filter(({ state }) => state === "PARKED")
    .map((message) => aboutRow(message.row, `The ${nameOf(message, facts.order)} is parked${message.reason ? ": " + reasonLabel(message.reason) : ""}.`));
}

/** @param {Facts} facts */
function failingMessages(facts) {
  return unfinishedMessages(facts)
    .filter(isFailing)
    .map((message) => aboutRow(message.row, `The delivery of the ${nameOf(message, facts.order)} fails.`));
}

/** @param {Facts} facts */
function failedJobs({ failedJobs }) {
  return failedJobs.map((job) => {
    const name = job.activityName ?? job.activity;
    return { about: job, fact: `${name ? `The step “${name}”` : "A job"} has failed.`, link: el("a", { href: "#/jobs" }, "Show failed jobs") };
  });
}

/** @param {Facts} facts */
function failedSends({ unsent }) {
  return unsent
    .filter(({ state }) => state !== "PENDING")
    .map((send) => ({ about: send, fact: `Sending ${send.event} to ${send.channel} has failed.`, link: el("a", { href: "#/sends" }, "Show unsent events") }));
}

/**
 * A job that is not late yet matters only beside a copy of a delivered message, which looks as if it were still needed.
 * @param {Facts} facts
 */
function unfinishedJobs({ pendingJobs, messages }) {
  const besideCopy = messages.some(repeatsDelivered);
  return pendingJobs
    .filter(({ late }) => late || besideCopy)
    .map((job) =>
      job.late
        ? { about: job, fact: showDue(job), link: el("a", { href: "#/overview" }, "Show late jobs") }
        : { about: job, fact: `The ${showUnfinished(job)}`, link: orderLink(job.instance, "Open its instance") },
    );
}

/** @param {Facts} facts */
function pausedChannels({ blockingPauses }) {
  return blockingPauses.map(({ pause }) => ({ about: pause, fact: `The channel ${pause.channel} is paused.`, link: el("a", { href: "#/overview" }, "Show the channels") }));
}

/** @param {Facts} facts */
function suspensions(facts) {
  const { instances, order } = facts;
  const suspended = instances.filter(({ status }) => status === "SUSPENDED");
  if (suspended.length > 0) {
    return suspended.map((instance) => ({ about: instance, fact: [order.link(instance.id), " is suspended."], link: el("a", { href: "#/suspended" }, "Show suspended instances") }));
  }
  return unfinishedMessages(facts)
    .filter(({ state, reason }) => state === "WAITING" && reason === "SUSPENDED")
    .map((message) => aboutRow(message.row, `The receiver of the ${nameOf(message, order)} is suspended.`));
}

/** @param {Facts} facts */
function discardedMessages({ discards, order }) {
  return discards.map((discard) => aboutRow(discard.message.id, showDiscard(discard, order)));
}

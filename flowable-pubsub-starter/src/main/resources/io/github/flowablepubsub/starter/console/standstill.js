/** The first sentence of an order's page: why it stands still, and the action that helps. */
import { get, session } from "./api.js";
import { resumeButton } from "./channels.js";
import { listDoubts, loadStrays } from "./doubts.js";
import { enterButton } from "./enter.js";
import { retryButton } from "./jobs.js";
import { el, isFailing, sentence, time } from "./page.js";
import { act } from "./repair.js";
import { retrySendButton } from "./sends.js";
import { awaited, showPlace } from "./status.js";

/**
 * @typedef {{ why: Content, next?: Content, action?: Content }} Cause
 * @typedef {Timeline & Circumstances & { order: Order, doubts: Content[] }} Facts
 */

/** The most unfinished messages whose details are loaded, most urgent first. */
const MAX_MESSAGES = 5;
const MAX_WAITS = 3;
const URGENCY = ["PARKED", "OPEN", "WAITING"];

/** What needs an operator. The first that applies is shown. */
const PROBLEMS = [lateMessage, troubledMessage, failedJob, failedSend, pausedChannel, suspension, nullKey, overdueMessage];

/**
 * Loads what explains a standstill, besides the timeline.
 * @param {Timeline} timeline
 * @returns {Promise<Circumstances>}
 */
export async function loadCircumstances(timeline) {
  const unfinished = timeline.entries
    .filter((entry) => entry.kind === "RECEIVED")
    .filter(({ state }) => URGENCY.includes(state))
    .toSorted((a, b) => URGENCY.indexOf(a.state) - URGENCY.indexOf(b.state));
  const [{ pauses }, strays, ...messages] = await Promise.all([get("/channels"), loadStrays(timeline), ...unfinished.slice(0, MAX_MESSAGES).map(({ row }) => get("/" + row))]);
  return { pauses, strays, messages };
}

/**
 * @param {Timeline} timeline
 * @param {Circumstances} circumstances
 * @param {Order} order
 */
export function showStandstill(timeline, circumstances, order) {
  const doubts = listDoubts(timeline, circumstances.strays, order);
  const facts = { ...timeline, ...circumstances, order, doubts };
  const problem = PROBLEMS.map((find) => find(facts)).find(Boolean);
  const cause = problem ?? ordinaryWait(facts) ?? withoutRunningInstance(facts);
  return (
    cause &&
    el(
      "div",
      { class: problem || doubts.length > 0 ? "diagnosis problem" : "diagnosis" },
      el("p", { class: "title" }, cause.why),
      cause.next && el("p", {}, cause.next),
      doubts.map((doubt) => el("p", { class: "doubt" }, doubt)),
      cause.action && el("p", { class: "actions" }, cause.action),
    )
  );
}

/**
 * A cause that the message's own page resolves.
 * @param {MessageDetails} message
 * @param {Content} why
 * @returns {Cause}
 */
function aboutMessage({ id, diagnosis }, why) {
  return { why, next: sentence(`${diagnosis.cause} ${diagnosis.nextStep}`), action: el("a", { href: "#/" + id }, "Open the message") };
}

/** @param {MessageDetails} message */
function nameOf({ event }) {
  return event ? `message ${event}` : "message";
}

/**
 * @param {Facts} facts
 * @returns {Cause | undefined}
 */
function lateMessage(facts) {
  const last = lastEnded(facts);
  const [message] = facts.messages;
  if (!last || message?.reason !== "NO_MATCH" || message.state === "OPEN") {
    return undefined;
  }
  const late = Date.parse(message.receivedAt) > Date.parse(last.ended ?? "");
  const entered = message.diagnosis.enteredInstead !== undefined && " An operator had entered a message in its place.";
  return {
    why: `The ${nameOf(message)} ${late ? "came after the end of this order" : "was not delivered before this order ended"}.`,
    next: [facts.order.link(last.id), " ", showPlace(last), ".", entered, " Discard the message, unless another instance will need it."],
    action: [session.mayWrite && el("button", { click: () => act("discard", message) }, "Discard the message"), el("a", { href: "#/" + message.id }, "Open the message")],
  };
}

/** @param {Facts} facts */
function troubledMessage({ messages }) {
  const parked = messages.find(({ state }) => state === "PARKED");
  if (parked) {
    return aboutMessage(parked, `The ${nameOf(parked)} has arrived, but is parked.`);
  }
  const failing = messages.find(isFailing);
  return (
    failing && {
      ...aboutMessage(failing, `The ${nameOf(failing)} has arrived, but its delivery fails.`),
      next: "Its page has the error. Fix the cause; the delivery is retried meanwhile.",
    }
  );
}

/**
 * @param {Content} what
 * @param {FailedJob | Send} job
 * @param {Content} action
 * @returns {Cause}
 */
function failure(what, { state, nextAttempt }, action) {
  if (state === "SUSPENDED") {
    return { why: [what, " has failed, and its instance is suspended."], next: "Fix the cause below, and activate the instance in Flowable." };
  }
  if (state === "DEAD_LETTERED") {
    return { why: [what, " has failed, and is out of retries."], next: "Fix the cause below, then retry.", action };
  }
  return { why: [what, " has failed, and ", nextAttempt ? ["is retried at ", time(nextAttempt)] : "is being retried", "."], next: "Fix the cause below.", action };
}

/** @param {Facts} facts */
function failedJob({ failedJobs: [job] }) {
  const name = job?.activityName ?? job?.activity;
  return job && failure(name ? `The step “${name}”` : "A job", job, retryButton(job));
}

/** @param {Facts} facts */
function failedSend({ unsent }) {
  const send = unsent.find(({ state }) => state !== "PENDING");
  return send && failure(`Sending ${send.event} to ${send.channel}`, send, retrySendButton(send));
}

/** @param {Facts} facts */
function pausedChannel({ pauses, messages, waiting, instances }) {
  /** @type {(pause: Pause, consequence: string) => Cause} */
  const paused = (pause, consequence) => ({
    why: `The channel ${pause.channel} is paused, ${consequence}.`,
    next: `${pause.actor} paused it: ${pause.why}`,
    action: session.mayPause && resumeButton(pause),
  });
  /** @type {(pause: Pause, wait: Wait) => boolean} */
  const reaches = ({ channelTenant }, wait) => !channelTenant || instances.some(({ id, tenant }) => id === wait.instance && tenant === channelTenant);
  for (const pause of pauses) {
    const held = messages.find(({ channel, channelTenant = "" }) => channel === pause.channel && channelTenant === (pause.channelTenant ?? ""));
    if (held) {
      return paused(pause, `so the ${nameOf(held)} is not delivered`);
    }
  }
  for (const wait of waiting.filter(({ optional }) => !optional)) {
    // A wait has no channel if several may bring its event.
    const pause = pauses.find((each) => [each.channel, ""].includes(wait.channel) && reaches(each, wait));
    if (pause) {
      return paused(pause, wait.channel ? `so the message ${wait.event} can't be delivered` : `and may be the one that brings the message ${wait.event}`);
    }
  }
  return undefined;
}

/**
 * @param {Facts} facts
 * @returns {Cause | undefined}
 */
function suspension({ instances, messages, order }) {
  const suspended = instances.find(({ status }) => status === "SUSPENDED");
  if (suspended) {
    return { why: [order.link(suspended.id), " is suspended."], next: "Activate the instance in Flowable. Its messages wait meanwhile, and do not expire." };
  }
  const held = messages.find(({ reason }) => reason === "SUSPENDED");
  return held && aboutMessage(held, `The ${nameOf(held)} has arrived, but its receiver is suspended.`);
}

/**
 * @param {Facts} facts
 * @returns {Cause | undefined}
 */
function nullKey({ waiting }) {
  const wait = waiting.find((each) => each.nullKey && !each.optional);
  return wait && { why: `No message ${wait.event} can match, because the instance waits with a null key.`, next: "Set the variable, and restart the activity in Flowable." };
}

/**
 * @param {Facts} facts
 * @returns {Cause | undefined}
 */
function overdueMessage({ waiting }) {
  const wait = waiting.find(({ overdue }) => overdue);
  return (
    wait && {
      why: [`The message ${wait.event} has been overdue since `, time(wait.expectedBy ?? wait.since), "."],
      next: ["Ask its publisher. ", session.mayEdit ? "If the event has happened, you can enter the message." : "Entering it here needs a write role and flowable.pubsub.admin.show-payload."],
      action: [enterButton(wait), el("a", { href: "#/messages" }, "Show unfinished messages")],
    }
  );
}

/**
 * @param {Facts} facts
 * @returns {Cause | undefined}
 */
function ordinaryWait({ instances, waiting, unsent, messages, order, doubts }) {
  const running = instances.filter(({ ended }) => !ended);
  if (running.length === 0) {
    return undefined;
  }
  /** @type {(places: { instance: string, activity?: string }[], id: string, activity?: string) => boolean} */
  const has = (places, id, activity) => places.some((place) => place.instance === id && place.activity === activity);
  const expected = waiting.filter(({ optional, instance, activity }) => !optional && !has(unsent, instance, activity));
  const positions = running.flatMap(({ id, positions }) => positions.filter(({ activity }) => !has(unsent, id, activity) && !has(expected, id, activity)));
  // A join and a call activity only wait for other tokens.
  const own = positions.filter(({ kind }) => kind !== "JOIN" && kind !== "CALL");
  const known = [
    ...new Set(unsent.map(({ event }) => `${event} to be sent`)),
    ...new Set(expected.map(({ event }) => `the message ${event}`)),
    ...own.map(awaited),
  ];
  const waits = known.length > 0 ? known : positions.map(awaited);
  const list = waits.slice(0, MAX_WAITS).map((wait, index) => [index > 0 && " and for ", wait]);
  const why = waits.length > 0 ? ["This order waits for ", list, waits.length > MAX_WAITS && ", among others", "."] : [order.link(running[0].id), " is running."];
  const [message] = messages;
  if (message) {
    return { ...aboutMessage(message, why), next: [`The ${nameOf(message)} has arrived. `, sentence(message.diagnosis.cause)] };
  }
  if (own.some(({ kind }) => kind === "USER_TASK")) {
    return { why, next: "It continues when somebody completes the task." };
  }
  return { why, next: doubts.length === 0 && "There is nothing to do." };
}

/**
 * @param {Facts} facts
 * @returns {Cause | undefined}
 */
function withoutRunningInstance(facts) {
  const last = lastEnded(facts);
  const why = last ? [facts.order.link(last.id), " ", showPlace(last), "."] : "No instance with this key was found.";
  const [message] = facts.messages;
  return message ? aboutMessage(message, why) : last && { why };
}

/**
 * The instance that ended last, unless one still runs.
 * @param {Facts} facts
 */
function lastEnded({ instances, order }) {
  const roots = instances.every(({ ended }) => ended) ? instances.filter(({ id }) => !order.callerOf(id)) : [];
  return roots.toSorted((a, b) => Date.parse(b.ended ?? "") - Date.parse(a.ended ?? "")).at(0);
}

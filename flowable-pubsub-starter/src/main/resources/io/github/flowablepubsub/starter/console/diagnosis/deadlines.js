/** The timers that end a wait, whether or not its message has arrived. */
import { ownKey } from "../text/names.js";
import { distinct, phrase, time } from "../text/phrases.js";
import { fits, isFailing, mayBring, unfinishedMessages } from "./messages.js";
import { orderOf } from "./order.js";

const MAX_DEADLINES = 3;

/** @param {EndingTimer} timer */
export function describeTimer({ activity, name = activity, due }) {
  return phrase`The timer “${name}” ends this wait at ${time(due)}.`;
}

/**
 * The next timers of the waits whose message is held up.
 * @param {Facts} facts
 */
export function findDeadlines(facts) {
  return describeTimers(heldUpWaits(facts), facts);
}

/**
 * The timer that ends a wait, for a headline. Nothing if findDeadlines names it.
 * @param {Wait} wait
 * @param {Facts} facts
 */
export function timerInHeadline(wait, facts) {
  return !heldUpWaits(facts).includes(wait) && [describeTimers([wait], facts), " "];
}

/** @param {Facts} facts */
function heldUpWaits(facts) {
  const { waiting, strays, blockingPauses } = facts;
  const paused = blockingPauses.map(({ pause }) => pause.channel);
  const heldUp = unfinishedMessages(facts).filter(
    (message) => message.state === "PARKED" || isFailing(message) || paused.includes(message.channel),
  );
  // A message that is parked without a key, or that a pause leaves in Pub/Sub, is in no timeline.
  const channels = [...paused, ...strays.keyless.map(({ filter }) => filter.channel)];
  /** @param {Wait} wait */
  const mayBeHeldUp = (wait) => !wait.optional && channels.some((channel) => !channel || mayBring(channel, wait));
  return waiting.filter((wait) => heldUp.some((message) => fits(message, wait)) || mayBeHeldUp(wait));
}

/**
 * The next timers of the waits that an unfinished message may answer.
 * @param {number} row
 * @param {Timeline} timeline
 */
export function deadlinesOfMessage(row, timeline) {
  const message = unfinishedMessages(timeline).find((each) => each.row === row);
  const waits = timeline.waiting.filter((wait) => message && fits(message, wait));
  return describeTimers(waits, timeline);
}

/**
 * @param {Wait[]} waits
 * @param {Timeline} timeline
 */
function describeTimers(waits, { instances, waiting }) {
  const order = orderOf(instances);
  const sentences = waits
    .flatMap((wait) => (wait.endingTimer ? { wait, timer: wait.endingTimer } : []))
    .toSorted((a, b) => Date.parse(a.timer.due) - Date.parse(b.timer.due))
    .map(({ wait, timer }) => [waiting.length > 1 && introduce(wait, order), describeTimer(timer)]);
  return distinct(sentences).slice(0, MAX_DEADLINES);
}

/**
 * Says which of several waits a sentence is about.
 * @param {Wait} wait
 * @param {Order} order
 */
function introduce(wait, order) {
  const { instance, activity = "" } = wait;
  const owner = order.idSuffix(instance) && [" in ", order.link(instance)];
  return phrase`At “${order.activity(instance, activity)}”${ownKey(wait, order)}${owner}: `;
}

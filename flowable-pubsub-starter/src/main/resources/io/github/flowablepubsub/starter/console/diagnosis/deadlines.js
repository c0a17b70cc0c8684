/** The timers that end a wait, and those that are held for a message. */
import { rowLink } from "../text/links.js";
import { ownKey } from "../text/names.js";
import { distinct, phrase, time } from "../text/phrases.js";
import { fits, isFailing, isUnreceived, mayBring, unfinishedMessages } from "./messages.js";
import { orderOf } from "./order.js";

const MAX_DEADLINES = 3;

/**
 * @param {EndingTimer} timer
 * @param {HeldTimer[]} heldTimers
 * @param {boolean} [parked] whether a parked message may hold the timer once it is due
 */
export function describeTimer(timer, heldTimers, parked = false) {
  const { activity, name = activity, due, overdue } = timer;
  const held = findHold(timer, heldTimers);
  if (held) {
    return describeHeld(held);
  }
  const unless = parked ? ", unless a message that came in time is still parked" : "";
  return overdue
    ? phrase`The timer “${name}” was due at ${time(due)}. It ends this wait as soon as its job runs${unless}.`
    : phrase`The timer “${name}” ends this wait at ${time(due)}${unless}.`;
}

/**
 * @param {EndingTimer | undefined} timer
 * @param {HeldTimer[]} heldTimers
 */
function findHold(timer, heldTimers) {
  return heldTimers.find(({ activity, due }) => activity === timer?.activity && due === timer.due);
}

/** @param {HeldTimer} timer */
function describeHeld({ activity, activityName = activity, due, cause, channel, row }) {
  const source = channel ? `channel ${channel}` : "its channel";
  const ends = {
    MESSAGE: [row !== undefined && rowLink(row, "a message that came in time"), " is delivered"],
    PARKED: [row !== undefined && rowLink(row, "a parked message that came in time"), " is delivered or discarded"],
    PAUSE: `${source} is resumed, because a message may have come in time`,
    BACKLOG: `${source} has caught up, because a message may have come in time`,
    CONSUMER: `${source} is consumed again, because a message may have come in time. Check each node's health`,
  };
  return phrase`The timer “${activityName}” was due at ${time(due)}. It is held until ${ends[cause]}.`;
}

/**
 * The timers that are due, and the next timers of the waits whose message is parked, or may hold no timer.
 * @param {Facts} facts
 */
export function findDeadlines(facts) {
  const { heldTimers } = facts;
  const running = heldUpWaits(facts).filter(({ endingTimer }) => !findHold(endingTimer, heldTimers));
  return [...describeTimers(running, facts), ...distinct(heldTimers.map(describeHeld)).slice(0, MAX_DEADLINES)];
}

/**
 * The timer that ends a wait, for a headline. Nothing if findDeadlines names it.
 * @param {Wait} wait
 * @param {Facts} facts
 */
export function timerInHeadline(wait, facts) {
  const named = heldUpWaits(facts).includes(wait) || findHold(wait.endingTimer, facts.heldTimers);
  return !named && [describeTimers([wait], facts), " "];
}

/** @param {Facts} facts */
function heldUpWaits(facts) {
  const { waiting, strays, blockingPauses } = facts;
  const paused = blockingPauses.map(({ pause }) => pause.channel);
  const unfinished = unfinishedMessages(facts);
  // A message that is parked without a key, or that a pause leaves in Pub/Sub, is in no timeline.
  const keyless = strays.keyless.map(({ filter }) => filter.channel);
  // A pause or a failing message holds the timer, but that of a look-up only if its key is known.
  return waiting.filter((wait) => {
    const heldUp = unfinished.filter(
      (message) =>
        message.state === "PARKED" || (wait.byLookup && (isFailing(message) || paused.includes(message.channel))),
    );
    const channels = wait.byLookup ? [...paused, ...keyless] : keyless;
    const mayBeHeldUp = !wait.optional && channels.some((channel) => !channel || mayBring(channel, wait));
    const isEnding = (wait.overdue || !wait.optional) && wait.endingTimer?.overdue;
    return heldUp.some((message) => fits(message, wait)) || mayBeHeldUp || isEnding;
  });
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
function describeTimers(waits, timeline) {
  const { instances, waiting, heldTimers } = timeline;
  const parked = unfinishedMessages(timeline)
    .filter((message) => message.state === "PARKED" && !isUnreceived(message))
    .filter(({ reason, resendOf }) => reason !== "SUBSCRIPTION_GONE" && resendOf === undefined);
  const hasParked = (/** @type {Wait} */ wait) => !wait.byLookup && parked.some((message) => fits(message, wait));
  const order = orderOf(instances);
  const sentences = waits
    .flatMap((wait) => (wait.endingTimer ? { wait, timer: wait.endingTimer } : []))
    .toSorted((a, b) => Date.parse(a.timer.due) - Date.parse(b.timer.due))
    .map(({ wait, timer }) => [
      waiting.length > 1 && introduce(wait, order),
      describeTimer(timer, heldTimers, hasParked(wait)),
    ]);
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

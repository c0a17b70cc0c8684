/** Why an order stands still, and the action that helps. */
import { distinct } from "../text/phrases.js";
import { isAllowed } from "./advice.js";
import { findBlockingPauses, nullKey, pausedChannel, suspension } from "./blocked-verdicts.js";
import { findDeadlines } from "./deadlines.js";
import { findDroppedSteps } from "./dropped-steps.js";
import { applyEntryRule, nameInboxMessages, SECOND_MESSAGE_RISK } from "./entering.js";
import { failedJob, failedSend, lateJob } from "./job-verdicts.js";
import {
  deliveredElsewhere,
  describeYielding,
  discardedMessage,
  failingMessage,
  lateMessage,
  missedMessage,
  parkedCopy,
  parkedMessage,
  queuedMessage,
} from "./message-verdicts.js";
import { orderOf } from "./order.js";
import { findOtherProblems } from "./other-problems.js";
import { findPossibleCauses } from "./possible-causes.js";
import { describeReceivers, reachedCancelled } from "./receivers.js";
import { blockedToken, secondAnswer, strandedInstance, surplusToken } from "./token-verdicts.js";
import {
  ordinaryWait,
  otherMessageThanOverdue,
  overdueAtLookup,
  overdueMessage,
  withoutRunningInstance,
} from "./wait-verdicts.js";

const RESTARTED = "If a new instance replaces the cancelled one, follow “An order was restarted” in the manual.";

/**
 * The first verdict that applies is the headline.
 * @type {((facts: Facts) => Verdict | undefined)[]}
 */
export const VERDICTS = [
  // Any message that reaches a surplus token runs the following steps again, so the token must go first.
  surplusToken,

  // The order never reaches its next waits, which explains why their messages find no receiver.
  strandedInstance,

  // These messages may be parked, but the usual advice to repair and retry them would be wrong. A missed message of an
  // ended order also looks late, although the order needed it.
  missedMessage,
  lateMessage,
  secondAnswer,

  // Something has failed, or does not run. Messages go first, because a timer may end their wait, and a parked one is
  // not retried by itself. A late job may only be slow.
  parkedMessage,
  failingMessage,
  failedJob,
  failedSend,
  lateJob,

  // After the jobs: the copy of a delivered message looks as if it were still needed until the job has run.
  parkedCopy,

  // No message can get through, which explains why one is queued or overdue.
  pausedChannel,
  suspension,
  nullKey,

  // A look-up's wait has no key, which the verdicts below compare.
  overdueAtLookup,

  // The message has arrived, or may have. The advice of overdueMessage, to enter it, would book it twice.
  // A queued message may still end the wait. A double token explains why a message went elsewhere, and a delivered
  // message makes it wrong to restore a discarded one. The last verdict is only a guess.
  queuedMessage,
  blockedToken,
  deliveredElsewhere,
  discardedMessage,
  otherMessageThanOverdue,

  overdueMessage,

  // Nothing needs an operator.
  ordinaryWait,
  withoutRunningInstance,
];

/**
 * Adds to what was loaded the facts that several verdicts derive from it.
 * @param {Timeline} timeline
 * @param {Circumstances} circumstances
 * @param {Rights} rights
 * @returns {Facts}
 */
export function factsOf(timeline, circumstances, rights) {
  const order = orderOf(timeline.instances);
  return {
    ...timeline,
    ...circumstances,
    rights,
    order,
    timelines: [timeline, ...circumstances.otherTimelines],
    possibleCauses: findPossibleCauses(timeline, circumstances.strays, order),
    blockingPauses: findBlockingPauses(timeline, circumstances, order),
  };
}

/**
 * Chooses the headline, and applies the rules that hold for every verdict.
 * @param {Facts} facts
 * @returns {Diagnosis | undefined} undefined if there is neither an instance nor an unfinished message
 */
export function diagnose(facts) {
  const found = VERDICTS.map((find) => find(facts)).find(Boolean);
  if (!found) {
    return undefined;
  }
  const { possibleCauses, rights } = facts;
  const verdict = applyEntryRule(found, facts);
  const otherProblems = findOtherProblems(facts, verdict.about);
  const droppedSteps = findDroppedSteps(facts);
  /** @param {OptionalAction[]} actions */
  const allowed = (actions) => actions.flatMap((action) => (action && isAllowed(action, rights) ? action : []));
  return {
    ...verdict,
    advised: allowed([verdict.advised]).at(0),
    actions: allowed(verdict.actions ?? []),
    deadlines: findDeadlines(facts),
    droppedSteps,
    notes: [...describeYielding(facts, verdict.about), ...notesOn(verdict, facts)],
    possibleCauses,
    otherProblems,
    calm: verdict.calm === true && [possibleCauses, otherProblems, droppedSteps].every(({ length }) => length === 0),
  };
}

/**
 * Names the messages that the verdict's message, or an awaited one, may repeat, with the instances that got them.
 * One warning follows them all, unless the verdict has its own.
 * @param {Verdict} verdict
 * @param {Facts} facts
 */
function notesOn(verdict, facts) {
  const { about, delivered = [] } = verdict;
  const copies = [...delivered, ...(facts.messages.find(({ id }) => id === about)?.deliveredCopies ?? [])];
  const awaited = nameInboxMessages(verdict, facts);
  const further = awaited.filter(({ row }) => !copies.includes(row));
  const rows = [...delivered, ...awaited.map(({ row }) => row)];
  const advice = [
    delivered.length === 0 && further.some(({ needsWarning }) => needsWarning) && SECOND_MESSAGE_RISK,
    rows.some((row) => reachedCancelled(row, facts.timelines)) && RESTARTED,
  ];
  return distinct([
    ...copies.map((row) => describeReceivers(`The delivered message, row ${row},`, row, facts.timelines)),
    ...further.map(({ text }) => text),
    advice.filter(Boolean).join(" "),
  ]).filter(Boolean);
}

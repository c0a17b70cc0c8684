/** What has happened to one order, oldest first. */
import { showAuditEntry } from "../components/audit-entry.js";
import { el } from "../components/dom.js";
import { badge } from "../components/elements.js";
import { describeDropped, withDroppedSteps } from "../diagnosis/dropped-steps.js";
import { statusVerb } from "../text/labels.js";
import { rowLink } from "../text/links.js";
import { awaited, endingOf, ownKey } from "../text/names.js";
import { bold, count, phrase, time } from "../text/phrases.js";

/**
 * @param {Timeline} timeline
 * @param {Order} order
 */
export function showTimeline(timeline, order) {
  const { instances, complete } = timeline;
  const entries = withDroppedSteps(timeline);
  const entered = new Set(
    entries.map((entry) => (entry.kind === "ACTION" && entry.audit.action === "ENTER" ? entry.audit.row : undefined)),
  );
  const received = new Map(entries.filter((entry) => entry.kind === "RECEIVED").map((entry) => [entry.row, entry]));
  return (
    entries.length > 0 && [
      el("h3", {}, "Timeline"),
      showUnknownSteps(instances, order),
      !complete && el("p", { class: "quiet" }, "There is more than a timeline holds. Older entries are left out."),
      el(
        "ol",
        { class: "timeline" },
        entries.map((entry) => el("li", {}, time(entry.at), el("p", {}, showEntry(entry, order, entered, received)))),
      ),
    ]
  );
}

/**
 * @param {TimelineLine} entry
 * @param {Order} order
 * @param {Set<number | undefined>} entered the rows that operators have entered
 * @param {Map<number, { correlationKey?: string }>} received the messages by row
 * @returns {Content}
 */
function showEntry(entry, order, entered, received) {
  /** @param {{ instance: string, activity?: string }} place */
  const where = ({ instance, activity }) => [
    order.link(instance),
    activity && ` at ${order.activity(instance, activity)}`,
  ];
  switch (entry.kind) {
    case "STARTED":
    case "ENDED": {
      const ended = entry.kind === "ENDED" && order.instance(entry.instance);
      return [
        order.callerOf(entry.instance) && "Called process ",
        order.link(entry.instance),
        " ",
        ended ? [statusVerb(ended), endingOf(ended)] : "started",
      ];
    }
    case "REACHED": {
      const position = order.instance(entry.instance)?.positions.find(({ activity }) => activity === entry.activity);
      return position && [order.link(entry.instance), " began to wait for ", awaited(position)];
    }
    case "FIRED":
      return [`The timer “${order.activity(entry.instance, entry.activity)}” fired in `, order.link(entry.instance)];
    case "COMPLETED":
      return [
        `The user task “${order.activity(entry.instance, entry.activity)}” was completed in `,
        order.link(entry.instance),
      ];
    case "STEP":
      return describeStep(entry, order);
    case "DROPPED":
      return el("span", { class: "trouble" }, describeDropped(entry, order));
    case "MISSED":
      return [
        el("b", {}, "The wait ended"),
        " in ",
        where(entry),
        ", although ",
        rowLink(entry.row, entry.event),
        " had been published",
      ];
    case "RECEIVED":
      return [
        entered.has(entry.row) ? "Entered " : "Received ",
        rowLink(entry.row, entry.event ?? "a message"),
        ownKey(entry, order),
        ` on ${entry.channel} `,
        badge(entry.state, entry.reason),
        entry.resendOf !== undefined && [" · may be a resend of ", rowLink(entry.resendOf, `row ${entry.resendOf}`)],
        showRepeats(entry.duplicates),
      ];
    case "DELIVERED":
      return [entry.event, ownKey(received.get(entry.row) ?? {}, order), " triggered ", where(entry)];
    case "SENT":
      return [`Sent ${entry.event} to ${entry.channel} from `, where(entry)];
    case "UNCONFIRMED":
      return [
        el("b", {}, "Not known"),
        ` whether ${entry.event} was published from `,
        where(entry),
        ": no confirmation from Pub/Sub is recorded",
      ];
    case "ACTION":
      return showAuditEntry(entry.audit);
  }
}

/**
 * @param {Extract<Entry, { kind: "STEP" }>} step
 * @param {Order} order
 */
function describeStep({ instance, activity, interrupted, skippable, count: runs, first }, order) {
  // Flowable records a skipped run as finished.
  const completed = skippable ? "was skipped or finished" : "finished";
  const outcome = interrupted ? bold("was interrupted") : completed;
  return [
    phrase`The step “${order.activity(instance, activity)}” ${outcome}`,
    runs > 1 && ` ${count(runs)} times`,
    phrase` in ${order.link(instance)}`,
    runs > 1 && phrase`, first at ${time(first)}`,
  ];
}

/**
 * @param {Instance[]} instances
 * @param {Order} order
 */
function showUnknownSteps(instances, order) {
  const names = instances.filter(({ stepsUnknown }) => stepsUnknown).map(({ id, name }) => name + order.idSuffix(id));
  const note = `The steps of ${names.join(", ")} are not known, because the engine keeps no history of them.`;
  return names.length > 0 && el("p", { class: "quiet" }, note);
}

/** @param {number} dropped */
function showRepeats(dropped) {
  return (
    dropped > 0 && [
      " · ",
      el("span", { class: "whole" }, count(dropped, "repeat"), dropped === 1 ? " was dropped" : " were dropped"),
    ]
  );
}

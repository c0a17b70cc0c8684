/** Draws the diagnosis of an order. */
import { actionButton } from "../actions/buttons.js";
import { el, nodes } from "../components/dom.js";
import { advise } from "../components/elements.js";
import { DROPPED_ADVICE } from "../diagnosis/dropped-steps.js";

/** @param {Diagnosis} diagnosis */
export function showHeadline(diagnosis) {
  const { why, next, deadlines, droppedSteps, notes, possibleCauses, advised, actions, otherProblems, calm } =
    diagnosis;
  const buttons = nodes([advised && advise(actionButton(advised)), actions.map(actionButton)]);
  const others = otherProblems.map(({ fact, link }) => el("li", {}, fact, link && [" ", link]));
  return el(
    "div",
    { class: calm ? "diagnosis" : "diagnosis problem" },
    el("p", { class: "title" }, why),
    deadlines.map((deadline) => el("p", { class: "trouble" }, deadline)),
    next && el("p", {}, next),
    [...notes, ...possibleCauses].map((note) => el("p", { class: "doubt" }, note)),
    buttons.length > 0 && el("p", { class: "actions" }, buttons),
    droppedSteps.map((fact) => el("p", { class: "trouble" }, fact)),
    droppedSteps.length > 0 && el("p", {}, DROPPED_ADVICE),
    others.length > 0 && el("div", { class: "others" }, el("h3", {}, "Other problems"), el("ul", {}, others)),
  );
}

/** The table of problems: how many, what, where, since when, and the action. A row unfolds into its members. */
import { textsLabel } from "../text/labels.js";
import { count, time } from "../text/phrases.js";
import { el } from "./dom.js";
import { fill, loadPart } from "./loading.js";
import { ago } from "./times.js";

/**
 * Worst first: errors that affect every order of a model, then what only an operator can move, then what is retried,
 * then what waits for something else.
 */
const SEVERITIES = ["MODEL", "STOPPED", "FAILING", "STALLED"];
const COLUMNS = ["Count", "What", "Where", "Since", "Action"];

/** @param {Problem[]} problems */
export function showProblems(problems) {
  const sorted = problems.toSorted(
    (a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity) || b.count - a.count,
  );
  const head = el(
    "thead",
    {},
    el(
      "tr",
      {},
      COLUMNS.map((name) => el("th", { scope: "col" }, name)),
    ),
  );
  return el("table", { class: "problems", "aria-label": "Problems" }, head, sorted.map(showProblem));
}

/** @param {Problem} problem */
function showProblem({
  severity,
  count: number,
  href,
  name,
  id = name,
  what,
  cause,
  texts,
  ungrouped,
  where: [place, within],
  since,
  action,
  details,
}) {
  const members = el("td", { colspan: COLUMNS.length, "data-part": "members" });
  const unfolded = el("tr", { class: "members", hidden: true }, members);
  const click = () => {
    unfolded.hidden = !unfolded.hidden;
    toggle.ariaExpanded = String(!unfolded.hidden);
    if (unfolded.hidden) {
      members.replaceChildren();
    } else {
      members.setAttribute("aria-busy", "true");
      fill(members, loadPart(id, details), (content) => content);
    }
  };
  const toggle = el("button", { class: "unfold", "aria-expanded": "false", click }, what);
  const row = el(
    "tr",
    {},
    el(
      "th",
      { scope: "row" },
      href ? el("a", { href, "aria-label": `${count(number)}: ${name}` }, count(number)) : count(number),
    ),
    el("td", {}, toggle, showTexts(texts, ungrouped), cause && el("p", { class: "brief quiet" }, cause)),
    el("td", {}, place, within && el("p", { class: "brief quiet" }, within)),
    el("td", {}, since && [time(since), el("p", { class: "brief quiet" }, ago(since))]),
    el("td", {}, el("div", { class: "actions" }, action)),
  );
  return el("tbody", { class: severity, "data-key": id }, row, unfolded);
}

/**
 * @param {Texts} [texts]
 * @param {boolean} [ungrouped]
 */
function showTexts(texts, ungrouped) {
  const label = texts ? textsLabel(texts) : ungrouped && "Causes may differ";
  return label && [" ", el("span", { class: texts?.mixed ? "texts trouble" : "texts quiet" }, label)];
}

/**
 * Adds the error text to the name of each problem that another one shares, so that their buttons can be told apart.
 * @template G
 * @param {G[]} groups
 * @param {(group: G) => string} nameOf
 * @param {(group: G) => string | undefined} textOf
 * @returns {(group: G) => string}
 */
export function distinctNames(groups, nameOf, textOf) {
  const byName = Map.groupBy(groups, nameOf);
  return (group) =>
    [nameOf(group), byName.get(nameOf(group))?.length !== 1 && textOf(group)].filter(Boolean).join(", ");
}

/**
 * A button that acts on all members of a problem.
 * @param {string} verb
 * @param {string} name the problem's
 * @param {() => unknown} click
 */
export function bulkButton(verb, name, click) {
  return el("button", { click, "aria-label": `${verb} all: ${name}` }, `${verb} all`);
}

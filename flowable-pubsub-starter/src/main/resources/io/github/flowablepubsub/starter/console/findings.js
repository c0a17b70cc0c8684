/** What the model check has found in the deployed files. */
import { el } from "./page.js";

/**
 * @typedef {object} Finding
 * @property {string} code
 * @property {string} file
 * @property {string} tenantId
 * @property {string} element
 * @property {string} problem
 * @property {string} consequence
 * @property {string} fix
 * @property {"ERROR" | "HINT"} severity
 */

/** @param {{findings: Finding[], hints?: Finding[]}} response */
export function showFindings({ findings, hints = [] }) {
  return [
    findings.length > 0 && [el("h3", {}, "Model findings"), el("ul", { class: "cards" }, findings.map(showFinding))],
    hints.length > 0 && [
      el("h3", {}, "Model hints"),
      el("p", { class: "quiet" }, "Hints are guesses: the model may be correct."),
      el("ul", { class: "cards" }, hints.map(showFinding)),
    ],
  ];
}

/** @param {Finding} finding */
function showFinding({ code, file, tenantId, element, problem, consequence, fix, severity }) {
  return el(
    "li",
    {},
    el("p", {}, el("code", {}, code), " in ", el("strong", {}, file), tenantId && " of tenant " + tenantId, ", at ", el("code", {}, element)),
    el("p", {}, problem, " ", severity === "HINT" ? consequence : el("strong", { class: "alarm" }, consequence)),
    el("p", { class: "quiet" }, fix),
  );
}

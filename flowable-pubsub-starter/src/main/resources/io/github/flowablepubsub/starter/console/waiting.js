/** Instances that wait for a message. */
import { get } from "./api.js";
import { ago, count, el, fill, orderLink, table, time } from "./page.js";

/** @param {Waits} waits */
export function totalWaits({ byChannel }) {
  return Object.values(byChannel).reduce((sum, each) => sum + each, 0);
}

/**
 * @param {string} title
 * @param {Wait[]} waits
 */
export function showWaits(title, waits) {
  const rows = waits.map((wait) => [orderLink(wait.instance, wait.businessKey), wait.event, wait.activity, [time(wait.since), ", ", ago(wait.since)], deadline(wait)]);
  return rows.length > 0 && [el("h3", {}, title), table(title, ["Instance", "Waits for", "Activity", "Since", "Status"], rows)];
}

/** @param {Wait} wait */
export function deadline({ expectedBy, overdue, optional }) {
  if (!expectedBy) {
    return optional ? "Optional" : "No deadline";
  }
  return el("span", { class: overdue && "trouble" }, overdue ? "Overdue since " : "Expected by ", time(expectedBy));
}

/** @param {HTMLElement} view */
export function waitingView(view) {
  return fill(view, Promise.all([get("/instances/waiting"), get("/instances/overdue")]), ([all, overdue]) => [
    el("h2", {}, `${count(totalWaits(all), "waiting instance")}, ${count(totalWaits(overdue))} overdue`),
    showWaits("Longest-waiting, overdue first", [...overdue.instances, ...all.instances.filter((/** @type {Wait} */ wait) => !wait.overdue)]),
  ]);
}

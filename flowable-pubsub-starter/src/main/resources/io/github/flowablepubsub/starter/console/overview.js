/** What needs attention: parked messages, failed jobs and sends, pauses, and suspended or overdue instances. */
import { get } from "./api.js";
import { showChannels, showNotices } from "./channels.js";
import { showDay } from "./chart.js";
import { showFindings } from "./findings.js";
import { showGroups } from "./groups.js";
import { showJobGroups } from "./jobs.js";
import { loadNewest } from "./list.js";
import { byId, count, el, fill, orderLink, section } from "./page.js";
import { showOutbound, showUnsent } from "./sends.js";
import { showOverdue } from "./waiting.js";

const REFRESH_MILLIS = 15_000;

/** @param {HTMLElement} view */
export function overviewView(view) {
  const [verdict, overdue, unsent, groups, inbound, outbound, chart, list] = ["verdict", "overdue", "unsent", "groups", "channels", "channels", "chart", "list"].map(section);
  const findings = section("findings");
  const [jobs, suspended] = ["jobs", "suspended"].map(section);
  view.append(verdict, findings, jobs, unsent, suspended, overdue, el("div", { class: "columns" }, groups, el("div", {}, inbound, outbound, chart)), list);
  view.removeAttribute("aria-busy");
  const load = () => {
    const [counts, waits, sends, node] = ["/groups", "/instances/overdue?limit=10", "/sends/unsent?limit=10", "/channels"].map(get);
    const found = get("/findings");
    const [failed, halted] = ["/jobs/failed?limit=20", "/instances/suspended?limit=10"].map(get);
    return Promise.all([
      fill(verdict, Promise.all([counts, waits, sends, found, failed, halted, node]), (all) => showVerdict(...all)),
      fill(findings, found, showFindings),
      fill(jobs, failed, showJobGroups),
      fill(suspended, halted, showSuspended),
      fill(overdue, waits, showOverdue),
      fill(unsent, sends, showSends),
      fill(groups, counts, showGroups),
      fill(inbound, node, showChannels),
      fill(outbound, sends, showOutbound),
      fill(byId("notices"), node, showNotices),
      loadNewest(list),
    ]);
  };
  refresh(view, load);
  return load().then(() => fill(chart, get("/day"), showDay));
}

/** @param {Sends} sends */
function showSends({ unsent, correlationKeys }) {
  return showUnsent(unsent, ({ instance, businessKey = correlationKeys[instance] }) => ["for ", orderLink(instance, businessKey)]);
}

/** @param {Suspended} suspended */
function showSuspended({ count: total, instances }) {
  return (
    total > 0 && [
      el("h3", {}, "Suspended instances"),
      el("p", { class: "pages" }, instances.map(({ id, process, key }) => el("span", {}, orderLink(id, key), ` in ${process}`)), total > instances.length && `and ${count(total - instances.length)} more`),
    ]
  );
}

/**
 * Reloads periodically, while the view is visible and nobody is using it.
 * @param {HTMLElement} view
 * @param {() => Promise<unknown>} load
 */
function refresh(view, load) {
  setTimeout(async () => {
    if (!view.isConnected) {
      return;
    }
    if (!document.hidden && !view.querySelector(":focus, details[open]") && !document.querySelector("dialog")) {
      await load();
    }
    refresh(view, load);
  }, REFRESH_MILLIS);
}

/**
 * @param {Groups} counts
 * @param {Waits} overdue
 * @param {Sends} sends
 * @param {{findings: unknown[]}} modelCheck
 * @param {FailedJobs} jobs
 * @param {Suspended} suspended
 * @param {Channels} node
 */
function showVerdict({ groups, complete }, overdue, sends, modelCheck, jobs, suspended, node) {
  /** @param {Group[]} some */
  const messages = (some) => some.reduce((sum, group) => sum + group.messages, 0);
  const problems = Object.entries({
    "parked message": messages(groups.filter(({ state }) => state === "PARKED")),
    "failing message": messages(groups.filter(({ state, reason }) => state === "OPEN" && reason?.endsWith("_FAILED"))),
    "failed job": jobs.counts.failing + jobs.counts.deadLettered,
    "failed send": sends.channels.reduce((sum, { failing, deadLettered }) => sum + failing + deadLettered, 0),
    "paused channel": node.pauses.length,
    "suspended instance": suspended.count,
    "blocked message": messages(groups.filter(({ state, reason }) => state === "WAITING" && reason === "SUSPENDED")),
    "overdue instance": overdue.instanceCount,
    "model finding": modelCheck.findings.length,
  }).filter(([, number]) => number > 0);
  return [
    el("h2", { class: problems.length > 0 && "alarm" }, problems.map(([what, number]) => count(number, what)).join(", ") || "Nothing is overdue, failing, parked, paused or suspended"),
    !complete && el("p", { class: "quiet" }, "Messages are counted up to 100,000 per channel and state."),
  ];
}

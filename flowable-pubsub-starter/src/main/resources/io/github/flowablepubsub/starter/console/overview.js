/** What needs attention: overdue instances, failed sends and parked messages. */
import { get } from "./api.js";
import { showChannels, showNotices } from "./channels.js";
import { showDay } from "./chart.js";
import { showFindings } from "./findings.js";
import { showGroups } from "./groups.js";
import { loadNewest } from "./list.js";
import { byId, count, el, fill, orderLink, section } from "./page.js";
import { showOutbound, showUnsent } from "./sends.js";
import { showOverdue } from "./waiting.js";

const REFRESH_MILLIS = 15_000;

/** @param {HTMLElement} view */
export function overviewView(view) {
  const [verdict, overdue, unsent, groups, inbound, outbound, chart, list] = ["verdict", "overdue", "unsent", "groups", "channels", "channels", "chart", "list"].map(section);
  const findings = section("findings");
  view.append(verdict, findings, overdue, unsent, el("div", { class: "columns" }, groups, el("div", {}, inbound, outbound, chart)), list);
  view.removeAttribute("aria-busy");
  const load = () => {
    const [counts, waits, sends, node] = ["/groups", "/instances/overdue?limit=10", "/sends/unsent?limit=10", "/channels"].map(get);
    const found = get("/findings");
    return Promise.all([
      fill(verdict, Promise.all([counts, waits, sends, found]), (all) => showVerdict(...all)),
      fill(findings, found, showFindings),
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
    if (!document.hidden && !view.querySelector(":focus") && !document.querySelector("dialog")) {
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
 */
function showVerdict({ groups, complete }, overdue, sends, modelCheck) {
  /** @param {Group[]} some */
  const messages = (some) => some.reduce((sum, group) => sum + group.messages, 0);
  const problems = Object.entries({
    "overdue instance": overdue.instanceCount,
    "failed send": sends.channels.reduce((sum, { failing, deadLettered }) => sum + failing + deadLettered, 0),
    "parked message": messages(groups.filter(({ state }) => state === "PARKED")),
    "failing message": messages(groups.filter(({ state, reason }) => state === "OPEN" && reason?.endsWith("_FAILED"))),
    "model finding": modelCheck.findings.length,
  }).filter(([, number]) => number > 0);
  return [
    el("h2", { class: problems.length > 0 && "alarm" }, problems.map(([what, number]) => count(number, what)).join(", ") || "Nothing is overdue, failing or parked"),
    !complete && el("p", { class: "quiet" }, "Messages are counted up to 100,000 per channel and state."),
  ];
}

/** The whole incident on one screen: counts, problems, the day's chart and the channels. */
import { retryJobGroup } from "../actions/bulk-jobs.js";
import { actionButton } from "../actions/buttons.js";
import { get } from "../api/requests.js";
import { byId, el, nodes } from "../components/dom.js";
import { countUnsent } from "../components/job-cards.js";
import { jobProblems, showJobLimits } from "../components/job-groups.js";
import { fill, refresh, section } from "../components/loading.js";
import { showNotices } from "../components/notices.js";
import { showProblems } from "../components/problem-table.js";
import { showNotCounted } from "../components/wait-table.js";
import { countMessages, isFailing } from "../diagnosis/messages.js";
import { address, orderLink } from "../text/links.js";
import { count } from "../text/phrases.js";
import { backlogProblems, stuckProblems } from "./backlog-problems.js";
import { showChannels, showOutbound } from "./channels.js";
import { showDay } from "./chart.js";
import { overdueProblems, showStrandedAge, strandedProblems, suspendedProblems } from "./instance-problems.js";
import { lateJobProblems, sendProblems, showLateJobLimits } from "./job-problems.js";
import { messageProblems } from "./message-problems.js";
import { findingProblems, showHints } from "./model-findings.js";

/** @typedef {Awaited<ReturnType<typeof loadState>>} State */

async function loadState() {
  /** @type {[Groups, MessageFailures, FailedJobs, LateJobs, Sends, Waits, Suspended, Findings, Channels]} */
  const [messages, failures, jobs, late, sends, overdue, suspended, modelCheck, node] = await Promise.all([
    get("/groups"),
    get("/messages/failed"),
    get("/jobs/failed?limit=20"),
    get("/jobs/late?limit=20"),
    get("/sends/unsent?limit=50"),
    get("/instances/overdue?limit=200"),
    get("/instances/suspended?limit=10"),
    get("/findings"),
    get("/channels"),
  ]);
  return { messages, failures, jobs, late, sends, overdue, suspended, modelCheck, node };
}

/** @param {HTMLElement} view */
export default function overviewView(view) {
  const chart = section("chart");
  const load = async () => {
    await fill(view, loadState(), (state) => {
      byId("notices").replaceChildren(...nodes(showNotices(state.node, actionButton)));
      return showOverview(state, chart);
    });
    return chart.isConnected && fill(chart, get("/day"), showDay);
  };
  refresh(view, load);
  return load();
}

/**
 * @param {State} state
 * @param {HTMLElement} chart
 */
function showOverview(state, chart) {
  /** @type {(name: string, content: Content) => Content} */
  const part = (name, content) => el("section", { class: name }, content);
  return [
    part("counts", showCounts(state)),
    el(
      "div",
      { class: "columns" },
      el("div", {}, part("incident", showIncident(state)), part("hints", showHints(state.modelCheck))),
      el(
        "div",
        { class: "side" },
        chart,
        part("channels", showChannels(state.node)),
        part("channels", showOutbound(state.sends)),
      ),
    ),
  ];
}

/** @param {State} state */
function showCounts({ messages: { groups }, jobs, sends, overdue, suspended, node: { stranded } }) {
  const newest = stranded?.instances.at(0);
  const failing = groups.filter(isFailing);
  const reasons = new Set(failing.map(({ reason }) => reason));
  /** @type {(label: string, number: number, href: string | false, needsOperator?: boolean) => Content} */
  const tile = (label, number, href, needsOperator = number > 0) =>
    el(
      "li",
      {},
      el("a", { ...(href && { href }), class: needsOperator && "needed" }, el("b", {}, count(number)), " ", label),
    );
  return el(
    "ul",
    { "aria-label": "Counts" },
    tile("Parked", countMessages(groups.filter(({ state }) => state === "PARKED")), "#/messages?state=PARKED"),
    // The list can filter by only one reason.
    tile(
      "Failing",
      countMessages(failing),
      reasons.size <= 1 && address("/messages", { state: "OPEN", reason: failing[0]?.reason ?? "PROCESS_FAILED" }),
    ),
    tile("Failed jobs", jobs.counts.failing + jobs.counts.deadLettered, "#/jobs"),
    tile(
      "Unsent",
      countUnsent(sends),
      "#/sends",
      sends.channels.some(({ failing, deadLettered }) => failing + deadLettered > 0),
    ),
    tile("Overdue", overdue.instanceCount, "#/waiting?status=overdue"),
    tile("Stranded", stranded?.count ?? 0, newest ? orderLink(newest.id).href : false),
    tile("Suspended", suspended.count, "#/suspended"),
    tile(
      "Waiting messages",
      countMessages(groups.filter(({ state }) => state === "WAITING")),
      "#/messages?state=WAITING",
      false,
    ),
  );
}

/** @param {State} state */
function showIncident({ messages, failures, jobs, late, sends, overdue, suspended, modelCheck, node }) {
  const problems = [
    ...messageProblems(messages.groups, failures),
    ...stuckProblems(node),
    ...backlogProblems(messages.groups, node),
    ...jobProblems(jobs, actionButton, retryJobGroup),
    ...lateJobProblems(late),
    ...sendProblems(sends),
    ...overdueProblems(overdue),
    ...strandedProblems(node),
    ...suspendedProblems(suspended),
    ...findingProblems(modelCheck),
  ];
  const calm =
    overdue.notCounted.length > 0
      ? "Nothing is parked, failing or suspended."
      : "Nothing is parked, failing, overdue or suspended.";
  return [
    el("h2", {}, "Problems"),
    problems.length > 0 ? showProblems(problems) : el("p", { class: "diagnosis" }, calm),
    showNotCounted(overdue),
    showStrandedAge(node),
    showJobLimits(jobs),
    showLateJobLimits(late),
    !failures.complete &&
      el(
        "p",
        { class: "quiet" },
        "Only the oldest 5,000 failed messages are grouped by cause. The rows without a cause count all of them.",
      ),
    !messages.complete && el("p", { class: "quiet" }, "Messages are counted up to 100,000 per channel and state."),
  ];
}

/** The whole incident on one screen: counts, problems, the day's chart and the channels. */
import { retryJobGroup } from "../actions/bulk-jobs.js";
import { actionButton } from "../actions/buttons.js";
import { get } from "../api/requests.js";
import { byId, el } from "../components/dom.js";
import { countUnsent } from "../components/job-cards.js";
import { jobProblems, showJobLimits } from "../components/job-groups.js";
import { fill, loadPart, repeat, section } from "../components/loading.js";
import { showNotices } from "../components/notices.js";
import { showProblems } from "../components/problem-table.js";
import { prepareRedraw } from "../components/redraw.js";
import { showNotCounted } from "../components/wait-table.js";
import { countMessages, isFailing } from "../diagnosis/messages.js";
import { address, orderLink } from "../text/links.js";
import { count } from "../text/phrases.js";
import { backlogProblems, stuckProblems } from "./backlog-problems.js";
import { showChannels, showOutbound } from "./channels.js";
import { showDay } from "./chart.js";
import { countStranded, showStaleChecks } from "./checks.js";
import { overdueProblems, showStrandedAge, strandedProblems, suspendedProblems } from "./instance-problems.js";
import { lateJobProblems, sendProblems, showLateJobLimits } from "./job-problems.js";
import { messageProblems } from "./message-problems.js";
import { findingProblems, showHints } from "./model-findings.js";
import { hasDatabasePart, partsLoader, showMissing } from "./parts.js";

/** @typedef {import("./parts.js").State} State */

/** @param {HTMLElement} view */
export default function overviewView(view) {
  const chart = section("chart");
  /** @param {State} state */
  const draw = (state) => {
    if (state.node && view.isConnected) {
      prepareRedraw(byId("notices"))(showNotices(state.node, actionButton));
    }
    return showOverview(state, chart);
  };
  // Nothing waits for the chart or an unfolded row, because one that hangs would keep the old counts on the page.
  const loadChart = () => {
    if (chart.isConnected) {
      fill(
        chart,
        loadPart("/day", () => get("/day")),
        showDay,
      );
    }
  };
  /** @param {() => State} state */
  const drawLate = async (state) => {
    const hadChart = chart.isConnected;
    await fill(view, Promise.resolve().then(state), draw);
    return !hadChart && loadChart();
  };
  const loadParts = partsLoader((state) => view.isConnected && drawLate(state));
  const load = () => fill(view, loadParts(), draw).then(loadChart);
  repeat(view, load);
  return load();
}

/**
 * @param {State} state
 * @param {HTMLElement} chart
 */
function showOverview(state, chart) {
  const { node, sends, modelCheck } = state;
  /** @type {(name: string, content: Content) => Content} */
  const part = (name, content) => el("section", { class: name }, content);
  return [
    el(
      "section",
      { class: "gaps", "data-reusable": true },
      showMissing(state),
      // An outage fails every check.
      node && !state.outage && showStaleChecks(node, state.nodeAt),
    ),
    part("counts", showCounts(state)),
    el(
      "div",
      { class: "columns" },
      el("div", {}, part("incident", showIncident(state)), part("hints", modelCheck && showHints(modelCheck))),
      el(
        "div",
        { class: "side" },
        // Without any other part from the database, the chart would only repeat their failure.
        hasDatabasePart(state) && chart,
        part("channels", node && showChannels(node)),
        part("channels", sends && showOutbound(sends)),
      ),
    ),
  ];
}

/** @param {State} state */
function showCounts(state) {
  const { messages, jobs, sends, overdue, suspended, node } = state;
  const newest = node?.stranded?.instances.at(0);
  const failing = messages?.groups.filter(isFailing) ?? [];
  const reasons = new Set(failing.map(({ reason }) => reason));
  /** @param {string} wanted */
  const inState = (wanted) => messages && countMessages(messages.groups.filter((group) => group.state === wanted));
  /** @type {(label: string, number: number | undefined, href: string | false, needsOperator?: boolean) => Content} */
  const tile = (label, number, href, needsOperator = Boolean(number)) => {
    const figure =
      number === undefined ? el("b", { role: "img", "aria-label": "Unknown" }, "?") : el("b", {}, count(number));
    return el("li", {}, el("a", { ...(href && { href }), class: needsOperator && "needed" }, figure, " ", label));
  };
  return el(
    "ul",
    { "aria-label": "Counts" },
    tile("Parked", inState("PARKED"), "#/messages?state=PARKED"),
    // The list can filter by only one reason.
    tile(
      "Failing",
      messages && countMessages(failing),
      reasons.size <= 1 && address("/messages", { state: "OPEN", reason: failing[0]?.reason ?? "PROCESS_FAILED" }),
    ),
    tile("Failed jobs", jobs && jobs.counts.failing + jobs.counts.deadLettered, "#/jobs"),
    tile(
      "Unsent",
      sends && countUnsent(sends),
      "#/sends",
      sends?.channels.some(({ failing, deadLettered }) => failing + deadLettered > 0),
    ),
    tile("Overdue", overdue?.instanceCount, "#/waiting?status=overdue"),
    tile("Stranded", node && countStranded(node, hasDatabasePart(state)), newest ? orderLink(newest.id).href : false),
    tile("Suspended", suspended?.count, "#/suspended"),
    tile("Waiting messages", inState("WAITING"), "#/messages?state=WAITING", false),
  );
}

/** @param {State} state */
function showIncident(state) {
  const { messages, failures, jobs, late, sends, overdue, suspended, modelCheck, node } = state;
  const groups = messages?.groups ?? [];
  const problems = [
    // Without their causes, the failed messages are shown in whole groups.
    messageProblems(groups, failures ?? { groups: [], complete: false }),
    node && stuckProblems(node),
    backlogProblems(groups, node ?? { pauses: [], stuckDeliveries: [] }),
    jobs && jobProblems(jobs, actionButton, retryJobGroup),
    late && lateJobProblems(late),
    sends && sendProblems(sends),
    overdue && overdueProblems(overdue),
    node && strandedProblems(node),
    suspended && suspendedProblems(suspended),
    modelCheck && findingProblems(modelCheck),
  ].flatMap((some) => some ?? []);
  return [
    el("h2", {}, "Problems"),
    problems.length > 0 ? showProblems(problems) : el("p", { class: "diagnosis" }, calmText(state)),
    overdue && showNotCounted(overdue),
    node && showStrandedAge(node),
    jobs && showJobLimits(jobs),
    late && showLateJobLimits(late),
    failures?.complete === false &&
      el(
        "p",
        { class: "quiet" },
        "Only the oldest 5,000 failed messages are grouped by cause. The rows without a cause count all of them.",
      ),
    messages?.complete === false &&
      el("p", { class: "quiet" }, "Messages are counted up to 100,000 per channel and state."),
  ];
}

/** @param {State} state */
function calmText(state) {
  const { missing, overdue } = state;
  if (!hasDatabasePart(state)) {
    return "Not known.";
  }
  if (missing.length > 0) {
    return "The parts that were loaded show no problem. The others may have one.";
  }
  return overdue?.notCounted.length
    ? "Nothing is parked, failing or suspended."
    : "Nothing is parked, failing, overdue or suspended.";
}

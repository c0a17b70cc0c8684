/** The overview's problems with messages. Waiting for an instance is no problem until `alarmAfter` has passed. */
import { changeGroup, changeMatching } from "../actions/bulk-messages.js";
import { get, session } from "../api/requests.js";
import { el } from "../components/dom.js";
import { advise, badge, code } from "../components/elements.js";
import { groupText, messageLink, showBriefError, showGroupCause } from "../components/message-summary.js";
import { bulkButton, distinctNames } from "../components/problem-table.js";
import { advisedAction } from "../diagnosis/advice.js";
import { countMessages, isConflict, isFailing } from "../diagnosis/messages.js";
import { causeOf, hasManyCauses, reasonLabel, stateLabel } from "../text/labels.js";
import { address, query } from "../text/links.js";
import { channelName } from "../text/names.js";
import { count } from "../text/phrases.js";

const UNFOLDED = 10;

/** The reasons for which a message waits until an operator acts. */
const BLOCKED = ["SUSPENDED", "NO_EVENT_DEFINITION"];

/**
 * @param {Group[]} groups
 * @param {MessageFailures} failures
 * @returns {Problem[]}
 */
export function messageProblems(groups, failures) {
  const failed = failures.groups;
  // Failures are grouped only up to a limit. Beyond it, the whole group is shown as well, with its true count.
  /** @param {Group} group */
  const isSplit = (group) =>
    failures.complete &&
    failed.some(
      (each) => channelName(each) === channelName(group) && each.state === group.state && each.reason === group.reason,
    );
  const others = groups.filter(
    (group) =>
      !isSplit(group) &&
      (group.state === "PARKED" ||
        isFailing(group) ||
        (group.state === "WAITING" && BLOCKED.includes(group.reason ?? ""))),
  );
  const alarmed = groups.filter((group) => group.state === "WAITING" && group.alarmed > 0 && !others.includes(group));
  const nameOf = distinctNames(
    failed,
    (group) => [common(group).name, group.activity, group.exception].filter(Boolean).join(", "),
    groupText,
  );
  return [
    ...failed.map((group) => failureProblem(group, nameOf(group))),
    ...others.map((group) => groupProblem(group, groups)),
    ...alarmed.map((group) => alarmedProblem(group, groups)),
  ];
}

/**
 * The address of the list behind a count; undefined if the list has further messages, which its buttons would change
 * too.
 * @param {number} number
 * @param {{ state: string, reason?: string, channel: string, channelTenant: string }} filter
 * @param {Group[]} groups
 */
export function exactList(number, filter, groups) {
  const listed = groups.filter(
    (group) =>
      channelName(group) === channelName(filter) &&
      group.state === filter.state &&
      (!filter.reason || group.reason === filter.reason),
  );
  return countMessages(listed) === number ? address("/messages", filter) : undefined;
}

/** @param {Group | MessageFailure} group */
function common(group) {
  const { state, reason, channel, channelTenant = "" } = group;
  const filter = { state, reason, channel, channelTenant };
  /** @type {Record<string, Problem["severity"]>} */
  const severities = { PARKED: "STOPPED", OPEN: "FAILING", WAITING: "STALLED" };
  const label = isFailing(group) ? "Failing" : stateLabel(state);
  const name = `${label}, ${reasonLabel(reason ?? "no reason")}, channel ${channelName(group)}`;
  return { filter, severity: severities[state], name, what: badge(state, reason), href: address("/messages", filter) };
}

/**
 * The advised action first. A message that is still retried, or waits, is not offered for discarding, and a conflict
 * not for retrying.
 * @param {Group | MessageFailure} group
 * @param {{ name: string, href: string }} problem
 * @param {(action: "retry" | "discard") => unknown} change
 */
function buttons(group, { name, href }, change) {
  if (!session.mayWrite || group.state === "WAITING") {
    return false;
  }
  const retry = bulkButton("Retry", name, () => change("retry"));
  const discard = group.state === "PARKED" && bulkButton("Discard", name, () => change("discard"));
  switch (advisedAction(group)) {
    case "retry":
      return [advise(retry), discard];
    case "discard":
      return [advise(discard), retry];
    default:
      return [
        advise(el("a", { href, "aria-label": `Review: ${name}` }, "Review")),
        !isConflict(group) && retry,
        discard,
      ];
  }
}

/**
 * @param {Group} group
 * @param {Group[]} groups
 * @returns {Problem}
 */
function groupProblem(group, groups) {
  const { filter, ...problem } = common(group);
  const details = async () =>
    showGroupMembers((await get(query({ ...filter, limit: UNFOLDED }))).messages, group.messages);
  const href = group.messages === 1 ? "#/" + group.newest : problem.href;
  return {
    ...problem,
    href: group.messages === 1 ? href : exactList(group.messages, filter, groups),
    count: group.messages,
    cause: group.advice,
    ungrouped: group.messages > 1 && hasManyCauses(group),
    where: [channelName(group)],
    since: group.oldest,
    details,
    // Without a reason, the filter would also match the messages of the other groups.
    action: group.reason && buttons(group, { ...problem, href }, (action) => changeMatching(action, filter)),
  };
}

/**
 * The messages of a group that have waited for longer than `policy.buffer.alarmAfter`.
 * @param {Group} group
 * @param {Group[]} groups
 * @returns {Problem}
 */
function alarmedProblem(group, groups) {
  const { filter, ...problem } = common(group);
  const details = async () => [
    el("p", { class: "quiet small" }, "All that wait for this reason, oldest first:"),
    showGroupMembers((await get(query({ ...filter, limit: UNFOLDED }))).messages, group.messages),
  ];
  return {
    ...problem,
    href: exactList(group.alarmed, filter, groups),
    count: group.alarmed,
    cause: ["Has waited longer than ", code("alarmAfter"), ". Check whether an instance is missing or stuck."],
    where: [channelName(group)],
    since: group.oldest,
    details,
    action: el("a", { href: problem.href }, "Show all that wait"),
  };
}

/**
 * @param {MessageFailure} group
 * @param {string} name
 * @returns {Problem}
 */
function failureProblem(group, name) {
  const { activity, ids, examples } = group;
  const problem = common(group);
  const href = address("/messages", { ...problem.filter, cause: causeOf(group) });
  return {
    ...problem,
    name,
    id: `${problem.name}, ${causeOf(group)}`,
    href,
    count: ids.length,
    cause: showGroupCause(group),
    texts: group,
    where: activity ? [code(activity), channelName(group)] : [channelName(group)],
    since: group.since,
    details: async () => showGroupMembers(examples, ids.length),
    action: buttons(group, { name, href }, (action) => changeGroup(action, group)),
  };
}

/**
 * @param {Message[]} messages
 * @param {number} total
 */
export function showGroupMembers(messages, total) {
  return [
    el(
      "ul",
      {},
      messages.map((message) => el("li", {}, messageLink(message), showBriefError(message))),
    ),
    total > messages.length &&
      el("p", { class: "quiet" }, `These are the first ${messages.length} of ${count(total)}.`),
  ];
}

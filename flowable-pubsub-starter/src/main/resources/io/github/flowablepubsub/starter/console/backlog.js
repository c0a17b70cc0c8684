/** The overview's problems with deliveries that do not fail, but hang or fall behind. */
import { get, query, session } from "./api.js";
import { nameOf, resumeButton } from "./channels.js";
import { address } from "./filter.js";
import { exactList, showMembers } from "./groups.js";
import { keyText } from "./keys.js";
import { advise, code, count, el, isFailing } from "./page.js";

/** A queue becomes a backlog when its oldest message has this age. */
const BACKLOG_AFTER_MILLIS = 60_000;
const UNFOLDED = 10;

/**
 * One problem for each channel and activity or look-up at which deliveries of this node are stuck.
 * @param {Channels} node
 * @returns {Problem[]}
 */
export function stuckProblems({ stuckDeliveries }) {
  return [...Map.groupBy(stuckDeliveries, ({ channel, activity, lookup }) => JSON.stringify([channel, activity, lookup])).values()].map((same) => {
    const [{ channel, activity, lookup }] = same;
    return {
      severity: "FAILING",
      count: same.length,
      name: `Stuck deliveries of channel ${channel}`,
      what: "Stuck delivery",
      cause: `${lookup ? `The look-up ${lookup}` : "A step"} has not returned. Check what it calls: this node's log has the stack trace.`,
      where: activity ? [code(activity), channel] : [channel],
      since: new Date(Date.now() - 1000 * Math.max(...same.map(({ seconds }) => seconds))).toISOString(),
      details: async () => el("ul", {}, same.map(showStuck)),
    };
  });
}

/**
 * With `policy.ack: afterCorrelation`, a message has no row until it is delivered.
 * @param {Stuck} delivery
 */
function showStuck({ row, correlationKey = "no key", seconds }) {
  const key = keyText(correlationKey);
  return el("li", {}, row === undefined ? el("span", {}, key) : el("a", { href: "#/" + row }, key), el("span", { class: "small" }, `Running for ${count(seconds)} s`));
}

/**
 * One problem for each channel with a backlog. Failing messages and this node's stuck deliveries have their own rows.
 * @param {Group[]} groups
 * @param {Channels} node
 * @returns {Problem[]}
 */
export function backlogProblems(groups, { pauses, stuckDeliveries }) {
  return [...Map.groupBy(groups.filter(({ state }) => state === "OPEN"), nameOf)].flatMap(([name, open]) => {
    const [{ channel, channelTenant = "" }] = open;
    const stuck = stuckDeliveries.filter((each) => each.channel === channel).length;
    const queued = open
      .map((group) => (group.reason === "IN_WORK" ? { ...group, messages: group.messages - stuck } : group))
      .filter((group) => group.messages > 0 && !isFailing(group));
    const oldest = Math.min(...queued.map((group) => Date.parse(group.oldest)));
    if (queued.length === 0 || Date.now() - oldest < BACKLOG_AFTER_MILLIS) {
      return [];
    }
    const filter = { state: "OPEN", channel, channelTenant };
    const href = address("/messages", filter);
    const pause = pauses.find((each) => nameOf(each) === name);
    return {
      severity: "STALLED",
      count: total(queued),
      href: exactList(total(queued), filter, groups),
      name: `Backlog of channel ${name}`,
      what: "Backlog",
      cause: pause ? "The channel is paused." : causeOf(open),
      where: [name],
      since: new Date(oldest).toISOString(),
      details: async () => [el("p", { class: "quiet small" }, "All open messages, newest first:"), showMembers((await get(query({ ...filter, newest: true, limit: UNFOLDED }))).messages, total(open))],
      action: pause && session.mayPause ? advise(resumeButton(pause)) : el("a", { href }, "Show all open messages"),
    };
  });
}

/** @param {Group[]} groups */
function total(groups) {
  return groups.reduce((sum, { messages }) => sum + messages, 0);
}

/** @param {Group[]} open the groups of one channel */
function causeOf(open) {
  const running = total(open.filter(({ reason }) => reason === "IN_WORK"));
  if (running > 0) {
    return `The channel has ${count(running, "message")} in a long-running step.`;
  }
  return open.some(isFailing) ? "Messages may be queued behind the failing ones of their keys." : "If the count does not fall, check that a node runs the relay.";
}

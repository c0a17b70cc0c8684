/** The overview's problems with deliveries that do not fail, but hang or fall behind. */
import { actionButton } from "../actions/buttons.js";
import { keyText } from "../api/key-texts.js";
import { get, session } from "../api/requests.js";
import { el } from "../components/dom.js";
import { advise, code } from "../components/elements.js";
import { countMessages, isFailing } from "../diagnosis/messages.js";
import { address, query, rowLink } from "../text/links.js";
import { channelName } from "../text/names.js";
import { count } from "../text/phrases.js";
import { exactList, showGroupMembers } from "./message-problems.js";

/** A queue becomes a backlog when its oldest message has this age. */
const BACKLOG_AFTER_MILLIS = 60_000;

const UNFOLDED = 10;

/**
 * One problem for each channel and activity or look-up at which deliveries of this node are stuck.
 * @param {Channels} node
 * @returns {Problem[]}
 */
export function stuckProblems({ stuckDeliveries }) {
  return [
    ...Map.groupBy(stuckDeliveries, ({ channel, activity, lookup }) =>
      JSON.stringify([channel, activity, lookup]),
    ).values(),
  ].map((same) => {
    const [{ channel, activity, lookup }] = same;
    const subject = lookup ? `The look-up ${lookup}` : "A step";
    return {
      severity: "FAILING",
      count: same.length,
      name: `Stuck deliveries of channel ${channel}`,
      what: "Stuck delivery",
      cause: `${subject} has not returned. Check what it calls: this node's log has the stack trace.`,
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
  return el(
    "li",
    {},
    row === undefined ? el("span", {}, key) : rowLink(row, key),
    el("span", { class: "small" }, `Running for ${count(seconds)} s`),
  );
}

/**
 * One problem for each channel with a backlog. Failing messages and this node's stuck deliveries have their own rows.
 * @param {Group[]} groups
 * @param {Pick<Channels, "pauses" | "stuckDeliveries">} node
 * @returns {Problem[]}
 */
export function backlogProblems(groups, { pauses, stuckDeliveries }) {
  return [
    ...Map.groupBy(
      groups.filter(({ state }) => state === "OPEN"),
      channelName,
    ),
  ].flatMap(([name, open]) => {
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
    const pause = pauses.find((each) => channelName(each) === name);
    return {
      severity: "STALLED",
      count: countMessages(queued),
      href: exactList(countMessages(queued), filter, groups),
      name: `Backlog of channel ${name}`,
      what: "Backlog",
      cause: pause ? "The channel is paused." : causeOf(open),
      where: [name],
      since: new Date(oldest).toISOString(),
      details: async () => [
        el("p", { class: "quiet small" }, "All open messages, newest first:"),
        showGroupMembers(
          (await get(query({ ...filter, newest: true, limit: UNFOLDED }))).messages,
          countMessages(open),
        ),
      ],
      action:
        pause && session.mayPause
          ? advise(actionButton({ kind: "resume", channel: pause }))
          : el("a", { href }, "Show all open messages"),
    };
  });
}

/** @param {Group[]} open the groups of one channel */
function causeOf(open) {
  const running = countMessages(open.filter(({ reason }) => reason === "IN_WORK"));
  if (running > 0) {
    return `The channel has ${count(running, "message")} in a long-running step.`;
  }
  if (open.some(({ reason }) => reason === "YIELDING")) {
    return "Messages wait for something earlier in their instances. Their pages say for what.";
  }
  return open.some(isFailing)
    ? "Messages may be queued behind the failing ones of their keys."
    : "If the count does not fall, check that a node runs the relay.";
}

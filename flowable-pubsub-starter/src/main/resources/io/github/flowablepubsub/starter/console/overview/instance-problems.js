/** The overview's problems with overdue and suspended instances. */
import { get } from "../api/requests.js";
import { el } from "../components/dom.js";
import { ACTIVATE, showSuspended } from "../components/suspended-table.js";
import { activityOf, processOf, showWaits } from "../components/wait-table.js";
import { address, query } from "../text/links.js";

const UNFOLDED = 10;

/**
 * The overview's problems: one for each activity and event with overdue waits.
 * @param {Waits} overdue
 * @returns {Problem[]}
 */
export function overdueProblems({ groups }) {
  return groups.map((group) => {
    const { process, activity, event } = group;
    const href = address("/waiting", { status: "overdue", process, activity, event });
    const details = async () =>
      showWaits(
        `Overdue at ${activityOf(group)}`,
        (await get("/instances/overdue" + query({ process, activity, event, limit: UNFOLDED }))).instances,
      );
    return {
      severity: "STALLED",
      count: group.overdue,
      href,
      name: `Overdue ${event} at ${activityOf(group)}`,
      what: `Overdue: ${event}`,
      where: [activityOf(group), processOf(group)],
      since: group.overdueSince,
      details,
      action: el("a", { href }, "Show the instances"),
    };
  });
}

/**
 * @param {Suspended} suspended
 * @returns {Problem[]}
 */
export function suspendedProblems(suspended) {
  const href = "#/suspended";
  const processes = [...new Set(suspended.instances.map(({ process }) => process))];
  /** @type {Problem} */
  const problem = {
    severity: "STALLED",
    count: suspended.count,
    href,
    name: "Suspended instances",
    what: "Suspended instance",
    cause: ACTIVATE,
    where: [processes[0], processes.slice(1).join(", ")],
    details: async () => showSuspended(suspended),
    action: el("a", { href }, "Show the instances"),
  };
  return suspended.count > 0 ? [problem] : [];
}

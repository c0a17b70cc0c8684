/** Instances that wait for a message. */
import { get, query } from "./api.js";
import { AGE, address, pick, showFilter, showPages } from "./filter.js";
import { keyText } from "./keys.js";
import { code, count, el, fill, orderLink, table, time, timeAndAge } from "./page.js";

const PATH = "/waiting";
const PAGE = 50;
const UNFOLDED = 10;

/**
 * A link to an instance by its business key or the key that it waits for, with the other key beside it.
 * @param {Wait} wait
 */
function showInstance({ instance, businessKey, correlationKey }) {
  const other = businessKey && correlationKey !== businessKey && correlationKey;
  return [orderLink(instance, businessKey || correlationKey), other && el("span", { class: "quiet plain" }, " ", keyText(other))];
}

/**
 * @param {string} label
 * @param {Wait[]} waits
 */
function showWaits(label, waits) {
  // Tokens of one instance that wait for the same message at the same activity share a row.
  const same = Map.groupBy(waits, ({ instance, activity, event, correlationKey }) => JSON.stringify([instance, activity, event, correlationKey]));
  const rows = [...same.values()].map(([wait, ...more]) => [
    showInstance(wait),
    wait.event,
    [wait.activityName ?? wait.activity, more.length > 0 && el("span", { class: "quiet whole" }, ` (${count(more.length + 1, "token")})`)],
    timeAndAge(wait.since),
    showStatus(wait, orderLink(wait.instance, "Open the instance")),
  ]);
  return table(label, ["Instance", "Waits for", "Activity", "Since", "Status"], rows);
}

/**
 * Whether a wait is overdue, and what to do about it.
 * @param {Wait} wait
 * @param {Content} action
 */
export function showStatus(wait, action) {
  return el("span", { class: "status" }, el("span", {}, deadline(wait)), action);
}

/** @param {Wait} wait */
function deadline({ expectedBy, overdue, optional, nullKey }) {
  if (nullKey) {
    return el("span", { class: "alarm" }, "Null key: no message can match. The variable was null or empty when the instance began to wait.");
  }
  if (!expectedBy) {
    return optional ? "Optional" : "No deadline";
  }
  return el("span", { class: overdue && "trouble" }, overdue ? "Overdue since " : "Expected by ", time(expectedBy));
}

/**
 * Names the channels whose waiting instances are missing from the counts.
 * @param {Waits} waits
 */
export function showNotCounted({ notCounted }) {
  const channels = `${notCounted.length === 1 ? "channel" : "channels"} ${notCounted.join(", ")}`;
  const advice = ["Only a look-up knows where they wait. Add ", code("awaitedAt"), " to the channel file to count them."];
  return notCounted.length > 0 && el("p", { class: "not-counted" }, el("b", {}, `Instances that wait for ${channels} are not counted.`), " ", advice);
}

/**
 * The overview's problems: one for each activity and event with overdue waits.
 * @param {Waits} overdue
 * @returns {Problem[]}
 */
export function overdueProblems({ groups, instances }) {
  return groups.map((group) => {
    const { process, activity, event } = group;
    const href = address(PATH, { status: "overdue", process, activity, event });
    const oldest = instances.find((wait) => wait.event === event && (!activity || wait.activity === activity));
    const details = async () => showWaits(`Overdue at ${activityOf(group)}`, (await get("/instances/overdue" + query({ process, activity, event, limit: UNFOLDED }))).instances);
    return {
      severity: "STALLED",
      count: group.overdue,
      href,
      name: `Overdue ${event} at ${activityOf(group)}`,
      what: `Overdue: ${event}`,
      where: [activityOf(group), processOf(group)],
      since: oldest?.expectedBy,
      details,
      action: el("a", { href }, "Show the instances"),
    };
  });
}

/**
 * @param {HTMLElement} view
 * @param {Filter} parameters
 */
export function waitingView(view, parameters) {
  const filter = pick(parameters, ["status", "process", "activity", "event", "olderThan"]);
  const { status, ...criteria } = filter;
  const route = status === "overdue" ? "/instances/overdue" : "/instances/waiting";
  const page = get(route + query({ ...criteria, after: parameters.after, limit: PAGE }));
  return fill(view, page, (/** @type {Waits} */ waits) => [
    el("h2", {}, status === "overdue" ? count(waits.instanceCount, "overdue instance") : `${count(waits.instanceCount, "waiting instance")}, ${count(waits.overdueCount)} overdue`),
    showNotCounted(waits),
    showFilter(PATH, filter, choices(waits.groups), {}),
    waits.instances.length === 0
      ? el("p", {}, "No instance matches.")
      : [!parameters.after && showGroups(waits.groups, filter), el("h3", {}, "Longest-waiting first"), showWaits("Waiting instances", waits.instances)],
    showPages(PATH, filter, { after: parameters.after, next: waits.next }, ["First page", "Next page"]),
  ]);
}

/** @param {WaitGroup} group */
function processOf({ process, processName }) {
  return processName || process || "Cases";
}

/** @param {WaitGroup} group */
function activityOf({ activity, activityName }) {
  return activityName || activity || "Plan items";
}

/**
 * @param {WaitGroup[]} groups
 * @returns {Choice[]}
 */
function choices(groups) {
  /** @type {(name: "process" | "activity" | "event", label: string, text: (group: WaitGroup) => string) => Choice} */
  const choice = (name, label, text) => {
    const texts = new Map(groups.map((group) => [group[name], text(group)]));
    return { name, label, all: "All", values: [...texts.keys()].toSorted(), text: (value) => texts.get(value) ?? value };
  };
  return [
    { name: "status", label: "Status", all: "All", values: ["overdue"], text: () => "Overdue" },
    choice("process", "Process", processOf),
    choice("activity", "Activity", activityOf),
    choice("event", "Event", ({ event }) => event),
    AGE,
  ];
}

/**
 * @param {WaitGroup[]} groups
 * @param {Filter} filter
 */
function showGroups(groups, filter) {
  const matching = groups.filter((group) => /** @type {const} */ (["process", "activity", "event"]).every((name) => [undefined, group[name]].includes(filter[name])));
  const rows = matching.map((group) => {
    const { process, activity, event, waits, overdue } = group;
    const only = { ...filter, process, activity, event };
    return [
      el("a", { href: address(PATH, only) }, count(waits, "wait")),
      processOf(group),
      activityOf(group),
      event,
      overdue > 0 ? el("a", { href: address(PATH, { ...only, status: "overdue" }), class: "trouble" }, `${count(overdue)} overdue`) : "None overdue",
    ];
  });
  return [el("h3", {}, "By activity"), table("By activity", ["Waits", "Process", "Activity", "Event", "Status"], rows)];
}

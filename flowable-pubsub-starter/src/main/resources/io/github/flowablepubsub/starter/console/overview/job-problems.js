/** The overview's problems with late jobs and failed sends. */
import { actionButton } from "../actions/buttons.js";
import { el } from "../components/dom.js";
import { advise, table } from "../components/elements.js";
import { countUnsent, senderIn, showSends } from "../components/job-cards.js";
import { describePending } from "../diagnosis/job-verdicts.js";
import { orderLink } from "../text/links.js";
import { count, time } from "../text/phrases.js";

/**
 * @param {LateJobs} late
 * @returns {Problem[]}
 */
export function lateJobProblems({ groups }) {
  return groups.map((group) => {
    const {
      process,
      tenant,
      jobs: [oldest],
    } = group;
    const step = oldest.activityName ?? oldest.activity ?? "A job";
    return {
      severity: "STALLED",
      count: group.count,
      name: `${step} in ${process}`,
      what: "Late job",
      cause: oldest.lock === "SILENT_NODE" ? "Locked by a silent node." : "Due for over 30 minutes, but not finished.",
      where: [step, tenant ? `${process} of ${tenant}` : process],
      since: oldest.since,
      details: async () => showMembers(group),
      action: orderLink(oldest.instance, group.count > 1 ? "Show the oldest" : "Show the instance"),
    };
  });
}

/** @param {LateJobGroup} group */
function showMembers({ count: total, jobs, keys }) {
  return [
    table(
      "Late jobs",
      ["Instance", "Due since", "Status"],
      jobs.map((job) => [orderLink(job.instance, keys[job.instance]), time(job.since), describePending(job)]),
    ),
    total > jobs.length && el("p", { class: "quiet" }, `These are the oldest ${jobs.length} of ${count(total)}.`),
  ];
}

/** @param {LateJobs} late */
export function showLateJobLimits({ groups, groupCount, complete }) {
  return [
    groupCount > groups.length &&
      el(
        "p",
        { class: "quiet" },
        `These are the ${count(groups.length)} largest of ${count(groupCount)} groups of late jobs.`,
      ),
    !complete && el("p", { class: "quiet" }, "Only the oldest 20,000 late jobs are counted."),
  ];
}

/**
 * The overview's problems: one for each channel with failed sends.
 * @param {Sends} sends
 * @returns {Problem[]}
 */
export function sendProblems(sends) {
  return sends.channels
    .filter(({ failing, deadLettered }) => failing + deadLettered > 0)
    .map(({ channel, failing, deadLettered }) => {
      const failed = sends.unsent.filter((send) => send.channel === channel && send.state !== "PENDING");
      const [first] = failed;
      const total = failing + deadLettered;
      return {
        severity: deadLettered > 0 ? "STOPPED" : "FAILING",
        count: total,
        href: total === countUnsent(sends) ? "#/sends" : undefined,
        name: `Unsent to ${channel}`,
        what: `Unsent: ${deadLettered > 0 ? "Out of retries" : "Being retried"}`,
        cause: first?.error,
        where: first?.activity ? [first.activityName ?? first.activity, channel] : [channel],
        since: first?.since,
        details: async () => showSends(failed, senderIn(sends), actionButton),
        action:
          (total === 1 && first && advise(actionButton({ kind: "retrySend", send: first }))) ||
          el("a", { href: "#/sends" }, "Show all unsent events"),
      };
    });
}

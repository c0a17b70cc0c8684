/** Jobs that are due, and have neither finished nor failed. They get no button, because a locked job may be running. */
import { count, el, orderLink, table, time } from "./page.js";

const ADVICE = {
  JOB: "It may be running, or its node may have died: the plugin can't tell. Flowable starts it again after the lock expires.",
  INSTANCE: "Another job may be running, or may have left the lock behind. This job can run once the lock is released or expires.",
  NONE: "Check that Flowable's async executor is active on a node, and that its threads do not hang.",
};

/** @param {PendingJob} job */
export function showDue({ activity, activityName = activity, timer, since }) {
  return [activityName ? `The ${timer ? "timer" : "step"} “${activityName}”` : "A job", " has been due since ", time(since), "."];
}

/**
 * Says that a job is unfinished, to follow "The" or "Its".
 * @param {{ activity?: string, activityName?: string, timer?: boolean }} job
 */
export function showUnfinished({ activity, activityName = activity, timer }) {
  const name = activityName ? ` “${activityName}”` : "";
  return timer ? `timer${name} has not fired yet.` : `step${name} has not finished yet.`;
}

/** @param {PendingJob} job */
function showLock({ lock, lockedUntil }) {
  return lockedUntil ? [`The ${lock === "JOB" ? "job" : "instance"} is locked until `, time(lockedUntil), "."] : "No executor has taken the job.";
}

/** @param {PendingJob} job */
function showState(job) {
  return [showLock(job), job.lock === "JOB" && " It may be running."];
}

/**
 * The facts about a job that is not late yet.
 * @param {PendingJob} job
 */
export function showPending(job) {
  return [showDue(job), " ", showState(job), " "];
}

/**
 * @param {Facts} facts
 * @returns {Verdict | undefined}
 */
export function lateJob({ pendingJobs }) {
  const job = pendingJobs.find(({ late }) => late);
  return job && { about: job, why: showDue(job), next: [showLock(job), " ", ADVICE[job.lock]] };
}

/**
 * @param {LateJobs} late
 * @returns {Problem[]}
 */
export function lateJobProblems({ groups }) {
  return groups.map((group) => {
    const { process, tenant, jobs: [oldest] } = group;
    const step = oldest.activityName ?? oldest.activity ?? "A job";
    return {
      severity: "STALLED",
      count: group.count,
      name: `${step} in ${process}`,
      what: "Late job",
      cause: "Due for over 30 minutes, but not finished.",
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
    table("Late jobs", ["Instance", "Due since", "Status"], jobs.map((job) => [orderLink(job.instance, keys[job.instance]), time(job.since), showState(job)])),
    total > jobs.length && el("p", { class: "quiet" }, `These are the oldest ${jobs.length} of ${count(total)}.`),
  ];
}

/** @param {LateJobs} late */
export function showLateJobLimits({ groups, groupCount, complete }) {
  return [
    groupCount > groups.length && el("p", { class: "quiet" }, `These are the ${count(groups.length)} largest of ${count(groupCount)} groups of late jobs.`),
    !complete && el("p", { class: "quiet" }, "Only the oldest 20,000 late jobs are counted."),
  ];
}

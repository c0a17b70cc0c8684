/** Failed jobs of asynchronous steps and timers: those of one order, and the groups of all. */
import { change, confirmChange, mainButton, report } from "./actions.js";
import { get, query, session } from "./api.js";
import { runInSteps } from "./bulk.js";
import { advise, code, count, el, errorText, exceptionName, fill, orderLink, stackFrames, time } from "./page.js";
import { bulkButton, showProblems } from "./problems.js";

const STATES = { DEAD_LETTERED: "Dead-lettered", FAILING: "Failing", RETRYING: "Being retried", SUSPENDED: "Suspended" };
const LISTED = 50;

/**
 * @param {FailedJob[]} jobs
 * @param {Order} order
 */
export function showFailedJobs(jobs, order) {
  return jobs.length > 0 && [el("h3", {}, "Failed jobs"), el("ul", { class: "cards" }, jobs.map((job, index) => showJob(job, order.link(job.instance), index === 0)))];
}

/** @param {FailedJob} job */
function stepOf({ activity = "A job", activityName = activity }) {
  return activityName;
}

/**
 * The button that retries a job, if the user may do so now.
 * @param {FailedJob} job
 */
export function retryButton(job) {
  const retry = () => {
    const question = { title: "Retry this job?", content: `${stepOf(job)} runs again, and repeats its calls to other systems.`, button: mainButton("Retry") };
    return change(question, `/jobs/${encodeURIComponent(job.job)}/retry`, { instance: job.instance }, "The job was retried.");
  };
  const mayRetry = session.mayRetryJobs && (job.state === "DEAD_LETTERED" || job.state === "FAILING");
  return mayRetry && el("button", { click: retry, "aria-label": `Retry job: ${stepOf(job)}` }, "Retry job");
}

/** @param {FailedJob} job */
function showCause({ error, cause = error, exception }) {
  return el("p", {}, cause, exception && [" ", code(exception)]);
}

/**
 * @param {FailedJob} job
 * @param {Content} instance
 * @param {boolean} open whether its frames are unfolded
 */
function showJob(job, instance, open) {
  const retry = retryButton(job);
  return el(
    "li",
    {},
    retry && el("p", { class: "actions" }, retry),
    el("p", {}, el("b", { class: "trouble" }, STATES[job.state]), ` ${stepOf(job)} in `, instance),
    job.nextAttempt && el("p", { class: "quiet" }, "Next attempt at ", time(job.nextAttempt)),
    job.state === "SUSPENDED" && el("p", { class: "quiet" }, "Activate the instance before you retry its job."),
    showCause(job),
    job.frames && el("details", { open }, el("summary", {}, "Stack trace"), stackFrames(job.frames)),
  );
}

/** @param {HTMLElement} view */
export function jobsView(view) {
  return fill(view, get("/jobs/failed?limit=1000"), (/** @type {FailedJobs} */ jobs) => [
    el("h2", {}, count(jobs.counts.failing + jobs.counts.deadLettered, "failed job")),
    jobs.groups.length > 0 && showProblems(jobProblems(jobs)),
    showJobLimits(jobs),
  ]);
}

/** @param {FailedJobs} jobs */
export function showJobLimits({ groups, groupCount, complete }) {
  return [
    groupCount > groups.length && el("p", { class: "quiet" }, `These are the ${count(groups.length)} largest of ${count(groupCount)} groups of failed jobs.`),
    !complete && el("p", { class: "quiet" }, "The groups count only the first 20,000 jobs."),
  ];
}

/**
 * @param {FailedJobs} jobs
 * @returns {Problem[]}
 */
export function jobProblems({ groups }) {
  return groups.map((group) => {
    const { id, process, tenant, example, counts, since } = group;
    const total = counts.deadLettered + counts.failing;
    const name = `${stepOf(example)} in ${process}`;
    const mixed = counts.deadLettered > 0 && counts.failing > 0;
    const state = counts.deadLettered > 0 ? "Out of retries" : "Being retried";
    return {
      severity: counts.deadLettered > 0 ? "STOPPED" : "FAILING",
      count: total,
      name,
      what: `Failed job: ${mixed ? `${count(counts.deadLettered)} out of retries, ${count(counts.failing)} being retried` : state}`,
      cause: causeOf(example),
      where: [stepOf(example), tenant ? `${process} of ${tenant}` : process],
      since,
      details: async () => showMembers(await get("/jobs/group" + query({ q: id, limit: LISTED })), total),
      action: session.mayRetryJobs && advise(bulkButton("Retry", name, () => retryGroup(group))),
    };
  });
}

/** @param {FailedJob} job */
function causeOf({ error, cause = error, exception }) {
  return [exception && [exceptionName(exception), " "], cause];
}

/**
 * @param {JobMembers} members
 * @param {number} total
 */
function showMembers({ jobs, keys }, total) {
  const items = jobs.map((job) => el("li", {}, orderLink(job.instance, keys[job.instance]), el("span", { class: "small" }, el("span", { class: "quiet" }, STATES[job.state], ": "), job.cause ?? job.error), retryButton(job)));
  return [
    jobs.length === 0 && el("p", {}, "No job of this group is left."),
    el("ul", {}, items),
    jobs.length === LISTED && total > LISTED && el("p", { class: "quiet" }, `These are the first ${LISTED} of ${count(total)}.`),
  ];
}

/**
 * Retries the jobs that are in a group now. Those that fail later are left alone.
 * @param {JobGroup} group
 */
async function retryGroup({ id, process, example }) {
  try {
    /** @type {JobMembers} */
    const { retryable } = await get("/jobs/group" + query({ q: id, limit: 1 }));
    if (retryable.length === 0) {
      report("Nothing was done: the jobs of this group were retried meanwhile, or their instances are suspended.");
      return;
    }
    const label = `Retry ${count(retryable.length, "job")} at ${stepOf(example)} in ${process}`;
    const content = [showCause(example), el("p", {}, "Each runs again, and repeats its calls to other systems.")];
    const given = await confirmChange({ title: label + "?", content, button: mainButton(`Retry ${count(retryable.length)}`) });
    if (given) {
      await runInSteps("/jobs/selected/retry", retryable, given, { label, thing: "job", done: "retried" });
    }
  } catch (error) {
    report(`Nothing was done: ${errorText(error)}`);
  }
}

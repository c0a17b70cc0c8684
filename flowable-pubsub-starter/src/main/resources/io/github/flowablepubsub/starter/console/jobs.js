/** Failed jobs of an order's asynchronous steps and timers. */
import { change, mainButton } from "./actions.js";
import { session } from "./api.js";
import { el, time } from "./page.js";

const STATES = { DEAD_LETTERED: "Dead-lettered", FAILING: "Failing", RETRYING: "Being retried", SUSPENDED: "Suspended" };

/**
 * @param {FailedJob[]} jobs
 * @param {Order} order
 */
export function showFailedJobs(jobs, order) {
  return jobs.length > 0 && [el("h3", {}, "Failed jobs"), el("ul", { class: "cards" }, jobs.map((job) => showJob(job, order)))];
}

/**
 * @param {FailedJob} job
 * @param {Order} order
 */
function showJob({ job, state, instance, activity, activityName = activity ?? "A job", nextAttempt, exception, error }, order) {
  const retry = () => {
    const question = { title: "Retry this job?", content: `${activityName} runs again, and repeats its calls to other systems.`, button: mainButton("Retry") };
    return change(question, `/jobs/${encodeURIComponent(job)}/retry`, { instance }, "The job was retried.");
  };
  const mayRetry = session.mayRetryJobs && (state === "DEAD_LETTERED" || state === "FAILING");
  return el(
    "li",
    {},
    mayRetry && el("p", { class: "actions" }, el("button", { click: retry, "aria-label": `Retry job: ${activityName}` }, "Retry job")),
    el("p", {}, el("b", { class: "trouble" }, STATES[state]), ` ${activityName} in `, order.link(instance)),
    nextAttempt && el("p", { class: "quiet" }, "Next attempt at ", time(nextAttempt)),
    state === "SUSPENDED" && el("p", { class: "quiet" }, "Activate the instance before you retry its job."),
    el("p", {}, error, exception && [" ", el("code", { class: error && "quiet" }, exception)]),
  );
}

/** The groups of failed jobs, as rows of the table of problems. */
import { get, session } from "../api/requests.js";
import { orderLink, query } from "../text/links.js";
import { stepOf } from "../text/names.js";
import { count } from "../text/phrases.js";
import { el } from "./dom.js";
import { advise, exceptionName } from "./elements.js";
import { JOB_STATES } from "./job-cards.js";
import { showOlderVersion } from "./model-version.js";
import { bulkButton, distinctNames } from "./problem-table.js";

const LISTED = 50;

/**
 * @param {FailedJobs} jobs
 * @param {ActionButton} button
 * @param {(group: JobGroup) => unknown} retryGroup
 * @returns {Problem[]}
 */
export function jobProblems({ groups }, button, retryGroup) {
  const nameOf = distinctNames(
    groups,
    ({ example, process }) => `${stepOf(example)} in ${process}`,
    ({ example }) => example.cause,
  );
  return groups.map((group) => {
    const { id, process, tenant, example, counts, since, versions } = group;
    const total = counts.deadLettered + counts.failing;
    const name = nameOf(group);
    const mixed = counts.deadLettered > 0 && counts.failing > 0;
    const state = counts.deadLettered > 0 ? "Out of retries" : "Being retried";
    const states = `${count(counts.deadLettered)} out of retries, ${count(counts.failing)} being retried`;
    return {
      severity: counts.deadLettered > 0 ? "STOPPED" : "FAILING",
      count: total,
      name,
      id,
      what: `Failed job: ${mixed ? states : state}`,
      cause: causeOf(example),
      texts: group,
      where: [stepOf(example), [tenant ? `${process} of ${tenant}` : process, showOlderVersion(...versions)]],
      since,
      details: async () => showMembers(await get("/jobs/group" + query({ q: id, limit: LISTED })), total, button),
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
 * @param {ActionButton} button
 */
function showMembers({ jobs, keys, versions }, total, button) {
  const items = jobs.map((job) =>
    el(
      "li",
      {},
      el("span", {}, orderLink(job.instance, keys[job.instance]), showOlderVersion(versions[job.instance])),
      el(
        "span",
        { class: "small" },
        el("span", { class: "quiet" }, JOB_STATES[job.state], ": "),
        job.cause ?? job.error,
      ),
      button({ kind: "retryJob", job }),
    ),
  );
  return [
    jobs.length === 0 && el("p", {}, "No job of this group is left."),
    el("ul", {}, items),
    jobs.length === LISTED &&
      total > LISTED &&
      el("p", { class: "quiet" }, `These are the first ${LISTED} of ${count(total)}.`),
  ];
}

/** @param {FailedJobs} jobs */
export function showJobLimits({ groups, groupCount, complete }) {
  return [
    groupCount > groups.length &&
      el(
        "p",
        { class: "quiet" },
        `These are the ${count(groups.length)} largest of ${count(groupCount)} groups of failed jobs.`,
      ),
    !complete && el("p", { class: "quiet" }, "The groups count only the first 20,000 jobs."),
  ];
}

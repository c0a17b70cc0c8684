/** Bulk retry of failed jobs. */
import { get } from "../api/requests.js";
import { el } from "../components/dom.js";
import { showJobCause } from "../components/job-cards.js";
import { errorText } from "../components/loading.js";
import { query } from "../text/links.js";
import { stepOf } from "../text/names.js";
import { count } from "../text/phrases.js";
import { showTexts } from "./bulk-causes.js";
import { confirmBulk, runInSteps } from "./bulk-progress.js";
import { mainButton, report } from "./dialog.js";

/**
 * Retries the jobs that are in a group now. Those that fail later are left alone.
 * @param {JobGroup} group
 */
export async function retryJobGroup(group) {
  const { id, process, example } = group;
  try {
    /** @type {JobMembers} */
    const { retryable } = await get("/jobs/group" + query({ q: id, limit: 1 }));
    if (retryable.length === 0) {
      report("Nothing was done: the jobs of this group were retried meanwhile, or their instances are suspended.");
      return;
    }
    const label = `Retry ${count(retryable.length, "job")} at ${stepOf(example)} in ${process}`;
    const content = [
      showJobCause(example),
      showTexts(group),
      el("p", {}, "Each runs again, and repeats its calls to other systems."),
    ];
    const given = await confirmBulk({
      title: label + "?",
      content,
      button: mainButton(`Retry ${count(retryable.length)}`),
    });
    if (given) {
      await runInSteps("/jobs/selected/retry", retryable, given, { label, thing: "job", done: "retried" });
    }
  } catch (error) {
    report(`Nothing was done: ${errorText(error)}`);
  }
}

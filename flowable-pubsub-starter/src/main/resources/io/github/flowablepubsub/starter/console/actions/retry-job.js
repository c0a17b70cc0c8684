/** Retry the failed job of a step or of a send. */
import { showJobCause } from "../components/job-cards.js";
import { stepOf } from "../text/names.js";
import { change, mainButton } from "./dialog.js";

/** @param {FailedJob} job */
export function retryJob(job) {
  const question = {
    title: "Retry this job?",
    content: [showJobCause(job), `${stepOf(job)} runs again, and repeats its calls to other systems.`],
    button: mainButton("Retry"),
  };
  return change(
    question,
    `/jobs/${encodeURIComponent(job.job)}/retry`,
    { instance: job.instance },
    "The job was retried.",
  );
}

/** @param {Send} send */
export function retrySend({ job, event, channel }) {
  const question = {
    title: "Retry this send?",
    content: `${event} is published to ${channel}.`,
    button: mainButton("Retry"),
  };
  return change(question, `/sends/${encodeURIComponent(job)}/retry`, {}, "The send was retried.");
}

/** What has become of the instances that a delivered message has reached. */
import { statusLabel } from "../text/labels.js";
import { orderLink } from "../text/links.js";
import { describeUnfinished, idSuffix, placeOf } from "../text/names.js";
import { phrase, storedKey } from "../text/phrases.js";

/** The inbox records no more receivers of a message. */
const MAX_RECEIVERS = 20;

/**
 * Says which instances a message has reached: "It reached Order B-2 (cancelled)." Nothing if none is recorded.
 * @param {string} subject
 * @param {number} row
 * @param {Timelines} timelines
 * @returns {Phrase}
 */
export function describeReceivers(subject, row, timelines) {
  const { ids, instances } = receiversOf(row, timelines);
  return ids.size > 0 && phrase`${subject} reached ${listReceivers([...ids], instances)}.`;
}

/**
 * Whether a message has reached an instance that has been cancelled since.
 * @param {number} row
 * @param {Timelines} timelines
 */
export function reachedCancelled(row, timelines) {
  const { ids, instances } = receiversOf(row, timelines);
  return instances.some(({ id, status }) => ids.has(id) && status === "CANCELLED");
}

/**
 * Says what a waiting receiver has had of a message's delivered copies. The inbox records only a delivery's instance
 * and activity. So a wait that outlasts a delivery has got it only if it is the one non-interrupting event there.
 * @param {Candidate} wait
 * @param {MessageDetails} message
 */
export function describeEarlierCopy(wait, { diagnosis, candidates = [], timelines = [] }) {
  const { instance, activity, since = "", nonInterrupting } = wait;
  const deliveries = timelines
    .flatMap(({ entries }) => entries.filter((entry) => entry.kind === "DELIVERED"))
    .filter((entry) => entry.instance === instance && diagnosis.copies.some(({ row }) => row === entry.row));
  if (deliveries.some(({ at }) => Date.parse(at) <= Date.parse(since))) {
    return "Its instance received the other message before this wait began.";
  }
  const alone = candidates.filter((each) => each.instance === instance && each.activity === activity).length === 1;
  return nonInterrupting && alone && deliveries.some((entry) => entry.activity === activity)
    ? "Has received the other message."
    : undefined;
}

/**
 * The ids of a message's receivers, and all instances of its timeline.
 * @param {number} row
 * @param {Timelines} timelines
 */
function receiversOf(row, timelines) {
  const { entries = [], instances = [] } = timelines.find((timeline) => hasRow(timeline, row)) ?? {};
  const ids = new Set(
    entries.flatMap((entry) => (entry.kind === "DELIVERED" && entry.row === row ? entry.instance : [])),
  );
  return { ids, instances };
}

/**
 * @param {Timelines[number]} timeline
 * @param {number} row
 */
export function hasRow({ entries }, row) {
  return entries.some((entry) => entry.kind === "RECEIVED" && entry.row === row);
}

/**
 * Lists the instances, and says what they have not finished.
 * @param {string[]} ids
 * @param {Timeline} timeline of the message
 * @returns {Reached}
 */
export function describeReached(ids, timeline) {
  const unfinished = ids.flatMap((id) =>
    unfinishedIn(id, timeline).map((fact) => [ids.length > 1 && [receiverOf(id, timeline.instances).name, ": "], fact]),
  );
  return { links: listReceivers(ids, timeline.instances), unfinished };
}

/**
 * @param {string[]} ids
 * @param {Instance[]} instances
 * @returns {Phrase[]}
 */
function listReceivers(ids, instances) {
  const links = ids.map((id, index) => {
    const { name, status } = receiverOf(id, instances);
    return [index > 0 && ", ", orderLink(id, name), ` (${status})`];
  });
  return ids.length >= MAX_RECEIVERS ? [...links, ", and perhaps more"] : links;
}

/**
 * An instance that has ended is known only if Flowable keeps its history.
 * @param {string} id
 * @param {Instance[]} instances
 */
function receiverOf(id, instances) {
  const known = instances.find((instance) => instance.id === id);
  if (!known) {
    return { name: id, status: "status not known" };
  }
  const key = storedKey(known.businessKey ?? known.correlationKey ?? id);
  return { name: phrase`${known.name} ${key}${idSuffix(id, instances)}`, status: statusLabel(known).toLowerCase() };
}

/**
 * What an instance has not done yet, so that the operator's own systems can't show it. The step that books the event
 * may belong to its caller, or to a process that it calls.
 * @param {string} id
 * @param {Timeline} timeline
 * @returns {Phrase[]}
 */
function unfinishedIn(id, { instances, pendingJobs, failedJobs, unsent }) {
  /** @type {(id: string) => string} */
  const rootOf = (each) => {
    const caller = instances.find((instance) => instance.id === each)?.caller;
    return caller ? rootOf(caller) : each;
  };
  const jobs = [...pendingJobs, ...failedJobs, ...unsent].filter(({ instance }) => rootOf(instance) === rootOf(id));
  // The jobs of a suspended instance are not due, so the timeline lacks them.
  const suspended = instances.find((instance) => instance.id === id && instance.status === "SUSPENDED");
  return [
    ...new Set(jobs.map((job) => `Its ${describeUnfinished(job)}`)),
    ...(suspended ? [["It ", placeOf(suspended), "."]] : []),
  ];
}

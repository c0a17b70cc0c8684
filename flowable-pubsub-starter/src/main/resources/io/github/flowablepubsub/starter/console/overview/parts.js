/** Loads the overview's parts independently, so that a request that fails or hangs leaves out only its own part. */
import { ExpiredLogin, get } from "../api/requests.js";
import { errorText, showFailure } from "../components/loading.js";

/** After this time, the overview is drawn without the parts that have not arrived. */
const TIMEOUT_MILLIS = 10_000;

const NO_RESPONSE = "The application has not responded yet.";

/**
 * @typedef {object} Responses
 * @property {Channels} node
 * @property {Groups} messages
 * @property {MessageFailures} failures
 * @property {FailedJobs} jobs
 * @property {LateJobs} late
 * @property {Sends} sends
 * @property {Waits} overdue
 * @property {Suspended} suspended
 * @property {Findings} modelCheck
 */

/** @typedef {Partial<Responses> & { missing: { name: string, why: string }[] }} State */

/**
 * The parts that need no database come first, because a browser sends only six requests at a time.
 * @type {{ key: keyof Responses, name: string, path: string }[]}
 */
const PARTS = [
  { key: "node", name: "this node's status", path: "/channels" },
  { key: "modelCheck", name: "the model findings", path: "/findings" },
  { key: "messages", name: "the messages", path: "/groups" },
  { key: "failures", name: "the causes of failed messages", path: "/messages/failed" },
  { key: "jobs", name: "the failed jobs", path: "/jobs/failed?limit=20" },
  { key: "late", name: "the late jobs", path: "/jobs/late?limit=20" },
  { key: "sends", name: "the unsent events", path: "/sends/unsent?limit=50" },
  { key: "overdue", name: "the overdue instances", path: "/instances/overdue?limit=200" },
  { key: "suspended", name: "the suspended instances", path: "/instances/suspended?limit=10" },
];

/**
 * The requests that have outlasted the timeout and still run, by path. They are not repeated, because each would hold
 * one more of the application's database connections.
 * @type {Map<string, Promise<PromiseSettledResult<unknown>>>}
 */
const slow = new Map();

/**
 * Requests the parts, and waits for them until the timeout. Rejects only if the user must log in again.
 * @param {(state: () => State) => unknown} onLate called whenever a further part arrives afterwards
 */
export async function loadParts(onLate) {
  /** @type {Map<string, PromiseSettledResult<unknown>>} */
  const results = new Map();
  const requests = PARTS.map(({ path }) => {
    const request = slow.get(path) ?? Promise.allSettled([get(path)]).then(([result]) => result);
    return { path, request, arrival: request.then((result) => results.set(path, result)) };
  });
  const awaited = requests.filter(({ path }) => !slow.has(path)).map(({ arrival }) => arrival);
  await Promise.race([Promise.all(awaited), new Promise((resolve) => setTimeout(resolve, TIMEOUT_MILLIS))]);
  for (const { path, request, arrival } of requests.filter((each) => !results.has(each.path))) {
    slow.set(path, request);
    arrival.then(() => {
      slow.delete(path);
      onLate(() => stateOf(results));
    });
  }
  return stateOf(results);
}

/** @param {Map<string, PromiseSettledResult<unknown>>} results */
function stateOf(results) {
  /** @type {State} */
  const state = { missing: [] };
  for (const { key, name, path } of PARTS) {
    const result = results.get(path);
    if (result?.status === "fulfilled") {
      Object.assign(state, { [key]: result.value });
    } else if (result?.reason instanceof ExpiredLogin) {
      throw result.reason;
    } else {
      state.missing.push({ name, why: result ? errorText(result.reason) : NO_RESPONSE });
    }
  }
  return state;
}

/**
 * Names the missing parts, with one line for each cause.
 * @param {State} state
 */
export function showMissing({ missing }) {
  const list = new Intl.ListFormat("en-GB");
  return [...Map.groupBy(missing, ({ why }) => why)].map(([why, parts]) =>
    showFailure(`Could not load ${list.format(parts.map(({ name }) => name))}. ${why}`, () =>
      dispatchEvent(new Event("inboxchange")),
    ),
  );
}

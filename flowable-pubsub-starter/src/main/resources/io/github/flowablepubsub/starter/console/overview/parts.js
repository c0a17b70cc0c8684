/** Loads the overview's parts independently, so that a request that fails or hangs leaves out only its own part. */
import { ExpiredLogin, get } from "../api/requests.js";
import { el } from "../components/dom.js";
import { errorText, inTurn, showFailure } from "../components/loading.js";
import { time } from "../text/phrases.js";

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

/** @typedef {{ key: keyof Responses, name: string, path: string, inMemory?: boolean }} Part */
/** @typedef {PromiseSettledResult<unknown> & { at: number }} Arrival */
/** @typedef {{ since: number, cause?: string }} Outage */
/** @typedef {{ name: string, why: string }} Missing */
/** @typedef {Partial<Responses> & { missing: Missing[], nodeAt: number, outage?: Outage }} State */

/** @type {Part[]} */
const PARTS = [
  { key: "node", name: "this node's status", path: "/channels", inMemory: true },
  { key: "modelCheck", name: "the model findings", path: "/findings", inMemory: true },
  { key: "messages", name: "the messages", path: "/groups" },
  { key: "failures", name: "the causes of failed messages", path: "/messages/failed" },
  { key: "jobs", name: "the failed jobs", path: "/jobs/failed?limit=20" },
  { key: "late", name: "the late jobs", path: "/jobs/late?limit=20" },
  { key: "sends", name: "the unsent events", path: "/sends/unsent?limit=50" },
  { key: "overdue", name: "the overdue instances", path: "/instances/overdue?limit=200" },
  { key: "suspended", name: "the suspended instances", path: "/instances/suspended?limit=10" },
];

/** @param {State} state */
export function hasDatabasePart(state) {
  return PARTS.some(({ key, inMemory }) => !inMemory && state[key]);
}

/**
 * The requests that have outlasted the timeout and still run, by path. They are not repeated, because each would hold
 * one more of the application's database connections.
 * @type {Map<string, Promise<Arrival>>}
 */
const slow = new Map();

/**
 * @param {Part} part
 * @returns {Promise<Arrival>}
 */
function request({ path, inMemory }) {
  return inMemory ? arrival(path) : inTurn(() => arrival(path));
}

/** @param {string} path */
async function arrival(path) {
  const [result] = await Promise.allSettled([get(path)]);
  return { ...result, at: Date.now() };
}

/**
 * Returns the function that requests the parts, and waits for them until the timeout. It rejects only if the user must
 * log in again.
 * @param {(state: () => State) => unknown} onLate called whenever a further part arrives afterwards
 */
export function partsLoader(onLate) {
  /**
   * The latest result of each part, by path.
   * @type {Map<string, Arrival>}
   */
  const results = new Map();
  /** @type {Set<Promise<Arrival>>} */
  const late = new Set();
  /** @type {Outage | undefined} */
  let outage;
  let requestedAt = 0;

  const state = () => {
    const loaded = stateOf(results);
    outage = outageOf(loaded, results, outage ?? { since: requestedAt });
    return { ...loaded, outage };
  };
  return async () => {
    requestedAt = Date.now();
    const pending = new Map(PARTS.map((part) => [part.path, slow.get(part.path) ?? request(part)]));
    const arrivals = [...pending].map(async ([path, response]) => {
      results.set(path, await response);
      pending.delete(path);
    });
    await Promise.race([
      Promise.all(arrivals.filter((_, index) => !slow.has(PARTS[index].path))),
      new Promise((resolve) => setTimeout(resolve, TIMEOUT_MILLIS)),
    ]);
    for (const [path, response] of pending) {
      // Old numbers go, but a known failure says more than a pending request.
      if (results.get(path)?.status === "fulfilled") {
        results.delete(path);
      }
      slow.set(path, response);
      if (!late.has(response)) {
        late.add(response);
        response.then(() => {
          slow.delete(path);
          late.delete(response);
          onLate(state);
        });
      }
    }
    return state();
  };
}

/** @param {Map<string, Arrival>} results */
function stateOf(results) {
  /** @type {State} */
  const state = { missing: [], nodeAt: results.get("/channels")?.at ?? 0 };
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
 * Recognizes that the application answers, but its database does not. The outage keeps its first time and cause.
 * @param {State} state
 * @param {Map<string, Arrival>} results
 * @param {Outage} known
 */
function outageOf(state, results, known) {
  const answers = [...results.values()].flatMap((result) =>
    result.status === "rejected" ? [result.reason?.answer] : [],
  );
  if (!state.node || hasDatabasePart(state) || !answers.every((answer) => answer?.unavailable === "database")) {
    return undefined;
  }
  return { since: known.since, cause: known.cause ?? answers[0]?.cause };
}

/**
 * Reports the outage, or names the missing parts, with one line for each cause.
 * @param {State} state
 */
export function showMissing({ missing, outage }) {
  if (outage) {
    const since = time(new Date(outage.since).toISOString());
    return el(
      "div",
      { class: "notice", role: "alert" },
      el("p", {}, "This page has had no data from the database since ", since, ". It keeps trying."),
      outage.cause && el("p", { class: "plain small" }, `The database is unavailable: ${outage.cause}`),
    );
  }
  const list = new Intl.ListFormat("en-GB");
  return [...Map.groupBy(missing, ({ why }) => why)].map(([why, parts]) =>
    showFailure(`Could not load ${list.format(parts.map(({ name }) => name))}. ${why}`, () =>
      dispatchEvent(new Event("inboxchange")),
    ),
  );
}

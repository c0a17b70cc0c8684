/** The queries that take several requests, and that both a view and a dialog need. */
import { causeOf } from "../text/labels.js";
import { query } from "../text/links.js";
import { get } from "./requests.js";

const MAX_TIMELINES = 5;

/**
 * Loads the double tokens of the instances of these waits.
 * @param {{ instance?: string }[]} waits
 * @returns {Promise<DoubleToken[]>}
 */
export async function loadTokens(waits) {
  const instances = new Set(waits.flatMap(({ instance }) => instance ?? []));
  const responses = await Promise.all([...instances].map((q) => get("/instances/double-tokens" + query({ q }))));
  return responses.flatMap(({ tokens }) => tokens);
}

/**
 * Loads the timelines of delivered messages, which show their receivers. One that can't be loaded is left out, so that
 * the warning of its message still shows.
 * @param {number[]} rows
 * @returns {Promise<Timelines>}
 */
export async function loadTimelines(rows) {
  const requests = [...new Set(rows)].slice(0, MAX_TIMELINES).map((q) => get("/messages/timeline" + query({ q })));
  return (await Promise.allSettled(requests)).flatMap((result) => (result.status === "fulfilled" ? result.value : []));
}

/**
 * Selects the messages that match a filter with a cause, oldest first.
 * @param {Filter} filter
 * @returns {Promise<InboxSelection>}
 */
export async function loadIdsOfCause({ cause, ...criteria }) {
  /** @type {[MessageFailures, InboxSelection]} */
  const [failures, selection] = await Promise.all([
    get("/messages/failed"),
    get("/messages/selection" + query(criteria)),
  ]);
  const matching = new Set(selection.ids);
  const ofCause = failures.groups.filter((group) =>
    [causeOf(group), causeOf({ ...group, textId: undefined })].includes(cause ?? ""),
  );
  const versions = new Map(ofCause.flatMap((group) => group.ids.map((id, index) => [id, group.versions[index]])));
  const groups = ofCause
    .map(({ state, reason, ids }) => ({ state, reason, ids: ids.filter((id) => matching.has(id)) }))
    .filter(({ ids }) => ids.length > 0);
  const kinds = [...Map.groupBy(groups, ({ state, reason }) => state + reason).values()];
  const chosen = groups.flatMap(({ ids }) => ids).toSorted((a, b) => a - b);
  return {
    ids: chosen,
    versions: chosen.map((id) => versions.get(id) ?? ""),
    groups: ofCause,
    counts: kinds.map((same) => ({
      state: same[0].state,
      reason: same[0].reason,
      messages: same.flatMap(({ ids }) => ids).length,
    })),
    complete: failures.complete && selection.complete,
  };
}

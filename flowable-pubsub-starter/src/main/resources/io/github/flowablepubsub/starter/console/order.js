/** One order: why it stands still, what has failed, what it waits for, its diagrams, instances and timeline. */
import { get, query } from "./api.js";
import { loadDiagram } from "./diagram.js";
import { showFailedJobs } from "./jobs.js";
import { keyText } from "./keys.js";
import { ago, el, fill, orderLink, table, time } from "./page.js";
import { showUnsent } from "./sends.js";
import { showStandstill } from "./standstill.js";
import { statusLabel } from "./status.js";
import { showTimeline } from "./timeline.js";
import { deadline } from "./waiting.js";

/**
 * @param {HTMLElement} view
 * @param {string} q
 */
export function searchView(view, q) {
  return fill(view, get("/orders/search" + query({ q })), async (/** @type {Timeline} */ found) => {
    const { entries, instances, waiting } = found;
    const order = orderOf(instances);
    const [standstill, history] = await Promise.all([showStandstill(found, order), showHistory(found, order, q)]);
    return [
      el("h2", {}, keyText(order.key ?? q)),
      standstill,
      showSuggestions(found),
      entries.length === 0 && showWhatWasSearched(q, found),
      showFailures(found, order),
      showWaiting(waiting, order),
      history,
    ];
  });
}

/** @param {Timeline} timeline */
function showSuggestions({ suggestions, moreSuggestions }) {
  return [
    suggestions.length > 0 && el("p", { class: "pages" }, "Keys with this prefix:", suggestions.map((key) => orderLink(key))),
    moreSuggestions && el("p", {}, `More keys have this prefix than these ${suggestions.length}. Type more of the key.`),
  ];
}

/**
 * @param {string} q
 * @param {Timeline} timeline
 */
function showWhatWasSearched(q, { suggestions }) {
  return [
    suggestions.length === 0 && el("p", {}, `Nothing found: no key is “${q}” or begins with it, and no message or instance has this id.`),
    el(
      "p",
      { class: "quiet" },
      "The search does not look inside keys, so type a key from its first character. An instance without messages or a business key is found only by its whole key.",
    ),
  ];
}

/** @param {Timeline} timeline */
export async function showOrder(timeline) {
  const order = orderOf(timeline.instances);
  return [showFailures(timeline, order), await showHistory(timeline, order)];
}

/**
 * Names the instances of a timeline and their activities.
 * @param {Instance[]} instances
 * @returns {Order}
 */
function orderOf(instances) {
  const byId = new Map(instances.map((instance) => [instance.id, instance]));
  /** @type {Order["callerOf"]} */
  const callerOf = (id) => byId.get(byId.get(id)?.caller ?? "");
  /** @type {Order["keyOf"]} */
  const keyOf = (id) => {
    const caller = callerOf(id);
    return byId.get(id)?.businessKey ?? byId.get(id)?.correlationKey ?? (caller && keyOf(caller.id));
  };
  const keys = new Set(instances.filter(({ id }) => !callerOf(id)).map(({ id }) => keyOf(id)));
  const key = keys.size === 1 ? [...keys][0] : undefined;
  return {
    key,
    instance: (id) => byId.get(id),
    keyOf,
    callerOf,
    link(id) {
      const name = byId.get(id)?.name;
      const own = keyOf(id);
      return orderLink(id, name && own && own !== key ? `${name} ${keyText(own)}` : name);
    },
    activity(id, activity) {
      const names = byId.get(id)?.activityNames ?? {};
      return Object.hasOwn(names, activity) ? names[activity] : activity;
    },
  };
}

/**
 * @param {Timeline} timeline
 * @param {Order} order
 */
function showFailures({ failedJobs, unsent }, order) {
  return [showFailedJobs(failedJobs, order), showUnsent(unsent, ({ instance }) => ["in ", order.link(instance)])];
}

/**
 * @param {Wait[]} waits
 * @param {Order} order
 */
function showWaiting(waits, order) {
  const rows = waits.map((wait) => [
    wait.activity && order.activity(wait.instance, wait.activity),
    order.link(wait.instance),
    wait.event,
    [time(wait.since), ", ", ago(wait.since)],
    deadline(wait),
  ]);
  return rows.length > 0 && [el("h3", {}, "Waiting now"), table("Waiting now", ["Activity", "Process", "Waits for", "Since", "Status"], rows)];
}

/**
 * @param {Timeline} timeline
 * @param {Order} order
 * @param {string} [searched]
 */
async function showHistory(timeline, order, searched) {
  const instances = timeline.instances.toSorted((a, b) => Date.parse(a.started ?? "") - Date.parse(b.started ?? "") || Number(!!a.caller) - Number(!!b.caller));
  const diagrams = await Promise.all(withDiagram(instances, order, searched).map((instance) => loadDiagram(instance, order)));
  return [diagrams, showInstances(instances, order), showTimeline(timeline, order)];
}

/**
 * Selects the instances to draw: the one that was searched for, and the running ones. If all have ended, the last one.
 * @param {Instance[]} instances oldest first
 * @param {Order} order
 * @param {string} [searched]
 */
function withDiagram(instances, order, searched) {
  const selected = new Set([...instances.filter(({ id }) => id === searched), ...instances.filter(({ ended }) => !ended)]);
  return selected.size > 0 ? [...selected] : instances.filter(({ id }) => !order.callerOf(id)).slice(-1);
}

/**
 * @param {Instance[]} instances
 * @param {Order} order
 */
function showInstances(instances, order) {
  const rows = instances.map((instance) => {
    const { id, name, businessKey, correlationKey, started, ended, status } = instance;
    const caller = order.callerOf(id);
    return [
      [orderLink(id, name), caller && el("span", { class: "called" }, ` called by ${caller.name}`)],
      [...new Set([businessKey, correlationKey])].flatMap((key) => (key ? keyText(key) : [])).join(", ") || keyText(order.keyOf(id) ?? ""),
      started && time(started),
      el("span", { class: status === "SUSPENDED" && "trouble" }, statusLabel(instance), ended && [" at ", time(ended)]),
      el("code", { class: "quiet" }, id),
    ];
  });
  return rows.length > 0 && [el("h3", {}, "Instances"), table("Instances", ["Process", "Key", "Started", "Status", "Id"], rows)];
}

/** The sections that a message's page shares with its order's page. */
import { actionButton } from "../actions/buttons.js";
import { keyText } from "../api/key-texts.js";
import { el } from "../components/dom.js";
import { table } from "../components/elements.js";
import { showFailedJobs, showSends } from "../components/job-cards.js";
import { showOlderVersion } from "../components/model-version.js";
import { orderOf } from "../diagnosis/order.js";
import { loadDiagram } from "../diagram/diagram.js";
import { statusLabel } from "../text/labels.js";
import { orderLink } from "../text/links.js";
import { endingOf } from "../text/names.js";
import { time } from "../text/phrases.js";
import { showTimeline } from "./timeline.js";
import { showVariables } from "./variables.js";

/** @param {Timeline} timeline */
export async function showOrder(timeline) {
  const order = orderOf(timeline.instances);
  return [showFailures(timeline, order), await showHistory(timeline, order)];
}

/**
 * @param {Timeline} timeline
 * @param {Order} order
 */
export function showFailures({ failedJobs, unsent }, order) {
  return [
    failedJobs.length > 0 && [el("h3", {}, "Failed jobs"), showFailedJobs(failedJobs, order, actionButton)],
    unsent.length > 0 && [
      el("h3", {}, "Unsent events"),
      showSends(unsent, ({ instance }) => ["in ", order.link(instance)], actionButton),
    ],
  ];
}

/**
 * @param {Timeline} timeline
 * @param {Order} order
 * @param {string} [searched]
 */
export async function showHistory(timeline, order, searched) {
  const instances = timeline.instances.toSorted(
    (a, b) => Date.parse(a.started ?? "") - Date.parse(b.started ?? "") || Number(!!a.caller) - Number(!!b.caller),
  );
  const diagrams = await Promise.all(
    withDiagram(instances, order, searched).map((instance) => loadDiagram(instance, timeline, order)),
  );
  return [diagrams, showInstances(instances, order), showVariables(instances, order), showTimeline(timeline, order)];
}

/**
 * Selects the instances to draw: the one that was searched for, and the running ones. If all have ended, the last one.
 * @param {Instance[]} instances oldest first
 * @param {Order} order
 * @param {string} [searched]
 */
function withDiagram(instances, order, searched) {
  const selected = new Set([
    ...instances.filter(({ id }) => id === searched),
    ...instances.filter(({ ended }) => !ended),
  ]);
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
      [
        orderLink(id, name + order.idSuffix(id)),
        showOlderVersion(instance.version),
        caller && el("span", { class: "called" }, ` called by ${caller.name}`, order.idSuffix(caller.id)),
      ],
      [...new Set([businessKey, correlationKey])].flatMap((key) => (key ? keyText(key) : [])).join(", ") ||
        keyText(order.keyOf(id) ?? ""),
      started && time(started),
      el(
        "span",
        { class: status === "SUSPENDED" && "trouble" },
        statusLabel(instance),
        ended && [" at ", time(ended)],
        endingOf(instance),
      ),
      el("code", { class: "quiet" }, id),
    ];
  });
  return (
    rows.length > 0 && [
      el("h3", {}, "Instances"),
      table("Instances", ["Process", "Key", "Started", "Status", "Id"], rows),
    ]
  );
}

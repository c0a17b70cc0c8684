/** One order: what it waits for, its diagram and its timeline. */
import { get, query } from "./api.js";
import { showAction } from "./audit.js";
import { showDiagram } from "./diagram.js";
import { badge, el, fill, orderLink, time } from "./page.js";
import { showUnsent } from "./sends.js";
import { showWaits } from "./waiting.js";

/**
 * @param {HTMLElement} view
 * @param {string} q
 */
export function searchView(view, q) {
  return fill(view, get("/orders/search" + query({ q })), async (/** @type {Timeline} */ found) => {
    const { entries, instances, suggestions, waiting } = found;
    return [
      el("h2", {}, (instances.length === 1 && instances[0].businessKey) || q),
      entries.length + suggestions.length === 0 && el("p", {}, "Nothing found. Search is case-sensitive, and finished messages are removed after the deduplication window."),
      suggestions.length > 0 && el("p", { class: "pages" }, "Keys with this prefix:", suggestions.map((key) => orderLink(key))),
      showWaits("Waiting now", waiting),
      await showOrder(found),
    ];
  });
}

/** @param {Timeline} timeline */
export async function showOrder({ entries, instances, unsent, complete }) {
  /** @param {string} id */
  const instanceLink = (id) => orderLink(id, instances.find((each) => each.id === id)?.businessKey);
  const diagrams = await Promise.all(instances.filter(({ ended }) => !ended).map(loadDiagram));
  return [
    showUnsent(unsent),
    diagrams,
    entries.length > 0 && [
      el("h3", {}, "Timeline"),
      !complete && el("p", { class: "quiet" }, "There is more than a timeline holds. Older entries are left out."),
      el("ol", { class: "timeline" }, entries.map((entry) => el("li", {}, time(entry.at), el("p", {}, showEntry(entry, instanceLink))))),
    ],
  ];
}

/** @param {Instance} instance */
async function loadDiagram({ id, businessKey = id }) {
  const { diagram } = await get("/instances/diagram" + query({ q: id }));
  return diagram && showDiagram(diagram, businessKey);
}

/**
 * @param {Entry} entry
 * @param {(id: string) => Content} instanceLink
 * @returns {Content}
 */
function showEntry(entry, instanceLink) {
  switch (entry.kind) {
    case "STARTED":
    case "ENDED":
      return ["Instance ", instanceLink(entry.instance), " ", entry.kind.toLowerCase()];
    case "RECEIVED":
      return ["Received ", el("a", { href: "#/" + entry.row }, entry.event ?? "a message"), ` on ${entry.channel} `, badge(entry.state, entry.reason)];
    case "DELIVERED":
      return [`${entry.event} triggered `, instanceLink(entry.instance), entry.activity && ` at ${entry.activity}`];
    case "SENT":
      return `Sent ${entry.event} to ${entry.channel}`;
    case "ACTION":
      return showAction(entry.audit);
  }
}

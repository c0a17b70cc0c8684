/** The filtered list of messages. */
import { get, query } from "./api.js";
import { badge, el, submitted, table, time, word } from "./page.js";

const PAGE = 50;
const STATES = ["PARKED", "WAITING", "OPEN", "DONE", "DISCARDED"];

/**
 * Newest first. A key's messages are listed in every state.
 * @param {Filter} filter
 */
export function loadMessages(filter) {
  const state = filter.state ?? (filter.correlationKey && STATES.join());
  return get(query({ ...filter, state, newest: true, limit: PAGE }));
}

/**
 * @param {{messages: Message[], next?: number}} page
 * @param {Filter} filter
 * @param {Channel[]} channels
 */
export function showList({ messages, next }, filter, channels) {
  const { after, ...first } = filter;
  const rows = messages.map(({ id, correlationKey = "no key", state, reason, event = "unknown", channel, receivedAt }) => [
    el("a", { href: "#/" + id, "aria-label": `Message ${correlationKey}` }, correlationKey),
    badge(state, reason),
    event,
    channel,
    time(receivedAt),
  ]);
  return [
    el("h3", {}, "Messages"),
    showFilter(filter, channels),
    rows.length === 0 ? el("p", {}, "No message matches.") : table("Messages", ["Key", "State", "Event", "Channel", "Received"], rows),
    el(
      "p",
      { class: "pages" },
      after && el("a", { href: "#" + query(first) }, "Newest"),
      next !== undefined && el("a", { href: "#" + query({ ...filter, after: next }) }, "Older"),
    ),
  ];
}

/**
 * @param {Filter} filter
 * @param {Channel[]} channels
 */
function showFilter(filter, channels) {
  /** @type {(name: string, label: string, options: string[][]) => HTMLElement} */
  const choice = (name, label, options) =>
    el(
      "label",
      {},
      label,
      el("select", { name }, options.map(([value, text]) => el("option", { value, selected: value === (filter[name] ?? "") }, text))),
    );
  const names = new Set([...channels.map((channel) => channel.channel), filter.channel ?? ""].filter(Boolean));
  const states = STATES.map((state) => [state, word(state)]);
  /** @param {Event} event */
  const submit = (event) => {
    const wanted = Object.entries(submitted(event)).filter(([, value]) => value !== "");
    location.hash = query(Object.fromEntries(wanted));
  };
  return el(
    "form",
    { submit, class: "filter", "aria-label": "Filter" },
    choice("state", "State", [["", "Unfinished"], ...states]),
    choice("channel", "Channel", [["", "All"], ...[...names].map((name) => [name, name])]),
    filter.correlationKey && el("label", {}, "Key", el("input", { name: "correlationKey", value: filter.correlationKey, size: 12, autocomplete: "off" })),
    filter.reason && el("label", {}, "Reason", el("input", { name: "reason", value: filter.reason, size: 16 })),
    el("button", {}, "Show"),
  );
}

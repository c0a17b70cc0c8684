/** Builds the page out of elements and text. What a message brings is text, and never anything else. */
import { keyText } from "./keys.js";
import { linkTo } from "./route.js";

/**
 * An HTML element. Functions among the attributes listen to events; what is undefined, null or false is left out.
 * @template {keyof HTMLElementTagNameMap} T
 * @param {T} tag
 * @param {Attributes} attributes
 * @param {Content[]} content
 */
export function el(tag, attributes, ...content) {
  return build(document.createElement(tag), attributes, content);
}

/**
 * @param {Content} content
 * @returns {(Node | string)[]}
 */
export function nodes(content) {
  if (Array.isArray(content)) {
    return content.flatMap(nodes);
  }
  return content ? [content] : [];
}

/**
 * @template {Element} E
 * @param {E} element
 * @param {Attributes} attributes
 * @param {Content} content
 */
function build(element, attributes, content) {
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === "function") {
      element.addEventListener(name, value);
    } else if (name === "href") {
      linkTo(element, String(value));
    } else if (value !== undefined && value !== null && value !== false) {
      element.setAttribute(name, value === true ? "" : String(value));
    }
  }
  element.append(...nodes(content));
  return element;
}

/**
 * Fills a button or link, to mark it as the advised action.
 * @param {HTMLElement | false | undefined} action
 */
export function advise(action) {
  if (action) {
    action.classList.add("main");
  }
  return action;
}

/** @type {Record<string, string[]>} */
const STATES = {
  PARKED: ["◆", "Parked"],
  WAITING: ["◷", "Waiting"],
  OPEN: ["▸", "Open"],
  DONE: ["✓", "Delivered"],
  DISCARDED: ["✕", "Discarded"],
};

/**
 * The word for a state.
 * @param {string} state
 */
export function word(state) {
  return STATES[state]?.[1] ?? state;
}

/** @type {Record<string, string>} */
const REASONS = {
  NO_MATCH: "No receiver found",
  SUSPENDED: "Receiver suspended",
  HELD_BACK: "Behind an older message",
  AMBIGUOUS: "Several receivers",
  UNREADABLE: "Unreadable",
  NO_EVENT_DEFINITION: "Event not deployed",
  NO_CORRELATION_VALUE: "No key",
  DUPLICATE_CONFLICT: "Conflicting duplicate",
  DEAD_LETTERED: "Dead letter of Pub/Sub",
  UNIQUE_INSTANCE_EXISTS: "Instance exists",
  FILTERED: "Filtered out",
  PROCESS_FAILED: "Process failed",
  INFRASTRUCTURE_FAILED: "Infrastructure failed",
  IN_WORK: "Being delivered",
  PARKED_BY_OPERATOR: "By an operator",
  SUBSCRIPTION_GONE: "Receiver moved on",
};

/**
 * The plain label of a reason; its code if this version does not know it.
 * @param {string} reason
 */
export function reasonLabel(reason) {
  return Object.hasOwn(REASONS, reason) ? REASONS[reason] : reason;
}

/** @param {{ state: string, reason?: string }} message */
export function isFailing({ state, reason = "" }) {
  return state === "OPEN" && reason.endsWith("_FAILED");
}

/** @param {{ state: string, reason?: string }} message */
export function isQueued(message) {
  return message.state === "OPEN" && message.reason !== "IN_WORK" && !isFailing(message);
}

/**
 * A state by sign and word, with its reason as a label.
 * @param {string} state
 * @param {string} [reason]
 */
export function badge(state, reason) {
  const [symbol, name] = isFailing({ state, reason }) ? ["!", "Failing"] : (STATES[state] ?? ["?", state]);
  const sign = el("span", { "aria-hidden": "true", class: "sign" }, symbol);
  return el("span", { class: "badge " + name.toUpperCase() }, el("span", { class: "whole" }, sign, " ", name), reason && `: ${reasonLabel(reason)}`);
}

/**
 * A technical name in small type, beside a plain label.
 * @param {string} name
 */
export function code(name) {
  return el("code", { class: "aside" }, name);
}

/**
 * An exception's class without its package, which its tooltip has.
 * @param {string} exception
 */
export function exceptionName(exception) {
  return el("code", { class: "aside", title: exception }, exception.slice(exception.lastIndexOf(".") + 1));
}

const numbers = new Intl.NumberFormat("en");

/**
 * A number of things: "1 message", "12,000 messages".
 * @param {number} number
 * @param {string} [thing]
 */
export function count(number, thing) {
  return numbers.format(number) + (thing ? " " + thing + (number === 1 ? "" : "s") : "");
}

const clock = new Intl.DateTimeFormat("en-GB", { hour: "2-digit", minute: "2-digit", second: "2-digit" });
const day = new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short" });

/**
 * A time in the reader's time zone; with the day, unless that is today.
 * @param {string} iso
 */
export function time(iso) {
  const date = new Date(iso);
  const today = date.toDateString() === new Date().toDateString();
  return el("time", { datetime: iso, title: iso }, (today ? "" : day.format(date) + ", ") + clock.format(date));
}

/** The name of the time zone in which times are shown. */
export function timeZone() {
  return clock.resolvedOptions().timeZone;
}

/**
 * How long ago that was, roughly.
 * @param {string} iso
 */
export function ago(iso) {
  const seconds = Math.max(0, (Date.now() - Date.parse(iso)) / 1000);
  /** @type {[number, string][]} */
  const units = [[86400, "d"], [3600, "h"], [60, "min"], [1, "s"]];
  const [size, unit] = units.find(([size]) => seconds >= size * 2) ?? [1, "s"];
  return Math.floor(seconds / size) + " " + unit + " ago";
}

/**
 * A time, and how long ago that was.
 * @param {string} iso
 */
export function timeAndAge(iso) {
  return [time(iso), ", ", el("span", { class: "quiet whole" }, ago(iso))];
}

/**
 * A sentence, its times in the reader's time zone.
 * @param {string} text
 */
export function sentence(text) {
  return text
    .split(/(\d{4}-\d\d-\d\dT\d\d:\d\d(?::\d\d(?:\.\d+)?)?Z)/)
    .map((part, index) => (index % 2 === 1 ? time(part) : part));
}

/** @param {string} id */
export function byId(id) {
  return /** @type {HTMLElement} */ (document.getElementById(id));
}

/**
 * @param {string} label
 * @param {string[]} columns
 * @param {Content[][]} rows
 */
export function table(label, columns, rows) {
  return el(
    "table",
    { "aria-label": label },
    el("thead", {}, el("tr", {}, columns.map((name) => el("th", { scope: "col" }, name)))),
    el("tbody", {}, rows.map(([first, ...rest]) => el("tr", {}, el("th", { scope: "row" }, first), rest.map((cell) => el("td", {}, cell))))),
  );
}

/**
 * A link to the timeline of an order.
 * @param {string} search
 * @param {string} [label]
 */
export function orderLink(search, label = search) {
  return el("a", { href: "#/search?q=" + encodeURIComponent(search) }, keyText(label));
}

/** @param {string} frames */
export function stackFrames(frames) {
  return el("pre", { class: "frames", tabindex: 0, role: "group", "aria-label": "Stack trace" }, frames);
}

/** @param {unknown} error */
export function errorText(error) {
  return error instanceof Error ? error.message : String(error);
}

/**
 * Renders a response into a part of the page, or why it could not be loaded.
 * @template T
 * @param {HTMLElement} target
 * @param {Promise<T>} response
 * @param {(value: T) => Content | Promise<Content>} render
 */
export async function fill(target, response, render) {
  try {
    target.replaceChildren(...nodes(await render(await response)));
  } catch (error) {
    const again = el("button", { click: () => dispatchEvent(new Event("inboxchange")) }, "Try again");
    target.replaceChildren(el("div", { class: "failure", role: "alert" }, el("p", { class: "trouble" }, errorText(error)), again));
  }
  target.removeAttribute("aria-busy");
}

/**
 * A section that is still loading.
 * @param {string} name
 */
export function section(name) {
  return el("section", { class: name, "aria-busy": "true" }, el("p", { class: "loading" }, "Loading…"));
}

/**
 * The values of a submitted form.
 * @param {Event} event
 */
export function submitted(event) {
  event.preventDefault();
  const form = new FormData(/** @type {HTMLFormElement} */ (event.target));
  return Object.fromEntries([...form].map(([name, value]) => [name, String(value)]));
}

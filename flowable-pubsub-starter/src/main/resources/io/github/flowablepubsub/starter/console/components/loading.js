/** Fills a part of the page with a response, and keeps it current without disturbing its reader. */
import { ExpiredLogin } from "../api/requests.js";
import { el, nodes } from "./dom.js";

const REFRESH_MILLIS = 15_000;

/** In a database outage, a request fails only after the connection pool's timeout. */
const SLOW_MILLIS = 5000;

/**
 * A section that is still loading.
 * @param {string} name
 */
export function section(name) {
  return el("section", { class: name, "aria-busy": "true" }, el("p", { class: "loading" }, "Loading…"));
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
    const retry = () => (error instanceof ExpiredLogin ? location.reload() : dispatchEvent(new Event("inboxchange")));
    target.replaceChildren(showFailure(errorText(error), retry));
  }
  target.removeAttribute("aria-busy");
}

/**
 * @param {string} why
 * @param {() => unknown} retry
 */
export function showFailure(why, retry) {
  const again = el("button", { type: "button", click: retry }, "Try again");
  return el("div", { class: "failure", role: "alert" }, el("p", { class: "trouble" }, why), again);
}

/** @param {unknown} error */
export function errorText(error) {
  return error instanceof Error ? error.message : String(error);
}

/**
 * Returns whether drawing the view again would disturb its reader.
 * @param {HTMLElement} view
 */
export function isInUse(view) {
  return Boolean(view.querySelector(":focus-visible, [aria-expanded=true]") || document.querySelector("dialog"));
}

/**
 * Reloads periodically, while the view is visible and nobody is using it.
 * @param {HTMLElement} view
 * @param {() => Promise<unknown>} load
 * @param {number} [delay] before the first reload, in milliseconds
 */
export function refresh(view, load, delay = REFRESH_MILLIS) {
  setTimeout(async () => {
    if (!view.isConnected) {
      return;
    }
    if (!document.hidden && !isInUse(view)) {
      const note = el("p", { class: "loading", role: "status" }, "Still loading. What you see may be out of date.");
      const slow = setTimeout(() => view.prepend(note), SLOW_MILLIS);
      await load();
      clearTimeout(slow);
      note.remove();
    }
    refresh(view, load);
  }, delay);
}

/** Keeps a view current without disturbing its reader. */
import { el } from "./page.js";

const REFRESH_MILLIS = 15_000;

/** In a database outage, a request fails only after the connection pool's timeout. */
const SLOW_MILLIS = 5000;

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
    const inUse = view.querySelector(":focus-visible, [aria-expanded=true]") || document.querySelector("dialog");
    if (!document.hidden && !inUse) {
      const note = el("p", { class: "loading", role: "status" }, "Still loading. What you see may be out of date.");
      const slow = setTimeout(() => view.prepend(note), SLOW_MILLIS);
      await load();
      clearTimeout(slow);
      note.remove();
    }
    refresh(view, load);
  }, delay);
}

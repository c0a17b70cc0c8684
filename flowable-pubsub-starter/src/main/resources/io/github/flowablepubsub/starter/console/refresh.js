/** Keeps a view current without disturbing its reader. */

const REFRESH_MILLIS = 15_000;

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
      await load();
    }
    refresh(view, load);
  }, delay);
}

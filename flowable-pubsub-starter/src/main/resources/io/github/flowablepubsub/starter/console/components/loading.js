/** Fills a part of the page with a response, and keeps it current without disturbing its reader. */
import { ExpiredLogin } from "../api/requests.js";
import { markCurrent } from "./age.js";
import { el } from "./dom.js";
import { prepareRedraw } from "./redraw.js";

const REFRESH_MILLIS = 15_000;

/** A browser sends only six requests at a time. One stays free for what needs no database, also during an outage. */
const MAX_RUNNING = 5;

/** The number of loads from the database that run. */
let running = 0;

/** @type {(() => void)[]} */
const queued = [];

/** @type {Map<string, Promise<any>>} */
const pending = new Map();

/** @type {Set<{ target: HTMLElement, done: Promise<void> }>} */
const filling = new Set();

/**
 * Loads from the database as soon as the browser has a connection to spare.
 * @template T
 * @param {() => Promise<T>} load
 */
export async function inTurn(load) {
  while (running >= MAX_RUNNING) {
    await new Promise((resolve) => queued.push(() => resolve(undefined)));
  }
  running++;
  try {
    return await load();
  } finally {
    running--;
    queued.shift()?.();
  }
}

/**
 * Loads a part in its turn, or joins its load if that has not ended. Each further request of a part that hangs would
 * hold one more database connection.
 * @template T
 * @param {string} key
 * @param {() => Promise<T>} load
 * @returns {Promise<T>}
 */
export function loadPart(key, load) {
  const loading = pending.get(key) ?? inTurn(load).finally(() => pending.delete(key));
  pending.set(key, loading);
  return loading;
}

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
  const entry = { target, done: draw(target, response, render) };
  filling.add(entry);
  await entry.done;
  filling.delete(entry);
}

/**
 * @template T
 * @param {HTMLElement} target
 * @param {Promise<T>} response
 * @param {(value: T) => Content | Promise<Content>} render
 */
async function draw(target, response, render) {
  try {
    const value = await response;
    const redraw = prepareRedraw(target);
    redraw(await render(value));
  } catch (error) {
    const retry = () => (error instanceof ExpiredLogin ? location.reload() : dispatchEvent(new Event("inboxchange")));
    prepareRedraw(target)(showFailure(errorText(error), retry));
  }
  target.removeAttribute("aria-busy");
  markCurrent(target);
}

/**
 * @param {string} why
 * @param {() => unknown} retry
 */
export function showFailure(why, retry) {
  const again = el("button", { type: "button", click: retry }, "Try again");
  return el(
    "div",
    { class: "failure", role: "alert", "data-reusable": true },
    el("p", { class: "trouble" }, why),
    again,
  );
}

/** @param {unknown} error */
export function errorText(error) {
  return error instanceof Error ? error.message : String(error);
}

/**
 * Fills a view, and keeps it current.
 * @template T
 * @param {HTMLElement} view
 * @param {() => Promise<T>} request
 * @param {(value: T) => Content} render
 */
export function fillAndRefresh(view, request, render) {
  const load = () => fill(view, request(), render);
  refresh(view, load);
  return load();
}

/**
 * Reloads a view periodically. It first waits for the view's parts that still load, because each further request of a
 * part that hangs would hold one more database connection.
 * @param {HTMLElement} view
 * @param {() => Promise<unknown>} load
 * @param {number} [delay] before the first reload, in milliseconds
 */
export function refresh(view, load, delay) {
  const reload = async () => {
    await Promise.all([...filling].filter(({ target }) => view.contains(target)).map(({ done }) => done));
    if (view.isConnected) {
      await load();
      markCurrent(view);
    }
  };
  repeat(view, reload, delay);
}

/**
 * Runs a task periodically while the view is visible, and at once when the reader returns to its tab.
 * @param {HTMLElement} view
 * @param {() => Promise<unknown>} task
 * @param {number} [delay] before the first run, in milliseconds
 */
export function repeat(view, task, delay = REFRESH_MILLIS) {
  const run = async () => {
    clearTimeout(timer);
    document.removeEventListener("visibilitychange", run);
    if (!view.isConnected) {
      return;
    }
    if (!document.hidden) {
      await task();
    }
    repeat(view, task);
  };
  const timer = setTimeout(run, delay);
  document.addEventListener("visibilitychange", run);
}

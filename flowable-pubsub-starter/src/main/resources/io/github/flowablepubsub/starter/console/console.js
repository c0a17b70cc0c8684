/** The console's entry point: shows the view that the address names. */
import { get, loadSession, query, session } from "./api.js";
import { auditView } from "./audit.js";
import { showNotices } from "./channels.js";
import { jobsView } from "./jobs.js";
import { messagesView } from "./list.js";
import { messageView } from "./message.js";
import { searchView } from "./order.js";
import { overviewView } from "./overview.js";
import { byId, nodes, section, submitted, timeZone } from "./page.js";
import { keepView, linkTo, restoreView } from "./route.js";
import { sendsView } from "./sends.js";
import { suspendedView } from "./suspended.js";
import { waitingView } from "./waiting.js";

const main = byId("main");

if (window.top !== window.self) {
  main.replaceChildren("This page does not run inside a frame.");
  throw new Error("framed");
}

const ready = loadSession().then(
  () => byId("who").append(...nodes([session.user && `Logged in as ${session.user}`, !session.mayWrite && " (read-only)"])),
  () => byId("who").append("Your permissions could not be loaded. Reload the page."),
);

byId("zone").textContent = `Times in ${timeZone()}`;

const tabs = new Map([...document.querySelectorAll("nav a")].map((tab) => [tab, tab.getAttribute("href")]));
document.querySelectorAll("header a").forEach((link) => linkTo(link, link.getAttribute("href") ?? "#"));

/** @param {string} fragment */
function markTab(fragment) {
  // The lists behind the overview's counts have no tab of their own.
  const current = fragment === "#/search" || [...tabs.values()].includes(fragment) ? fragment : "#";
  tabs.forEach((own, tab) => (tab.ariaCurrent = own === current ? "page" : null));
}

/**
 * The views by path, each with its name for the browser's tab.
 * @type {Record<string, [string, (view: HTMLElement, parameters: Filter) => Promise<unknown>]>}
 */
const VIEWS = {
  "/messages": ["Messages", messagesView],
  "/waiting": ["Waiting instances", waitingView],
  "/audit": ["Audit trail", auditView],
  "/jobs": ["Failed jobs", jobsView],
  "/sends": ["Unsent events", sendsView],
  "/suspended": ["Suspended instances", suspendedView],
};

/** @param {string} name */
function setTitle(name) {
  document.title = `${name} – Pub/Sub inbox`;
}

/** The fragment of the view that is shown. */
let shown = "";

async function show() {
  keepView();
  shown = location.hash;
  const [written, search] = location.hash.slice(1).split("?");
  // Bookmarks of earlier releases have the message filter on the overview's address.
  const path = !written && search ? "/messages" : written;
  const parameters = Object.fromEntries(new URLSearchParams(search));
  const isMessage = /^\/\d+$/.test(path);
  /** @type {HTMLInputElement} */ (byId("q")).value = parameters.q ?? "";
  markTab(isMessage ? "#/messages" : "#" + path);
  await ready;
  const view = section("view");
  main.replaceChildren(view);
  // In an outage the view's own requests fail too, and it reports that once.
  get("/channels").then(showNotices, () => []).then((notices) => byId("notices").replaceChildren(...nodes(notices)));
  if (!isMessage && path !== "/search") {
    const [name, showView] = Object.hasOwn(VIEWS, path) ? VIEWS[path] : ["Overview", overviewView];
    setTitle(name);
    return showView(view, parameters);
  }
  setTitle(isMessage ? "Message" : "Search");
  await (isMessage ? messageView(view, path.slice(1)) : searchView(view, parameters.q));
  const key = view.isConnected && view.querySelector("h2")?.textContent;
  return key && setTitle(isMessage ? `${key}, row ${path.slice(1)}` : key);
}

byId("search").addEventListener("submit", (event) => {
  const address = "#/search" + query({ q: submitted(event).q.trim() });
  if (location.hash === address) {
    show();
  }
  location.hash = address;
});
addEventListener("inboxchange", show);

function navigated() {
  if (location.hash === shown) {
    return;
  }
  // A running bulk operation keeps its Stop button.
  if (!byId("news").querySelector("progress")) {
    byId("news").replaceChildren();
  }
  document.querySelector("dialog")?.close();
  main.focus({ preventScroll: true });
  scrollTo(0, 0);
  show();
}

// Back and Forward also change the query, for which Chromium fires no hashchange.
addEventListener("popstate", navigated);
addEventListener("hashchange", navigated);
restoreView();
show();

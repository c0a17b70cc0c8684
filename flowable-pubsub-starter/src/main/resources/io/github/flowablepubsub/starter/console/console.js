/** The console's entry point: shows the view that the address names. */
import { get, loadSession, query, session } from "./api.js";
import { auditView } from "./audit.js";
import { showNotices } from "./channels.js";
import { messagesView } from "./list.js";
import { messageView } from "./message.js";
import { searchView } from "./order.js";
import { overviewView } from "./overview.js";
import { byId, fill, section, submitted, timeZone } from "./page.js";
import { keepView, linkTo, restoreView } from "./route.js";
import { waitingView } from "./waiting.js";

const main = byId("main");

if (window.top !== window.self) {
  main.replaceChildren("This page does not run inside a frame.");
  throw new Error("framed");
}

const ready = fill(byId("who"), loadSession(), () => [session.user && `Logged in as ${session.user}`, !session.mayWrite && " (read-only)"]);

byId("zone").textContent = `Times in ${timeZone()}`;

const tabs = new Map([...document.querySelectorAll("nav a")].map((tab) => [tab, tab.getAttribute("href")]));
document.querySelectorAll("header a").forEach((link) => linkTo(link, link.getAttribute("href") ?? "#"));

/** @param {string} fragment */
function markTab(fragment) {
  tabs.forEach((own, tab) => (tab.ariaCurrent = own === fragment ? "page" : null));
}

async function show() {
  keepView();
  const [path, search] = location.hash.slice(1).split("?");
  const parameters = Object.fromEntries(new URLSearchParams(search));
  /** @type {HTMLInputElement} */ (byId("q")).value = parameters.q ?? "";
  markTab(/^\/\d+$/.test(path) || (!path && search) ? "#/messages" : "#" + path);
  await ready;
  const view = section("view");
  main.replaceChildren(view);
  fill(byId("notices"), get("/channels"), showNotices);
  if (/^\/\d+$/.test(path)) {
    return messageView(view, path.slice(1));
  }
  switch (path) {
    case "/search":
      return searchView(view, parameters.q);
    case "/waiting":
      return waitingView(view, parameters);
    case "/audit":
      return auditView(view, parameters);
    case "/messages":
      return messagesView(view, parameters);
    default:
      // Bookmarks of earlier releases have the message filter on the overview's address.
      return search ? messagesView(view, parameters) : overviewView(view);
  }
}

byId("search").addEventListener("submit", (event) => {
  const address = "#/search" + query({ q: submitted(event).q.trim() });
  if (location.hash === address) {
    show();
  }
  location.hash = address;
});
addEventListener("inboxchange", show);
addEventListener("hashchange", () => {
  // A running bulk operation keeps its Stop button.
  if (!byId("news").querySelector("progress")) {
    byId("news").replaceChildren();
  }
  main.focus({ preventScroll: true });
  scrollTo(0, 0);
  show();
});
restoreView();
show();

/** Requests to the endpoint beside which the console is served, and the session in which they are made. */
import { collectKeyTexts } from "./key-texts.js";

const ENDPOINT = location.origin + location.pathname.replace(/\/console$/, "");

/**
 * Without Accept, Spring Security takes a request for a page, and leads to it after the next login. Without
 * X-Requested-With, it answers a lost session with a challenge, and the browser asks for a password for each request.
 */
const HEADERS = { Accept: "application/json", "X-Requested-With": "XMLHttpRequest" };

/** @type {Session} */
export const session = {
  mayWrite: false,
  mayPause: false,
  mayEdit: false,
  mayRetryJobs: false,
  mayRemoveTokens: false,
};

/** Reports that the endpoint's responses do not reach the console as they were made. No view can work then. */
export class ChangedResponse extends Error {}

/** Reports that the user must log in again. Only loading the page leads to the login. */
export class ExpiredLogin extends Error {}

export async function loadSession() {
  const loaded = await get("/session");
  if (typeof loaded.mayWrite !== "boolean") {
    throw new ChangedResponse(
      "The console can't read the response of /session. The application probably wraps all responses with a " +
        "ResponseBodyAdvice. Limit that advice to your own controllers: see “Wrapped responses” in the manual.",
    );
  }
  Object.assign(session, loaded);
}

/** @param {string} path */
export async function get(path) {
  // A browser sends a Basic password without a challenge only to the console's folder, which excludes the
  // endpoint's root.
  const route = path.startsWith("?") ? "/messages/list" + path : path;
  return read(await fetch(ENDPOINT + route, { redirect: "manual", headers: HEADERS }));
}

/**
 * Also resolves when the change was refused; the result then has the reason.
 * @param {string} path
 * @param {object} body
 */
export async function post(path, body) {
  /** @param {Record<string, string>} csrf */
  const send = (csrf) =>
    fetch(ENDPOINT + path, {
      method: "POST",
      redirect: "manual",
      headers: { ...HEADERS, "Content-Type": "application/json", ...csrf },
      body: JSON.stringify(body),
    });
  await loadSession(); // a login replaces the CSRF token
  const response = await send(session.csrf ? { [session.csrf.header]: session.csrf.token } : {});
  // An application that is set up for single-page apps expects the cookie's unmasked token.
  const cookie = document.cookie.match(/(?:^|; )XSRF-TOKEN=([^;]+)/);
  if (response.status === 403 && cookie) {
    return read(await send({ "X-XSRF-TOKEN": cookie[1] }));
  }
  return read(response);
}

/** @param {Response} response */
async function read(response) {
  // An application with a login page redirects to it.
  if (response.type === "opaqueredirect" || response.status === 401) {
    throw new ExpiredLogin("Your login has expired. Reload the page to log in again.");
  }
  const answer = await response
    .text()
    .then((text) => JSON.parse(text, collectKeyTexts))
    .catch(() => null);
  if (!answer || (!response.ok && response.status !== 409)) {
    const advice =
      response.status >= 500 ? "Check its health and its log." : "Reload the page; you may have to log in again.";
    const what = response.ok ? "a page instead of data" : "status " + response.status;
    throw new Error(answer?.why ?? `The application responded with ${what}. ${advice}`);
  }
  return answer;
}

/** Requests to the endpoint beside which the console is served, and the session in which they are made. */
import { collectKeyTexts } from "./key-texts.js";

const ENDPOINT = location.origin + location.pathname.replace(/\/console$/, "");

/**
 * Without Accept, Spring Security takes a request for a page, and leads to it after the next login. Without
 * X-Requested-With, it answers a lost session with a challenge, and the browser asks for a password for each request.
 */
const HEADERS = { Accept: "application/json", "X-Requested-With": "XMLHttpRequest" };

/** The statuses with which a proxy answers in place of the application. */
const PROXY_FAILURES = [408, 502, 503, 504];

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

/** Reports that the network or a proxy failed, so that the application's response is not known. */
export class NoAnswer extends Error {}

/** Reports that a change may or may not have been made. Its message is that of its cause. */
export class UnknownOutcome extends Error {}

/** Reports a response that is no result. */
export class FailedRequest extends Error {
  /**
   * @param {string} message
   * @param {number} status
   * @param {Record<string, string> | null} answer the endpoint's JSON; null if the response has none
   */
  constructor(message, status, answer) {
    super(message);
    this.status = status;
    this.answer = answer;
  }
}

/** @param {AbortSignal} [signal] */
export async function loadSession(signal) {
  const loaded = await get("/session", signal);
  if (typeof loaded.mayWrite !== "boolean") {
    throw new ChangedResponse(
      "The console can't read the response of /session. The application probably wraps all responses with a " +
        "ResponseBodyAdvice. Limit that advice to your own controllers: see “Wrapped responses” in the manual.",
    );
  }
  Object.assign(session, loaded);
}

/**
 * @param {string} path
 * @param {AbortSignal} [signal] gives up waiting for the response
 */
export async function get(path, signal) {
  // A browser sends a Basic password without a challenge only to the console's folder, which excludes the
  // endpoint's root.
  const route = path.startsWith("?") ? "/messages/list" + path : path;
  return read(await request(route, { headers: HEADERS, signal }));
}

/**
 * Sends a query that needs a body, such as a preview.
 * @param {string} path
 * @param {object} body
 */
export async function post(path, body) {
  await loadSession(); // a login replaces the CSRF token
  return postInSession(path, body);
}

/**
 * Sends a change. Also resolves when the change was refused; the result then has the reason. The browser repeats a
 * request whose connection closes without a response, so a refusal may mean that its first copy has made the change.
 * @param {string} path
 * @param {object} body
 * @param {AbortSignal} [signal] gives up waiting for the response
 * @throws {UnknownOutcome} if the change may have been made. After any other error, it was not
 */
export async function postChange(path, body, signal) {
  await loadSession(signal);
  try {
    return await postInSession(path, body, signal);
  } catch (error) {
    // A status 5xx may follow the commit, or report a commit whose result the application does not know.
    const rejected = error instanceof FailedRequest && error.status >= 400 && error.status < 500;
    throw rejected || error instanceof ExpiredLogin
      ? error
      : new UnknownOutcome(/** @type {Error} */ (error).message, { cause: error });
  }
}

/**
 * @param {string} path
 * @param {object} body
 * @param {AbortSignal} [signal]
 */
async function postInSession(path, body, signal) {
  /** @param {Record<string, string>} csrf */
  const send = (csrf) =>
    request(path, {
      method: "POST",
      headers: { ...HEADERS, "Content-Type": "application/json", ...csrf },
      body: JSON.stringify(body),
      signal,
    });
  const response = await send(session.csrf ? { [session.csrf.header]: session.csrf.token } : {});
  // An application that is set up for single-page apps expects the cookie's unmasked token.
  const cookie = document.cookie.match(/(?:^|; )XSRF-TOKEN=([^;]+)/);
  if (response.status === 403 && cookie) {
    return read(await send({ "X-XSRF-TOKEN": cookie[1] }));
  }
  return read(response);
}

/**
 * @param {string} path
 * @param {RequestInit} options
 */
function request(path, options) {
  return fetch(ENDPOINT + path, { ...options, redirect: "manual" }).catch(noAnswer);
}

/**
 * @param {unknown} cause
 * @returns {never}
 */
function noAnswer(cause) {
  throw new NoAnswer("There was no answer from the application.", { cause });
}

/** @param {Response} response */
async function read(response) {
  const { ok, status, type } = response;
  // An application with a login page redirects to it.
  if (type === "opaqueredirect" || status === 401) {
    throw new ExpiredLogin("Your login has expired. Reload the page to log in again.");
  }
  const answer = parse(await response.text().catch(noAnswer));
  if (answer && (ok || status === 409)) {
    return answer;
  }
  if (!answer?.why && PROXY_FAILURES.includes(status)) {
    throw new NoAnswer(`There was no answer from the application (status ${status}).`);
  }
  const advice = status >= 500 ? "Check its health and its log." : "Reload the page; you may have to log in again.";
  const what = ok ? "a page instead of data" : "status " + status;
  throw new FailedRequest(answer?.why ?? `The application responded with ${what}. ${advice}`, status, answer);
}

/** @param {string} text */
function parse(text) {
  try {
    return JSON.parse(text, collectKeyTexts);
  } catch {
    return null;
  }
}

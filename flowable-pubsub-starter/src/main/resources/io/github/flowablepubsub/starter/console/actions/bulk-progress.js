/** Confirms and runs a bulk operation, shows its progress, and reports its result. */
import { FailedRequest, get, loadSession, postChange, UnknownOutcome } from "../api/requests.js";
import { byId, el, nodes } from "../components/dom.js";
import { errorText } from "../components/loading.js";
import { link, query, rowLink } from "../text/links.js";
import { count } from "../text/phrases.js";
import { confirmChange, report } from "./dialog.js";

/** The most ids of a request. A retry takes them by publish time, so fewer ids would weaken the ordering. */
const STEP = 250;

/** The server begins no change of a request after this time. So a stop takes no longer, even if the database hangs. */
const STEP_MILLIS = 500;

const SLOW_MILLIS = 3000;

/** How long a stop waits for the response to the running request. */
const STOP_MILLIS = 5000;

/** The item of the session storage that has the report of an operation whose page was left. console.js looks for it. */
const INTERRUPTED = "interrupted";

/** @typedef {{ label: string, thing: string, done: string, note?: string }} Words */
/** @typedef {{ done: number, others: number, examples: { id: number }[] }} Sum */

/**
 * Asks for the confirmation. The dialog keeps its values if the login has expired, or if `prepare` fails.
 * @param {Question} question
 * @param {(given: Record<string, string>) => Promise<unknown>} [prepare] changes nothing
 */
export function confirmBulk(question, prepare) {
  return confirmChange(question, async (given) => {
    await loadSession();
    await prepare?.(given);
    if (!question.button.isConnected) {
      throw new Error("The dialog was closed before the operation began.");
    }
  });
}

/**
 * Works in steps that can be stopped. The first failure ends it.
 * @param {string} path
 * @param {(number | string)[]} ids in the order in which they are changed
 * @param {object} request
 * @param {Words} words
 * @param {Map<number | string, string>} [versions] by id, as the operator saw them
 */
export async function runInSteps(path, ids, request, words, versions) {
  /** @type {Sum} */
  const sum = { done: 0, others: 0, examples: [] };
  const progress = showProgress(ids.length, words);
  const { signal } = progress;
  const unguard = guardPage(() => [
    `“${words.label}” was interrupted, because the page was left or reloaded. `,
    describeAtLeast(sum, ids.length, words),
  ]);
  // The browser repeats a request whose connection breaks. By this key, the repetition joins the same operation.
  const operationKey = crypto.getRandomValues(new Uint32Array(4)).join("-");
  let left = ids;
  let operation;
  let failure;
  try {
    let millis = STEP_MILLIS;
    while (left.length > 0 && !progress.isStopped()) {
      progress.update(sum);
      const step = left.slice(0, STEP);
      const rows = { ids: step.join(), versions: versions && step.map((id) => versions.get(id)).join() };
      const body = { ...request, ...rows, operation, operationKey, within: millis + "ms" };
      /** @type {BulkResult} */
      const answer = await postChange(path, body, signal);
      sum.done += answer.done;
      sum.others += answer.others;
      sum.examples.push(...(answer.examples ?? []));
      operation = answer.operation;
      left = [...answer.remaining, ...left.slice(STEP)];
      // A slow database may need the whole time to read the step's rows.
      millis = answer.remaining.length < step.length ? STEP_MILLIS : 2 * millis;
    }
  } catch (error) {
    failure = error;
  }
  const isExact = sum.others === 0 || !operation || (!failure && (await recount(sum, operation, signal)));
  unguard(Boolean(failure));
  progress.remove();
  if (failure instanceof UnknownOutcome) {
    report(describeUnknown(failure, sum, ids.length, words), words.note, describeOthers(sum));
    return;
  }
  report(
    isExact ? `${were(sum.done, words)}.` : sum.done > 0 && `At least ${were(sum.done, words)}.`,
    words.note,
    describeOthers(sum),
    left.length > 0 && [
      failure ? ` ${errorText(failure)}` : " Stopped.",
      ` ${count(left.length, words.thing)} ${left.length === 1 ? "is" : "are"} as before.`,
    ],
  );
}

/**
 * Takes the number of changes from the audit trail. If the browser has repeated a request, the response counts what
 * the first copy has changed among the others.
 * @param {Sum} sum
 * @param {number} operation
 * @param {AbortSignal} signal
 * @returns {Promise<boolean>} false if the audit trail could not be read
 */
async function recount(sum, operation, signal) {
  /** @type {{ operations: AuditOperation[] } | null} */
  const audit = await get("/audit/operations" + query({ before: operation + 1, limit: 1 }), signal).catch(() => null);
  const own = Math.min((audit?.operations.at(0)?.entries ?? 0) - sum.done, sum.others);
  if (own > 0) {
    Object.assign(sum, { done: sum.done + own, others: sum.others - own, examples: [] });
  }
  return audit !== null;
}

/**
 * Has the browser ask before the page is left, and leaves a report for the next page.
 * @param {() => Phrase} describe
 * @returns {(failed: boolean) => void} to be called when the operation has ended
 */
function guardPage(describe) {
  /** @param {Event} event */
  const leave = (event) => {
    event.preventDefault();
    sessionStorage.setItem(INTERRUPTED, JSON.stringify(describe()));
  };
  addEventListener("beforeunload", leave);
  return (failed) => {
    removeEventListener("beforeunload", leave);
    // Leaving the page makes the running request fail. Without a failure, the operator has stayed.
    if (!failed) {
      sessionStorage.removeItem(INTERRUPTED);
    }
  };
}

/** Reports the operation that was running when this tab's previous page was left. */
export function reportInterruption() {
  const text = JSON.parse(sessionStorage.getItem(INTERRUPTED) ?? "");
  sessionStorage.removeItem(INTERRUPTED);
  report(text);
}

/**
 * Shows the progress apart from the reports, so that another action does not take its button away.
 * @param {number} total
 * @param {Words} words
 */
function showProgress(total, { label, done }) {
  let stopped = false;
  let timer = 0;
  const waiting = new AbortController();
  const bar = el("progress", { max: total, value: 0, "aria-label": label });
  const text = el("span", { "aria-live": "off" });
  const slow = el("span", { class: "trouble" });
  const click = () => {
    stopped = true;
    stop.textContent = "Stopping…";
    stop.ariaDisabled = "true";
    setTimeout(() => waiting.abort(), STOP_MILLIS);
  };
  const stop = el("button", { click }, "Stop");
  const note = el("div", { tabindex: -1 }, el("p", {}, bar, " ", text, " ", slow), stop);
  byId("news").replaceChildren();
  byId("running").append(note);
  note.focus();
  scrollTo(0, 0);
  return {
    isStopped: () => stopped,
    signal: waiting.signal,
    /** @param {Sum} sum */
    update(sum) {
      bar.value = sum.done + sum.others;
      text.textContent = `${count(sum.done)} of ${count(total)} ${done}`;
      const silence = ["No answer since ", { time: new Date().toISOString() }, ", so there may be more."];
      slow.replaceChildren();
      clearTimeout(timer);
      timer = setTimeout(() => slow.append(...nodes(silence)), SLOW_MILLIS);
    },
    remove: () => note.remove(),
  };
}

/**
 * @param {number} number
 * @param {Words} words
 */
function were(number, { thing, done }) {
  return `${count(number, thing)} ${number === 1 ? "was" : "were"} ${done}`;
}

/**
 * @param {UnknownOutcome} failure
 * @param {Sum} sum of the steps before it
 * @param {number} total
 * @param {Words} words
 */
function describeUnknown({ message, cause }, sum, total, words) {
  const detail = cause instanceof FailedRequest && cause.answer?.cause;
  return [
    detail ? `${message.replace(/\.$/, "")}: ${detail.replace(/\.$/, "")}.` : message,
    " The operation has ended. ",
    describeAtLeast(sum, total, words),
  ];
}

/**
 * @param {Sum} sum of the steps that were answered
 * @param {number} total
 * @param {Words} words
 */
function describeAtLeast(sum, total, words) {
  return [
    sum.done > 0
      ? `At least ${were(sum.done, words)}, but it is not known how many of all ${count(total)}.`
      : `It is not known how many of ${were(total, words)}.`,
    [" The ", link("#/audit", "audit trail"), " has the number."],
  ];
}

/** @param {Sum} sum */
function describeOthers({ others, examples }) {
  const rows = examples.slice(0, 5).map(({ id }, index) => [index > 0 && ", ", rowLink(id, `row ${id}`)]);
  return (
    others > 0 && [
      ` ${count(others)} had already changed, or could not be changed`,
      rows.length > 0 && [others > rows.length ? ", such as " : ": ", rows],
      [". The ", link("#/audit", "audit trail"), " shows who changed what."],
    ]
  );
}

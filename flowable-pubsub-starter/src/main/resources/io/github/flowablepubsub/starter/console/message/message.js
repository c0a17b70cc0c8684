/** The page of one message: cause, next step and buttons; then content, diagram and timeline. */
import { changeMessage } from "../actions/change-message.js";
import { deliverTo } from "../actions/deliver.js";
import { editMessage } from "../actions/edit.js";
import { keyText } from "../api/key-texts.js";
import { loadTimelines } from "../api/queries.js";
import { get, session } from "../api/requests.js";
import { markCurrent } from "../components/age.js";
import { el, nodes } from "../components/dom.js";
import { advise, badge, code, stackFrames } from "../components/elements.js";
import { fill, repeat, section } from "../components/loading.js";
import { isShort } from "../components/message-body.js";
import { ago } from "../components/times.js";
import { advisedAction, otherLink } from "../diagnosis/advice.js";
import { deadlinesOfMessage } from "../diagnosis/deadlines.js";
import { missedMessage } from "../diagnosis/message-verdicts.js";
import { comparedWith, hasRival, isUnfinished, isUnreceived, unfinishedMessages } from "../diagnosis/messages.js";
import { orderOf } from "../diagnosis/order.js";
import { describeEarlierCopy, describeReceivers } from "../diagnosis/receivers.js";
import { showOrder } from "../order/sections.js";
import { orderLink, query, rowLink } from "../text/links.js";
import { idSuffix } from "../text/names.js";
import { sentence, time } from "../text/phrases.js";
import { showChoices, showCopies } from "./copies.js";
import { showBody, showFacts } from "./details.js";
import { loadSimilar } from "./similar-keys.js";

const POLL_MILLIS = 2000;

/**
 * @param {HTMLElement} view
 * @param {Filter} parameters
 */
export default function messageView(view, { row }) {
  return draw(view, load(row));
}

/** @param {string} [row] */
function load(row) {
  /** @type {Promise<Timeline>} */
  const timeline = get("/messages/timeline" + query({ q: row }));
  return { details: loadMessage(row), timeline };
}

/**
 * @param {HTMLElement} view
 * @param {ReturnType<typeof load>} loading
 */
function draw(view, loading) {
  const { details, timeline } = loading;
  const order = section("order");
  return Promise.all([
    fill(view, details, (message) => {
      followDelivery(view, message);
      if (message.state === "WAITING") {
        // The next drawing replaces this section, which ends the repetition.
        repeat(order, () => redrawIfChanged(view, String(message.id), loading), POLL_MILLIS);
      }
      return showMessage(message, timeline, order);
    }),
    fill(order, timeline, showOrder),
  ]);
}

/**
 * Drawing an unchanged page again would reset the zoom of its diagrams. After a failure, the page shows its age.
 * @param {HTMLElement} view
 * @param {string} row
 * @param {ReturnType<typeof load>} shown
 */
async function redrawIfChanged(view, row, shown) {
  const loading = load(row);
  const [before, now] = await Promise.all(
    [shown, loading].map(({ details, timeline }) => Promise.all([details, timeline]).then(JSON.stringify, () => "")),
  );
  if (now && now !== before) {
    await draw(view, loading);
  } else if (now) {
    markCurrent(view);
  }
}

/**
 * @param {string} [row]
 * @returns {Promise<MessageDetails>}
 */
async function loadMessage(row) {
  const message = await get("/" + row);
  return { ...message, timelines: await loadTimelines(message.deliveredCopies) };
}

/**
 * Shows the outcome once an open message, such as one that was just retried, has had its delivery attempt.
 * @param {HTMLElement} view
 * @param {MessageDetails} shown
 */
function followDelivery(view, shown) {
  if (shown.state !== "OPEN" || !view.isConnected) {
    return;
  }
  setTimeout(async () => {
    const { state, attempts, diagnosis } = await get("/" + shown.id).catch(() => shown);
    if (state === shown.state && attempts === shown.attempts && diagnosis.cause === shown.diagnosis.cause) {
      followDelivery(view, shown);
    } else {
      messageView(view, { row: String(shown.id) });
    }
  }, POLL_MILLIS);
}

/**
 * @param {MessageDetails} message
 * @param {Promise<Timeline>} timeline
 * @param {HTMLElement} order
 */
function showMessage(message, timeline, order) {
  const other = otherLink(message);
  const { choices } = message.diagnosis;
  const copies = comparedWith(message);
  const receivers = message.deliveredCopies.map((row) => describeReceivers(`Row ${row}`, row, message.timelines ?? []));
  const compared = copies.length > 0 || choices.length > 0;
  const unfinished = isUnfinished(message);
  // Otherwise the error repeats what the page shows, or distracts from the other message.
  const errorIsCause =
    !other &&
    copies.length === 0 &&
    (unfinished || message.reason === "FILTERED") &&
    !["AMBIGUOUS", "NO_MATCH", "HELD_BACK", "SUBSCRIPTION_GONE"].includes(message.reason ?? "");
  return [
    el("h2", {}, keyText(message.correlationKey ?? "Message without a key")),
    el(
      "p",
      {},
      badge(message.state, message.reason),
      message.reason && [" ", code(message.reason)],
      el(
        "span",
        { class: "quiet" },
        ` on ${message.channel}, `,
        el("span", { class: "whole" }, `${message.entered ? "entered" : "received"} ${ago(message.receivedAt)}`),
      ),
    ),
    el(
      "div",
      { class: `diagnosis ${message.state}` },
      showCause(message, timeline),
      copies.length === 0 && receivers.map((fact) => fact && el("p", {}, fact)),
      compared ? [showCopies(message), showChoices(choices)] : other && el("p", {}, other),
      unfinished && session.mayWrite && showButtons(message),
      message.retryableFiltered &&
        session.mayWrite &&
        el("p", { class: "actions" }, el("button", { click: () => changeMessage("retry", message) }, "Retry")),
      message.lastError && showError(message.lastError, errorIsCause),
    ),
    showCandidates(message),
    loadSimilar(message),
    showBody(message, copies.length > 0 && isShort(message)),
    order,
    el("h3", {}, "Details"),
    showFacts(message),
  ];
}

/**
 * Cause and next step. Only the order's timeline knows whether a message without a receiver had come in time, and
 * which timer ends its wait.
 * @param {MessageDetails} message
 * @param {Promise<Timeline>} timeline
 */
function showCause(message, timeline) {
  const { cause, nextStep, blockedBy, choices } = message.diagnosis;
  /** @type {(verdict: Verdict) => Content} */
  const show = ({ why, next }) => [el("p", { class: "title" }, why), el("p", {}, next)];
  const [first, ...details] = cause.split(/(?<=\.) (?=\p{L})/u);
  const next = [
    sentence((choices.length > 0 ? details : [...details, nextStep]).join(" ")),
    blockedBy !== undefined && [" ", rowLink(blockedBy, "Open it")],
  ];
  const target = el("div", {}, show({ why: sentence(first), next }));
  /** @param {Timeline} found */
  const correct = (found) => {
    const unmatched = isUnreceived(message) && unfinishedMessages(found).some(({ row }) => row === message.id);
    const missed = unmatched && missedMessage({ ...found, messages: [message], order: orderOf(found.instances) });
    if (missed) {
      target.replaceChildren(...nodes(show(missed)));
    }
    const deadlines = deadlinesOfMessage(message.id, found).map((deadline) => el("p", { class: "trouble" }, deadline));
    target.firstElementChild?.after(...deadlines);
  };
  // The order's section reports a timeline that can't be loaded.
  timeline.then(correct, () => undefined);
  return target;
}

/**
 * @param {LastError} error
 * @param {boolean} open
 */
function showError({ summary, details, detailsHidden, frames }, open) {
  return el(
    "details",
    { open },
    el("summary", {}, "Last error"),
    el("p", {}, sentence(summary)),
    details && el("pre", { tabindex: 0 }, details),
    detailsHidden && el("p", { class: "quiet" }, "Its details are hidden, because they may quote the body."),
    frames && stackFrames(frames),
  );
}

/** @param {MessageDetails} message */
function showButtons(message) {
  const buttons = {
    retry:
      message.reason !== "HELD_BACK" &&
      el(
        "button",
        { click: () => changeMessage("retry", message) },
        hasRival(message) ? "Retry as a separate event" : "Retry",
      ),
    edit:
      ["PARKED", "WAITING"].includes(message.state) &&
      session.mayEdit &&
      el(
        "button",
        { click: () => editMessage(message) },
        hasRival(message) ? "Edit as a separate event" : "Edit and retry",
      ),
    park: message.state !== "PARKED" && el("button", { click: () => changeMessage("park", message) }, "Park"),
    discard: el("button", { click: () => changeMessage("discard", message) }, "Discard"),
  };
  const action = !otherLink(message) && (message.diagnosis.retrySuffices ? "retry" : advisedAction(message));
  const advised = action && buttons[action];
  return el(
    "p",
    { class: "actions" },
    advise(advised),
    Object.values(buttons).filter((button) => button !== advised),
  );
}

/** @param {MessageDetails} message */
function showCandidates(message) {
  const { candidates = [], correlationKey } = message;
  const named = candidates.flatMap(({ instance: id, businessKey: name = correlationKey }) => (id ? { id, name } : []));
  const items = candidates.map((candidate) => {
    const { receiver, instance, businessKey, activity, activityName = activity, since } = candidate;
    const earlierCopy = describeEarlierCopy(candidate, message);
    const deliver = {
      class:
        message.reason === "AMBIGUOUS" &&
        candidates.length > 1 &&
        !message.diagnosis.retrySuffices &&
        !otherLink(message) &&
        "main",
      click: () => deliverTo(message, receiver),
      "aria-label": `Deliver to this one: execution ${receiver}`,
    };
    return el(
      "li",
      {},
      session.mayWrite &&
        !hasRival(message) &&
        el("p", { class: "actions" }, el("button", deliver, "Deliver to this one")),
      el(
        "p",
        {},
        instance && [orderLink(instance, businessKey ?? correlationKey), idSuffix(instance, named)],
        activityName && [" at ", el("b", {}, activityName)],
        since && [" since ", time(since)],
      ),
      earlierCopy && el("p", { class: "trouble" }, earlierCopy),
      el("p", { class: "quiet" }, el("small", {}, `Execution ${receiver}`)),
    );
  });
  return items.length > 0 && [el("h3", {}, "Waiting receivers"), el("ul", { class: "cards" }, items)];
}

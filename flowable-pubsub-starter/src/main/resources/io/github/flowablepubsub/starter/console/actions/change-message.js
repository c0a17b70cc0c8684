/** Retry, discard or park one message. */
import { el } from "../components/dom.js";
import { showBriefError } from "../components/message-summary.js";
import { NO_UNDO, RESEND_IS_PARKED } from "../diagnosis/advice.js";
import { keepsKey } from "../diagnosis/messages.js";
import { discardWarnings, retryWarnings } from "../diagnosis/warnings.js";
import { hasManyCauses } from "../text/labels.js";
import { messageTitle } from "../text/names.js";
import { phrase } from "../text/phrases.js";
import { change, mainButton, showWarnings } from "./dialog.js";

const ACTIONS = {
  retry: ["Retry", "It gets a new time to live.", "retried"],
  discard: ["Discard", "No process will receive it.", "discarded"],
  park: ["Park", "It is not delivered and does not expire until you retry it.", "parked"],
};

/**
 * @param {keyof typeof ACTIONS} action
 * @param {MessageDetails} message
 */
export function changeMessage(action, message) {
  const { id, state, attempts, nextAttempt } = message;
  const [name, text, done] = ACTIONS[action];
  const content = [
    hasManyCauses(message) && el("p", {}, showBriefError(message)),
    action === "retry" && showWarnings(retryWarnings(message)),
    text,
    action === "discard" && [
      keepsKey(message) && ` ${RESEND_IS_PARKED}`,
      ` ${NO_UNDO}`,
      showWarnings(discardWarnings(message)),
    ],
  ];
  const question = {
    title: phrase`${name} ${messageTitle(message)}?`,
    content,
    button: mainButton(name),
    needsReason: action === "discard" || action === "park",
  };
  return change(question, `/${id}/${action}`, { state, attempts, nextAttempt }, `The message was ${done}.`);
}

/** Edit and retry. */
import { post } from "../api/requests.js";
import { retryWarnings } from "../diagnosis/warnings.js";
import { messageTitle } from "../text/names.js";
import { phrase } from "../text/phrases.js";
import { change, mainButton, showWarnings } from "./dialog.js";
import { contentFields, previewFor } from "./preview.js";

/** @param {MessageDetails} message */
export function editMessage(message) {
  const { id, payloadIsBase64, nextAttempt } = message;
  const button = mainButton("Save and retry");
  button.classList.toggle("main", message.diagnosis.mayRepeat === undefined && !message.diagnosis.later);
  const preview = previewFor(button, async () => {
    const result = await post(`/messages/${id}/preview`, {
      payload: fields.body.value,
      payloadIsBase64,
      attributes: fields.json.value,
    });
    button.classList.toggle("main", !result.warning);
    return result;
  });
  const fields = contentFields(message, preview.invalidate);
  const question = {
    title: phrase`Edit and retry ${messageTitle(message)}`,
    content: [showWarnings(retryWarnings(message)), fields.content, preview.content],
    button,
    needsReason: true,
  };
  return change(question, `/messages/${id}/edit`, { payloadIsBase64, nextAttempt }, editResult);
}

/** @param {Result} result */
function editResult({ state }) {
  if (state === "DISCARDED") {
    return "The message was edited, and discarded: it is now a duplicate of another message.";
  }
  return state === "PARKED"
    ? "The message was edited, and parked: it may repeat another message."
    : "The message was edited and retried.";
}

/** Edit and retry. Only content that has been previewed can be submitted. */
import { change, mainButton } from "./actions.js";
import { post } from "./api.js";
import { keyText } from "./keys.js";
import { el, fill } from "./page.js";

/** @param {MessageDetails} message */
export function editMessage({ id, payload, payloadIsBase64, attributes, nextAttempt }) {
  const button = mainButton("Save and retry");
  const result = el("div", { role: "status" });
  let version = 0;
  const invalidate = () => {
    version++;
    button.disabled = true;
    result.replaceChildren("Preview the message before you save it.");
  };
  const bodyField = el("textarea", { name: "payload", rows: 8, spellcheck: "false", input: invalidate }, payload);
  const attributesField = el("textarea", { name: "attributes", rows: 2, spellcheck: "false", input: invalidate }, attributes);
  const preview = () => {
    const previewed = version;
    const edited = { payload: bodyField.value, payloadIsBase64, attributes: attributesField.value };
    return fill(result, post(`/messages/${id}/preview`, edited), (/** @type {Preview} */ { problem, warning, correlationKey, events }) => {
      button.disabled = problem !== undefined || previewed !== version;
      return [problem && el("p", { class: "trouble" }, problem), warning && el("p", { class: "notice" }, warning), events.map((event) => showEvent(event, correlationKey))];
    });
  };
  invalidate();
  const content = [
    el("label", {}, payloadIsBase64 ? "Body (Base64)" : "Body", bodyField),
    el("label", {}, "Attributes (JSON)", attributesField),
    el("p", {}, el("button", { type: "button", click: preview }, "Preview")),
    result,
  ];
  const question = { title: "Edit and retry", content, button, needsReason: true };
  return change(question, `/messages/${id}/edit`, { payloadIsBase64, nextAttempt }, editResult);
}

/** @param {string} [state] */
function editResult(state) {
  if (state === "DISCARDED") {
    return "The message was edited, and discarded: it is now a duplicate of another message.";
  }
  return state === "PARKED"
    ? "The message was edited, and parked: another message has its deduplication key and different content."
    : "The message was edited and retried.";
}

/**
 * @param {Preview["events"][number]} event
 * @param {string} [correlationKey]
 */
function showEvent({ key, fields, receivers }, correlationKey) {
  return [
    el("p", {}, "Event ", el("b", {}, key)),
    el("dl", {}, Object.entries(fields).map(([name, value]) => el("div", {}, el("dt", {}, name), el("dd", {}, value)))),
    receivers.length === 0 && el("p", { class: "trouble" }, "No receiver matches now."),
    receivers.map(({ instance, businessKey = correlationKey ?? instance, activity, activityName = activity, definition }) =>
      el("p", {}, instance ? `Matches ${keyText(businessKey ?? "")} at ${activityName ?? definition}` : `Matches the start of ${definition}`),
    ),
    receivers.length > 1 && el("p", { class: "quiet" }, "Unless the channel allows several receivers, the message will be parked as ambiguous."),
  ];
}

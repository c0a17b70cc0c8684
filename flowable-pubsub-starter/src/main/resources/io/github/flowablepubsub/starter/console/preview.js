/** The preview in a dialog that saves a message. Only content that has been previewed can be submitted. */
import { keyText } from "./keys.js";
import { el, fill } from "./page.js";

/**
 * Creates the preview's button and result. Call `invalidate` whenever the content changes.
 * @param {HTMLButtonElement} save enabled while the latest content has a preview without a problem
 * @param {() => Promise<Preview>} request
 */
export function previewFor(save, request) {
  const result = el("div", { role: "status", class: "preview" });
  let version = 0;
  const invalidate = () => {
    version++;
    save.disabled = true;
    result.replaceChildren("Preview the message before you save it.");
  };
  const click = () => {
    const previewed = version;
    return fill(result, request(), ({ problem, warning, correlationKey, events }) => {
      save.disabled = problem !== undefined || previewed !== version;
      return [problem && el("p", { class: "trouble" }, problem), warning && el("p", { class: "notice" }, warning), events.map((event) => showEvent(event, correlationKey))];
    });
  };
  invalidate();
  return { invalidate, content: [el("p", {}, el("button", { type: "button", click }, "Preview")), result] };
}

/**
 * The fields for a message's body and attributes.
 * @param {MessageContent} content
 * @param {() => void} input
 */
export function contentFields({ payload, payloadIsBase64, attributes }, input) {
  const body = el("textarea", { name: "payload", rows: 8, spellcheck: "false", input }, payload);
  const json = el("textarea", { name: "attributes", rows: 2, spellcheck: "false", input }, attributes);
  return { body, json, content: [el("label", {}, payloadIsBase64 ? "Body (Base64)" : "Body", body), el("label", {}, "Attributes (JSON)", json)] };
}

/**
 * @param {Preview["events"][number]} event
 * @param {string} [correlationKey]
 */
function showEvent({ key, fields, receivers }, correlationKey) {
  return [
    el("p", {}, "Event ", el("b", {}, key)),
    el("dl", {}, Object.entries(fields).map(([name, value]) => el("div", {}, el("dt", {}, name), el("dd", {}, value.trim() ? value : el("em", { class: "quiet" }, "blank"))))),
    receivers.length === 0 && el("p", { class: "trouble" }, "No receiver matches now."),
    receivers.map(({ instance, businessKey = correlationKey ?? instance, activity, activityName = activity, definition }) =>
      el("p", {}, instance ? `Matches ${keyText(businessKey ?? "")} at ${activityName ?? definition}` : `Matches the start of ${definition}`),
    ),
    receivers.length > 1 && el("p", { class: "quiet" }, "Unless the channel allows several receivers, the message will be parked as ambiguous."),
  ];
}

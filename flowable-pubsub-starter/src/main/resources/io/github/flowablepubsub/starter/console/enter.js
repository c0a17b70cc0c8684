/** Enter the message that an instance waits for, and that never came. */
import { change, mainButton, report } from "./actions.js";
import { get, post, query, session } from "./api.js";
import { keyText } from "./keys.js";
import { code, el, errorText, orderLink, time, word } from "./page.js";
import { contentFields, previewFor } from "./preview.js";
import { describeToken, loadTokens } from "./tokens.js";

const MAX_ARRIVED = 3;
const MAX_RECEIVERS = 10;

/**
 * The button that opens the dialog, if the user may enter a message and one can match the wait.
 * @param {Wait} wait
 */
export function enterButton(wait) {
  return session.mayEdit && !wait.nullKey && el("button", { click: () => enterMessage(wait), "aria-label": `Enter the message ${nameOf(wait)}` }, "Enter the message");
}

/** @param {Wait} wait */
function nameOf({ event, businessKey, correlationKey = businessKey }) {
  return correlationKey ? `${event} for ${keyText(correlationKey)}` : event;
}

/**
 * @param {Wait} wait
 * @param {Draft["channel"]} [channel]
 * @param {string} [fields] their values, as a JSON object
 * @returns {Promise<Draft>}
 */
function loadDraft({ instance, subscription }, channel, fields) {
  return post(`/waits/${encodeURIComponent(subscription)}/draft`, { instance, channel: channel?.key, channelTenant: channel?.tenantId, fields });
}

/**
 * @param {Wait} wait
 * @param {Draft["channel"]} [channel]
 */
async function enterMessage(wait, channel) {
  try {
    const draft = await loadDraft(wait, channel);
    const notices = await loadNotices(wait, draft.event, wait.correlationKey);
    // A double click has asked for two drafts.
    if (!document.querySelector("dialog[open]")) {
      await confirmEntry(wait, draft, notices);
    }
  } catch (error) {
    report(`Nothing was done: ${errorText(error)}`);
  }
}

/**
 * @param {Wait} wait
 * @param {Draft} draft
 * @param {HTMLElement[]} notices
 */
function confirmEntry(wait, draft, notices) {
  const path = `/channels/${encodeURIComponent(draft.channel.key)}`;
  const channelTenant = draft.channel.tenantId;
  const button = mainButton("Enter the message");
  const noticeBox = el("div", {}, notices);
  const preview = previewFor(button, async () => {
    /** @type {Preview} */
    const result = await post(path + "/preview", { channelTenant, ...(await form.read()) });
    noticeBox.replaceChildren(...(await loadNotices(wait, draft.event, result.correlationKey ?? wait.correlationKey)));
    return judged(withBlankFields(result, draft), wait);
  });
  const form = messageForm(wait, draft, preview.invalidate);
  const content = [noticeBox, showChannel(wait, draft), form.content, preview.content, el("p", { class: "notice plain" }, draft.ifRealMessageComes)];
  const question = { title: `Enter the message ${nameOf(wait)}`, content, button, needsReason: true };
  return change(question, path + "/enter", { id: draft.id, channelTenant }, entryResult);
}

/**
 * Loads what speaks against an entry: a double token, and the messages that are unfinished or came after the wait began.
 * @param {Wait} wait
 * @param {string} event
 * @param {string} [correlationKey]
 */
async function loadNotices(wait, event, correlationKey) {
  /** @type {(state?: string) => Promise<Message[]>} */
  const find = async (state) => (correlationKey === undefined ? [] : (await get(query({ correlationKey, event, state, newest: true, limit: MAX_ARRIVED }))).messages);
  const [tokens, unfinished, finished] = await Promise.all([loadTokens([wait]), find(), find("DONE,DISCARDED")]);
  const doubles = tokens.filter(({ subscription }) => subscription === wait.subscription).map(describeToken);
  /** @param {Message} message */
  const link = ({ id }) => el("a", { href: "#/" + id }, "Open it");
  return [
    ...doubles.map(({ why, risk }) => [el("b", {}, why), " ", risk, " ", orderLink(wait.instance, "Open the order")]),
    ...unfinished.map((message) => [`A message with this event and key is already in the inbox, and is ${word(message.state).toLowerCase()}. Have it delivered, or discard it first. `, link(message)]),
    ...finished
      .filter(({ receivedAt }) => Date.parse(receivedAt) > Date.parse(wait.since))
      .map((message) => ["A message with this event and key came at ", time(message.receivedAt), `, after this wait began, and was ${word(message.state).toLowerCase()}. `, link(message)]),
  ].map((notice) => el("p", { class: "notice" }, notice));
}

/**
 * @param {Wait} wait
 * @param {Draft} draft
 */
function showChannel(wait, { channel, channels }) {
  if (channels.length === 1) {
    return el("p", {}, `It is stored in the channel ${channel.key}, and is not published.`);
  }
  // Another channel has another form.
  const change = () => {
    select.closest("dialog")?.close();
    enterMessage(wait, channels[select.selectedIndex]);
  };
  const options = channels.map(({ key, tenantId }) => el("option", { selected: key === channel.key && tenantId === channel.tenantId }, key, tenantId && ` of ${tenantId}`));
  /** @type {HTMLSelectElement} */
  const select = el("select", { change }, options);
  return el("label", {}, "Store it in this channel, without publishing it", select);
}

/**
 * The event's fields, and the body that is made from them. Once the operator types in the body, the fields are off.
 * @param {Wait} wait
 * @param {Draft} draft
 * @param {() => void} changed
 */
function messageForm(wait, draft, changed) {
  const inputs = draft.fields.map(({ value, required }) => el("input", { value, required, autocomplete: "off", spellcheck: "false", input: changed }));
  const labels = draft.fields.map(({ name, type, key, required }, index) => el("label", {}, el("span", {}, name, " ", code([type, key && "key", required && "required"].filter(Boolean).join(", "))), inputs[index]));
  const fieldset = el("fieldset", { disabled: draft.problem !== undefined, "aria-label": "Fields" }, labels);
  const typed = () => {
    fieldset.disabled = true;
    changed();
  };
  const { body, json, content } = contentFields({ payload: draft.body, attributes: JSON.stringify(draft.attributes) }, typed);
  const base64 = el("input", { type: "checkbox", name: "payloadIsBase64", value: "true", change: typed });
  const values = () => JSON.stringify(Object.fromEntries(draft.fields.map(({ name }, index) => [name, inputs[index].value])));
  const read = async () => {
    const asked = values();
    const made = !fieldset.disabled && (await loadDraft(wait, draft.channel, asked));
    // A late response must not replace a body that was typed or previewed meanwhile.
    if (made && !fieldset.disabled && asked === values()) {
      [body.value, json.value] = [made.body, JSON.stringify(made.attributes)];
    }
    return { payload: body.value, payloadIsBase64: base64.checked, attributes: json.value };
  };
  if (draft.problem) {
    const why = el("p", {}, `${draft.problem}, so no body can be made from fields. Type the message as its publisher would send it.`);
    return { read, content: [why, content, el("label", { class: "check" }, base64, "The body is in Base64")] };
  }
  // The next preview reports a field that can't be written.
  const toggle = () => read().catch(() => null);
  return { read, content: [fieldset, el("details", { toggle }, el("summary", {}, "Body and attributes"), content)] };
}

/**
 * Adds to a preview the fields that have no value.
 * @param {Preview} preview
 * @param {Draft} draft
 * @returns {Preview}
 */
function withBlankFields(preview, draft) {
  const blank = Object.fromEntries(draft.fields.map(({ name }) => [name, ""]));
  return { ...preview, events: preview.events.map((event) => (event.key === draft.event ? { ...event, fields: { ...blank, ...event.fields } } : event)) };
}

/**
 * Adds to a preview whether the message reaches the wait.
 * @param {Preview} preview
 * @param {Wait} wait
 * @returns {Preview}
 */
function judged(preview, wait) {
  const receivers = preview.events.flatMap((event) => event.receivers);
  if (preview.problem || receivers.some(({ id }) => id === wait.subscription)) {
    return preview;
  }
  // A longer list of receivers is cut off.
  return receivers.length < MAX_RECEIVERS
    ? { ...preview, problem: "The message does not match the wait for which you opened this form. Check the key. The real message may also have come meanwhile." }
    : { ...preview, warning: "The instance for which you opened this form is not among the receivers below." };
}

/** @param {Result} result */
function entryResult({ id, state }) {
  const conflict = state === "PARKED" && ", and parked: another message has its deduplication key and different content";
  return ["The message was entered", conflict, ". ", el("a", { href: "#/" + id }, "Open it")];
}

/** Enter the message that an instance waits for, and that never came. */
import { keyText } from "../api/key-texts.js";
import { loadTimelines } from "../api/queries.js";
import { get, post } from "../api/requests.js";
import { el } from "../components/dom.js";
import { code } from "../components/elements.js";
import { errorText } from "../components/loading.js";
import { deliveredRows, entryWarnings } from "../diagnosis/entering.js";
import { checkReach } from "../diagnosis/warnings.js";
import { query, rowLink } from "../text/links.js";
import { change, confirmChange, mainButton, report, showDialogFailure, showWarnings } from "./dialog.js";
import { contentFields, previewFor } from "./preview.js";

/** @param {Wait} wait */
export function entryTitle({ event, businessKey, correlationKey = businessKey }) {
  return `Enter the message ${event}${correlationKey ? ` for ${keyText(correlationKey)}` : ""}`;
}

/** @param {Wait} wait */
export async function enterMessage(wait) {
  try {
    const { draft, notice } = await loadForm(wait);
    // A double click has asked for two drafts.
    if (!document.querySelector("dialog[open]")) {
      const typed = { fields: new Map(), bodies: {} };
      await (draft.channelGuessed ? askForChannel : confirmEntry)(wait, draft, notice, typed);
    }
  } catch (error) {
    report(`Nothing was done. ${errorText(error)}`);
  }
}

/**
 * @param {Wait} wait
 * @param {Draft["channel"]} [channel]
 */
async function loadForm(wait, channel) {
  const draft = await loadDraft(wait, channel);
  return { draft, notice: await loadNotice(wait, draft.event, wait.correlationKey) };
}

/**
 * @param {Wait} wait
 * @param {Draft["channel"]} [channel]
 * @param {string} [fields] their values, as a JSON object
 * @returns {Promise<Draft>}
 */
function loadDraft({ instance, subscription }, channel, fields) {
  return post(`/waits/${encodeURIComponent(subscription)}/draft`, {
    instance,
    channel: channel?.key,
    channelTenant: channel?.tenantId,
    fields,
  });
}

/**
 * Shows no form until a channel is chosen, because a wrong one may accept a message that lacks a required field.
 * @param {Wait} wait
 * @param {Draft} draft
 * @param {HTMLElement[]} notice
 * @param {TypedEntry} typed
 */
function askForChannel(wait, draft, notice, typed) {
  const why =
    "Several channels may bring this message. Choose the one that its publisher uses, " +
    "because each has its own required fields.";
  const button = mainButton("Enter the message");
  button.disabled = true;
  const question = el("p", { tabindex: -1, autofocus: true }, why);
  const content = [notice, question, showChannel(wait, draft, typed)];
  return confirmChange({ title: entryTitle(wait), content, button, needsReason: true, typed });
}

/**
 * @param {Wait} wait
 * @param {Draft} draft
 * @param {HTMLElement[]} notice
 * @param {TypedEntry} typed
 */
function confirmEntry(wait, draft, notice, typed) {
  const path = `/channels/${encodeURIComponent(draft.channel.key)}`;
  const channelTenant = draft.channel.tenantId;
  const button = mainButton("Enter the message");
  const noticeBox = el("div", {}, notice);
  const loadPreview = async () => {
    /** @type {Preview} */
    const result = await post(path + "/preview", { id: draft.id, channelTenant, ...(await form.read()) });
    noticeBox.replaceChildren(...(await loadNotice(wait, draft.event, result.correlationKey ?? wait.correlationKey)));
    return checkReach(withBlankFields(result, draft), wait);
  };
  const preview = previewFor(button, loadPreview, wait);
  const form = messageForm(wait, draft, typed, preview.invalidate);
  const [ifRealComes, ...more] = draft.ifRealMessageComes.split(/(?<=\.) /);
  const late = el("details", {}, el("summary", {}, ifRealComes), el("p", {}, more.join(" ")));
  const reach = el("p", {}, "Other processes that wait for this event and key get it too, unless it is a broadcast.");
  const content = [
    noticeBox,
    reach,
    draft.channels.length > 1 && showChannel(wait, draft, typed),
    form.content,
    preview.content,
    late,
  ];
  const question = { title: entryTitle(wait), content, button, needsReason: true, typed };
  return change(question, path + "/enter", { id: draft.id, channelTenant }, entryResult);
}

/**
 * Warns of the inbox's messages with the wait's event and key. They are listed again, because one may have come since
 * the page was loaded, and only the preview may reveal the key.
 * @param {Wait} wait
 * @param {string} event
 * @param {string} [correlationKey]
 */
async function loadNotice(wait, event, correlationKey) {
  const states = correlationKey ? [undefined, "DONE", "DISCARDED"] : [];
  /** @type {MessagePage[]} */
  const pages = await Promise.all(states.map((state) => get(query({ correlationKey, event, state, newest: true }))));
  const listed = pages
    .flatMap(({ messages }) => messages)
    .filter(({ tenant }) => !tenant || tenant === wait.tenant)
    .map(({ id, state, receivedAt }) => ({ row: id, state, receivedAt }));
  const messages = [...listed, ...wait.inboxMessages.filter(({ row }) => !listed.some((each) => each.row === row))];
  return showWarnings(entryWarnings(messages, await loadTimelines(deliveredRows(messages))));
}

/**
 * @param {Wait} wait
 * @param {Draft} draft
 * @param {TypedEntry} typed
 */
function showChannel(wait, { channel, channels, channelGuessed }, typed) {
  const failure = el("div", {});
  // Another channel has another form. Until that is loaded, the list shows the channel that this form would use.
  const change = async () => {
    const chosen = channels[Number(select.value)];
    select.selectedIndex = shown;
    try {
      const { draft, notice } = await loadForm(wait, chosen);
      const dialog = select.closest("dialog");
      if (dialog?.open) {
        dialog.close();
        confirmEntry(wait, draft, notice, typed);
      }
    } catch (error) {
      failure.replaceChildren(showDialogFailure(error));
    }
  };
  const options = channels.map(({ key, tenantId }, index) =>
    el(
      "option",
      { value: String(index), selected: !channelGuessed && key === channel.key && tenantId === channel.tenantId },
      key,
      tenantId && ` of ${tenantId}`,
    ),
  );
  const prompt = channelGuessed && el("option", { selected: true, disabled: true }, "Choose a channel");
  /** @type {HTMLSelectElement} */
  const select = el("select", { change }, prompt, options);
  const shown = select.selectedIndex;
  return [el("label", {}, "Store it in this channel, without publishing it", select), failure];
}

/**
 * The event's fields, and the body that is made from them. Once the operator types in the body, the fields are off.
 * @param {Wait} wait
 * @param {Draft} draft
 * @param {TypedEntry} typed
 * @param {() => void} changed
 */
function messageForm(wait, draft, typed, changed) {
  /** @type {HTMLInputElement[]} */
  const inputs = draft.fields.map(({ name, value, required }, index) => {
    const input = () => {
      typed.fields.set(name, inputs[index].value);
      changed();
    };
    const attributes = { required, autocomplete: "off", spellcheck: "false", input };
    return el("input", { ...attributes, value: typed.fields.get(name) ?? value });
  });
  const labels = draft.fields.map(({ name, type, key, required }, index) =>
    el(
      "label",
      {},
      el("span", {}, name, " ", code([type, key && "key", required && "required"].filter(Boolean).join(", "))),
      inputs[index],
    ),
  );
  const format = draft.problem ? "other" : "json";
  const kept = typed.bodies[format];
  const fieldset = el("fieldset", { disabled: Boolean(draft.problem ?? kept), "aria-label": "Fields" }, labels);
  /** @returns {MessageContent} */
  const current = () => ({ payload: body.value, payloadIsBase64: base64.checked, attributes: json.value });
  const bodyChanged = () => {
    fieldset.disabled = true;
    typed.bodies[format] = current();
    changed();
  };
  const { body, json, content } = contentFields(
    { payload: kept?.payload ?? draft.body, attributes: kept?.attributes ?? JSON.stringify(draft.attributes) },
    bodyChanged,
  );
  // The dialog would focus the list of channels, where typing chooses another channel.
  const first = fieldset.disabled ? body : (inputs.find(({ value }) => !value) ?? inputs[0]);
  first?.toggleAttribute("autofocus", true);
  const base64 = el("input", {
    type: "checkbox",
    name: "payloadIsBase64",
    value: "true",
    checked: kept?.payloadIsBase64,
    change: bodyChanged,
  });
  const values = () =>
    JSON.stringify(Object.fromEntries(draft.fields.map(({ name }, index) => [name, inputs[index].value])));
  const read = async () => {
    const asked = values();
    const made = !fieldset.disabled && (await loadDraft(wait, draft.channel, asked));
    // A late response must not replace a body that was typed or previewed meanwhile.
    if (made && !fieldset.disabled && asked === values()) {
      [body.value, json.value] = [made.body, JSON.stringify(made.attributes)];
    }
    return current();
  };
  if (draft.problem) {
    const why = el(
      "p",
      {},
      `${draft.problem}, so no body can be made from fields. Type the message as its publisher would send it.`,
    );
    return { read, content: [why, content, el("label", { class: "check" }, base64, "The body is in Base64")] };
  }
  // The next preview reports a field that can't be written.
  const toggle = () => read().catch(() => null);
  const details = el("details", { toggle, open: Boolean(kept) }, el("summary", {}, "Body and attributes"), content);
  return { read, content: [fieldset, details] };
}

/**
 * Adds to a preview the fields that have no value.
 * @param {Preview} preview
 * @param {Draft} draft
 * @returns {Preview}
 */
function withBlankFields(preview, draft) {
  const blank = Object.fromEntries(draft.fields.map(({ name }) => [name, ""]));
  return {
    ...preview,
    events: preview.events.map((event) =>
      event.key === draft.event ? { ...event, fields: { ...blank, ...event.fields } } : event,
    ),
  };
}

/** @param {Result} result */
function entryResult({ id, state }) {
  const conflict =
    state === "PARKED" && ", and parked: another message has its deduplication key and different content";
  return ["The message was entered", conflict, ". ", id !== undefined && rowLink(id, "Open it")];
}

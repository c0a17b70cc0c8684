/** A message that may be a copy of others: the comparison, the operator's choices, and the warning of its dialogs. */
import { get, query } from "./api.js";
import { keyText } from "./keys.js";
import { badge, el, fill, orderLink, time } from "./page.js";

const MAX_BODY = 5000;
/** The inbox records no more receivers of a message. */
const MAX_REACHED = 20;
const DELIVERABLE = ["OPEN", "WAITING", "PARKED"];

/**
 * This message and the others, side by side.
 * @param {MessageDetails} message
 */
export function showCopies(message) {
  const { copies } = message.diagnosis;
  const others = copies.map((copy) => {
    const title = el("a", { href: "#/" + copy.row }, `${copies.length === 1 ? "The other" : "Another"} message (row ${copy.row})`);
    const card = el("div", { "aria-busy": "true" }, el("p", {}, title));
    fill(card, Promise.all([get("/" + copy.row), loadReached(copy)]), ([other, reached]) => showCopy(title, other, reached));
    return card;
  });
  return others.length > 0 && el("div", { class: "copies" }, el("div", {}, showCopy(`This message (row ${message.id})`, message, [])), others);
}

/**
 * Links to the instances that a copy has reached. One that has ended has a name only if Flowable keeps its history.
 * @param {Copy} copy
 */
async function loadReached({ row, instances }) {
  /** @type {Pick<Timeline, "instances">} */
  const timeline = instances.length > 0 ? await get("/messages/timeline" + query({ q: row })) : { instances: [] };
  return instances.map((id) => {
    const known = timeline.instances.find((instance) => instance.id === id);
    return orderLink(id, known ? `${known.name} ${keyText(known.businessKey ?? known.correlationKey ?? id)}` : id);
  });
}

/**
 * @param {Content} title
 * @param {MessageDetails} message
 * @param {HTMLElement[]} reached
 */
function showCopy(title, { state, reason, event, correlationKey, entered, publishedAt, payload, payloadIsBase64, cleared }, reached) {
  return [
    el("p", {}, el("b", {}, title)),
    el("p", {}, event, correlationKey === undefined ? " without a key" : [" for ", el("b", {}, keyText(correlationKey))], entered ? ", entered at " : ", published at ", time(publishedAt)),
    el("p", {}, badge(state, DELIVERABLE.includes(state) ? reason : undefined), reached.length > 0 && [". Reached ", reached.map((link, index) => [index > 0 && ", ", link]), reached.length >= MAX_REACHED && ", and perhaps more"]),
    payload !== undefined && (cleared ? el("p", { class: "quiet" }, "Its body was cleared.") : el("pre", { tabindex: 0 }, payloadIsBase64 && "Base64: ", payload.slice(0, MAX_BODY) || "empty", payload.length > MAX_BODY && "…")),
  ];
}

/** @param {string[]} choices each reads "case: action" */
export function showChoices(choices) {
  const items = choices.map((choice) => {
    const action = choice.indexOf(":") + 1;
    return el("li", {}, el("b", {}, choice.slice(0, action)), choice.slice(action));
  });
  return items.length > 0 && el("ul", { class: "choices", "aria-label": "What to do" }, items);
}

/**
 * For a dialog that delivers a message: the copies that would be delivered as well.
 * @param {MessageDetails} message
 */
export function warnOfCopies({ diagnosis }) {
  return diagnosis.copies
    .filter(({ state }) => DELIVERABLE.includes(state))
    .map(({ row, correlationKey }) =>
      el(
        "p",
        { class: "notice" },
        el("a", { href: "#/" + row }, "The other message"),
        correlationKey !== undefined && `, for ${keyText(correlationKey)},`,
        " can still be delivered. If both report the same event, first discard the one that this page advises, or the event may be booked twice.",
      ),
    );
}

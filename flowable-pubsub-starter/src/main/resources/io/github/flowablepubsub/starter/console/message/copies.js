/** Compares a message with those that it may be a copy of. */
import { keepButton } from "../actions/keep.js";
import { keyText } from "../api/key-texts.js";
import { get, session } from "../api/requests.js";
import { el } from "../components/dom.js";
import { badge } from "../components/elements.js";
import { fill } from "../components/loading.js";
import { showShortBody } from "../components/message-body.js";
import { comparedWith, hasRival, isUnfinished } from "../diagnosis/messages.js";
import { describeReached } from "../diagnosis/receivers.js";
import { query, rowLink } from "../text/links.js";
import { time } from "../text/phrases.js";

/**
 * This message and the others, side by side.
 * @param {MessageDetails} message
 */
export function showCopies(message) {
  const copies = comparedWith(message);
  const loaded = copies.map((copy) => get("/" + copy.row));
  /** @param {MessageDetails} kept */
  const button = (kept) =>
    session.mayWrite && hasRival(message) && isUnfinished(kept) && keepButton(kept, [message, ...loaded]);
  const others = copies.map((copy, index) => {
    const title = rowLink(copy.row, `${copies.length === 1 ? "The other" : "Another"} message (row ${copy.row})`);
    const card = el("div", { "aria-busy": "true" }, el("p", {}, title));
    fill(card, Promise.all([loaded[index], loadReached(copy)]), ([other, { links, unfinished }]) => [
      showCopy(title, other, links, unfinished),
      button(other),
    ]);
    return card;
  });
  return (
    others.length > 0 &&
    el(
      "div",
      { class: "copies" },
      el("div", {}, showCopy(`This message (row ${message.id})`, message, []), button(message)),
      others,
    )
  );
}

/**
 * @param {Copy} copy
 * @returns {Promise<Reached>}
 */
async function loadReached({ row, instances }) {
  return instances.length === 0
    ? { links: [], unfinished: [] }
    : describeReached(instances, await get("/messages/timeline" + query({ q: row })));
}

/**
 * @param {Content} title
 * @param {MessageDetails} message
 * @param {Phrase[]} reached
 * @param {Content[]} [unfinished]
 */
function showCopy(title, message, reached, unfinished = []) {
  const { state, reason, event, correlationKey, entered, publishedAt } = message;
  return [
    el("p", {}, el("b", {}, title)),
    el(
      "p",
      {},
      event,
      correlationKey === undefined ? " without a key" : [" for ", el("b", {}, keyText(correlationKey))],
      entered ? ", entered at " : ", published at ",
      time(publishedAt),
    ),
    el(
      "p",
      {},
      badge(state, isUnfinished(message) ? reason : undefined),
      reached.length > 0 && [". Reached ", reached],
    ),
    unfinished.map((fact) => el("p", { class: "trouble" }, fact)),
    showShortBody(message),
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

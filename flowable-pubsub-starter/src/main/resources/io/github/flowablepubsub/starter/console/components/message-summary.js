/** A message, or the cause of a group of messages, in a row of a table. */
import { keyText } from "../api/key-texts.js";
import { sentence } from "../text/phrases.js";
import { el } from "./dom.js";
import { exceptionName } from "./elements.js";

/** @param {Message} message */
export function messageLink({ id, correlationKey = "no key" }) {
  return el("a", { href: "#/" + id, "aria-label": `Message ${keyText(correlationKey)}` }, keyText(correlationKey));
}

/**
 * A message's error in short. Its page has all of it.
 * @param {Message} message
 */
export function showBriefError({ cause, exception }) {
  return (
    (cause || exception) &&
    el("span", { class: "brief" }, exception && [exceptionName(exception), " "], sentence(cause ?? ""))
  );
}

/**
 * The error text of a group's first message. If that is hidden, the message's key tells the group from others.
 * @param {MessageFailure} group
 */
export function groupText({ examples: [{ id, cause, correlationKey }] }) {
  return cause ?? `(as in message ${keyText(correlationKey ?? "row " + id)})`;
}

/** @param {MessageFailure} group */
export function showGroupCause(group) {
  return [group.exception && [exceptionName(group.exception), " "], sentence(groupText(group))];
}

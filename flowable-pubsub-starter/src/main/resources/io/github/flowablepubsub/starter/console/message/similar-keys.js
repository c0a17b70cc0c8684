/** Suggestions for a message whose key may be mistyped. */
import { editMessage } from "../actions/edit.js";
import { keyText } from "../api/key-texts.js";
import { get, session } from "../api/requests.js";
import { el } from "../components/dom.js";
import { fill, section } from "../components/loading.js";
import { FIX_NULL_KEY } from "../diagnosis/advice.js";
import { orderLink, query } from "../text/links.js";
import { idSuffix, placeOf } from "../text/names.js";
import { time } from "../text/phrases.js";

/**
 * A section that fills itself with the instances of the message's key, or else those that wait for another spelling of
 * it.
 * @param {MessageDetails} message
 */
export function loadSimilar(message) {
  const { id, state, reason = "", correlationKey, candidates = [] } = message;
  const unmatched =
    ["WAITING", "PARKED"].includes(state) &&
    ["NO_MATCH", "LEFTOVER", "PARKED_BY_OPERATOR"].includes(reason) &&
    candidates.length === 0;
  if (!unmatched || correlationKey === undefined) {
    return null;
  }
  const target = section("similar");
  fill(
    target,
    get("/messages/similar" + query({ q: id })),
    (/** @type {Similar} */ { instances, own, key = correlationKey }) => [
      own.length > 0 && [
        el("h3", {}, `${keyText(key)} has ${own.length === 1 ? "an instance" : "instances"} of its own`),
        el(
          "ul",
          { class: "cards" },
          own.map((instance) =>
            el(
              "li",
              {},
              orderLink(instance.id, instance.name + idSuffix(instance.id, own)),
              " ",
              placeOf(instance),
              ".",
            ),
          ),
        ),
      ],
      key.trim() &&
        key.trim() !== key &&
        el(
          "p",
          { class: "pages" },
          "The key has whitespace around it.",
          orderLink(key.trim(), `Search for ${key.trim()}`),
        ),
      instances.length > 0 && [
        el("h3", {}, instances[0].nullKey ? "Waiting with a null key" : "Waiting with a similar key"),
        el(
          "ul",
          { class: "cards" },
          instances.map((wait) => (wait.nullKey ? showNullKey(key, wait) : showSuggestion(message, key, wait))),
        ),
      ],
    ],
  );
  return target;
}

/**
 * @param {string} key
 * @param {Wait} wait
 */
function showNullKey(key, { instance, businessKey = "This instance", activity, activityName = activity }) {
  return el(
    "li",
    {},
    el(
      "p",
      {},
      el("b", {}, orderLink(instance, businessKey)),
      ` has the value ${key} now, and is probably the receiver.`,
    ),
    el(
      "p",
      { class: "quiet" },
      `The value was null when it began to wait at ${activityName}, so no message matches. `,
      FIX_NULL_KEY,
    ),
  );
}

/**
 * @param {MessageDetails} message
 * @param {string} typed
 * @param {Wait} wait
 */
function showSuggestion(
  message,
  typed,
  { instance, correlationKey = "", businessKey, activity, activityName = activity, since },
) {
  const edit = () => editMessage(withKey(message, typed, correlationKey));
  return el(
    "li",
    {},
    session.mayEdit &&
      el(
        "p",
        { class: "actions" },
        el("button", { click: edit, "aria-label": `Edit to this key: ${correlationKey}` }, "Edit to this key"),
      ),
    el(
      "p",
      {},
      el("b", {}, orderLink(instance, correlationKey)),
      businessKey && businessKey !== correlationKey && ` (${businessKey})`,
    ),
    el("p", { class: "quiet" }, activityName && `At ${activityName} `, "since ", time(since)),
  );
}

/**
 * The message with the key replaced in its body and attributes. Where the old key occurs more than once, it is left to
 * the operator.
 * @param {MessageDetails} message
 * @param {string} typed
 * @param {string} meant
 */
function withKey(message, typed, meant) {
  const corrected = (text = "") => {
    if (!/^\s*[{[]/.test(text)) {
      return replacedOnce(text, typed, meant) ?? text;
    }
    const [from, to] = [JSON.stringify(typed), JSON.stringify(meant)];
    // The key is a whole string, a number, or a part of a string.
    const number = /^\d+$/.test(typed)
      ? replacedOnce(text, new RegExp(`(?<=":\\s*)${typed}(?=\\s*[,}])`), to)
      : undefined;
    return replacedOnce(text, from, to) ?? number ?? replacedOnce(text, from.slice(1, -1), to.slice(1, -1)) ?? text;
  };
  return {
    ...message,
    payload: message.payloadIsBase64 ? message.payload : corrected(message.payload),
    attributes: corrected(message.attributes),
  };
}

/**
 * @param {string} text
 * @param {string | RegExp} from
 * @param {string} to
 */
function replacedOnce(text, from, to) {
  const parts = text.split(from);
  return parts.length === 2 ? parts.join(to) : undefined;
}

/** The columns, attributes and body of a message. */
import { el } from "../components/dom.js";
import { count, time } from "../text/phrases.js";

const MAX_BODY = 100_000;

/** @param {Message} message */
export function showFacts(message) {
  /** @param {string} [iso] */
  const at = (iso) => iso && time(iso);
  const facts = {
    Row: String(message.id),
    "Message id": message.messageId,
    Event: message.event,
    "Order key": ![message.correlationKey, "#" + message.messageId].includes(message.orderKey) && message.orderKey,
    "Ordering key": message.orderingKey,
    Tenant: message.tenant,
    "Channel tenant": message.channelTenant,
    Published: !message.entered && at(message.publishedAt),
    "Waiting since": at(message.waitingSince),
    Alerted: at(message.alarmedAt),
    "Failing since": at(message.failedSince),
    "Next attempt": message.state === "OPEN" && at(message.nextAttempt),
    "Changed by": message.by,
    "Delivery attempts": count(message.attempts),
    Duplicates: count(message.duplicates),
  };
  return el(
    "dl",
    {},
    Object.entries(facts).map(([name, value]) => value && el("div", {}, el("dt", {}, name), el("dd", {}, value))),
  );
}

/**
 * @param {MessageDetails} message
 * @param {boolean} bodyIsShown whether the page already has the whole body
 */
export function showBody(message, bodyIsShown) {
  if (message.payload === undefined) {
    return el("p", { class: "quiet" }, "To see or edit body and attributes, set flowable.pubsub.admin.show-payload.");
  }
  return (
    !message.cleared && [
      showAttributes(message, "Attributes"),
      !bodyIsShown && showPayload(message, "Body"),
      message.original && [
        showAttributes(message.original, "Original attributes"),
        showPayload(message.original, "Original body"),
      ],
    ]
  );
}

/**
 * @param {MessageContent} content
 * @param {string} title
 */
function showAttributes({ attributes }, title) {
  return [el("h3", {}, title), el("pre", { tabindex: 0 }, attributes)];
}

/**
 * @param {MessageContent} content
 * @param {string} title
 */
function showPayload({ payload = "", payloadIsBase64 }, title) {
  return [
    el("h3", {}, title, payloadIsBase64 && " (Base64)"),
    el("pre", { tabindex: 0 }, payload.slice(0, MAX_BODY) || "empty"),
    payload.length > MAX_BODY &&
      el("p", {}, `Truncated after ${count(MAX_BODY, "character")}; the database has all of it.`),
  ];
}

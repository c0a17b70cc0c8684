/** The beginning of a body, for comparing copies. */
import { el } from "./dom.js";

const MAX_BODY = 5000;

/**
 * Whether a comparison shows the whole body.
 * @param {MessageDetails} message
 */
export function isShort({ payload = "" }) {
  return payload.length <= MAX_BODY;
}

/**
 * The server sends a body only to readers who may see it.
 * @param {MessageDetails} message
 */
export function showShortBody({ payload, payloadIsBase64, cleared }) {
  return (
    payload !== undefined &&
    (cleared
      ? el("p", { class: "quiet" }, "Its body was cleared.")
      : el(
          "pre",
          { tabindex: 0 },
          payloadIsBase64 && "Base64: ",
          payload.slice(0, MAX_BODY) || "empty",
          payload.length > MAX_BODY && "…",
        ))
  );
}

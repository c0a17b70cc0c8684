/** The warnings of a bulk dialog. Its operator has not seen the messages' pages, so it warns of what they do. */
import { MIGRATE } from "./advice.js";
import { el, reasonLabel } from "./page.js";

const SENT_AGAIN = "A message that was sent again or entered meanwhile may be booked twice. If in doubt, check its page.";
const REORDERED = "Messages that were stored without a key can be delivered out of order.";

/** @type {Record<"retry" | "discard", Record<string, string>>} */
const BY_REASON = {
  retry: {
    AMBIGUOUS: "A message is parked again if several receivers still wait for it.",
    UNREADABLE: REORDERED,
    NO_CORRELATION_VALUE: REORDERED,
    NO_EVENT_DEFINITION: "First discard messages whose copy under another event has reached, or can still reach, their instance.",
    DEAD_LETTERED: "A retry delivers these messages here. First find out why their consumer nacked them.",
    FILTERED: `Without a deduplication key, a message that was sent again is booked twice. ${REORDERED}`,
    PROCESS_FAILED: MIGRATE,
    IN_WORK: "A node may have died during their delivery. Check whether the process caused that.",
    PARKED_BY_OPERATOR: "One may be a copy of a delivered message. The audit trail says why each was parked.",
    SUBSCRIPTION_GONE: "The waits that these messages were meant for are over. Discard them instead.",
  },
  discard: {
    NO_MATCH: "An instance may have missed one of these messages, or may still need it.",
    DUPLICATE_CONFLICT: "One may be a separate event, or the only correct copy. A copy that is not counted here can still be delivered.",
  },
};

/** @param {{ state: string, reason?: string }} message */
export function isConflict({ state, reason }) {
  return state === "PARKED" && reason === "DUPLICATE_CONFLICT";
}

/**
 * @param {"retry" | "discard"} action
 * @param {{ state: string, reason?: string }[]} kinds of the affected messages
 */
export function showWarnings(action, kinds) {
  const texts = BY_REASON[action];
  // An open message with the reason IN_WORK is simply being delivered.
  const reasons = new Set(kinds.filter(({ state, reason }) => state !== "OPEN" || reason !== "IN_WORK").map(({ reason = "" }) => reason));
  const items = [...reasons].filter((reason) => Object.hasOwn(texts, reason)).map((reason) => el("li", {}, el("b", {}, `${reasonLabel(reason)}: `), texts[reason]));
  if (action === "retry" && kinds.some((kind) => (kind.state === "PARKED" && !isConflict(kind)) || kind.reason === "NO_MATCH")) {
    items.unshift(el("li", {}, SENT_AGAIN));
  }
  return items.length > 0 && el("ul", { class: "choices", "aria-label": "Warnings" }, items);
}

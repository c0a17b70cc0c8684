/** The warnings of a bulk dialog. Its operator has not seen the messages' pages, so it warns of what they do. */
import { reasonLabel } from "../text/labels.js";
import { bold, count, phrase } from "../text/phrases.js";
import { MIGRATE } from "./advice.js";

const UNSEEN_RESEND = "Without a deduplication key, an event can be processed twice if a resend is still in Pub/Sub.";

/** @type {Record<"retry" | "discard", Record<string, string>>} */
const BY_REASON = {
  retry: {
    AMBIGUOUS: "A message is parked again if several receivers still wait for it.",
    UNKNOWN_FIELD:
      "If the messages have another name for the field, map it first. Otherwise its variable becomes null.",
    MISSING_FIELD: "If you have ignored the finding, the process uses each earlier value again.",
    ERASES_VARIABLE: "If you have ignored the finding, each variable becomes null.",
    MISSING_CORRELATION: "A message is parked again if a wait without a correlation parameter would still get it.",
    NO_EVENT_DEFINITION:
      "First discard messages whose copy under another event has reached, or can still reach, their instance.",
    DEAD_LETTERED: "A retry delivers these messages here. First find out why their consumer nacked them.",
    PROCESS_FAILED: MIGRATE,
    IN_WORK: "A node may have died during their delivery. Check whether the process caused that.",
    PARKED_BY_OPERATOR: "One may be a copy of a delivered message. The audit trail says why each was parked.",
    SUBSCRIPTION_GONE: "The waits that these messages were meant for are over. Discard them instead.",
    LEFTOVER:
      "A retry delivers these to the new instances, although they may have been meant for earlier ones. " +
      "They are retried only if the list is filtered by this reason.",
  },
  discard: {
    NO_MATCH: "An instance may have missed one of these messages, or may still need it.",
    LEFTOVER: "One may call for a refund, or be meant for the new instance, which would then wait in vain.",
    DUPLICATE_CONFLICT:
      "One may be a separate event, or the only correct copy. A copy that is not counted here can still be delivered.",
  },
};

/**
 * @param {"retry" | "discard"} action
 * @param {{ state: string, reason?: string }[]} kinds of the affected messages
 * @param {Copies | false} [copies] of a retry
 * @returns {Phrase[]}
 */
export function bulkWarnings(action, kinds, copies) {
  const texts = BY_REASON[action];
  // An open message with the reason IN_WORK is simply being delivered.
  const reasons = new Set(
    kinds.filter(({ state, reason }) => state !== "OPEN" || reason !== "IN_WORK").map(({ reason = "" }) => reason),
  );
  const warnings = [...reasons]
    .filter((reason) => Object.hasOwn(texts, reason))
    .map((reason) => [bold(`${reasonLabel(reason)}: `), texts[reason]]);
  return [...(copies ? unseenCopies(copies) : []), ...warnings];
}

/**
 * Warns of the copies that the inbox can't find.
 * @param {Copies} copies
 * @returns {Phrase[]}
 */
function unseenCopies({ unchecked, leftOut, withoutDeduplicationKey }) {
  const staying = new Set(leftOut);
  const unknown = unchecked.filter((id) => !staying.has(id)).length;
  const sentAgain = phrase`The console can't tell whether ${count(unknown, "message")}
    ${unknown === 1 ? "was" : "were"} sent again. Ask the publisher first, or an event may be processed twice.`;
  return [unknown > 0 && sentAgain, withoutDeduplicationKey && UNSEEN_RESEND].filter(Boolean);
}

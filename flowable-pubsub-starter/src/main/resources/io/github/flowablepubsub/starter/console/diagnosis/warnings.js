/** The warnings of the dialogs that retry, edit, discard or enter one message. */
import { orderLink, rowLink } from "../text/links.js";
import { phrase, storedKey } from "../text/phrases.js";
import { isUnfinished } from "./messages.js";
import { describeReceivers } from "./receivers.js";

const TWICE = "If this is the same event, it is processed twice.";

/**
 * For a dialog that retries or edits this message.
 * @param {MessageDetails} message
 */
export function retryWarnings(message) {
  const consequence = "If both report the same event, cancel and keep one, or the event may be processed twice.";
  return [...leftoverWarnings(message), ...copyWarnings(message), ...rivalWarnings(message, consequence)];
}

/**
 * Names the instances that would get a leftover. If none waits, or only a look-up can tell, the diagnosis knows more.
 * @param {MessageDetails} message
 */
function leftoverWarnings({ state, reason, candidates = [], diagnosis }) {
  if (state !== "PARKED" || reason !== "LEFTOVER") {
    return [];
  }
  const receivers = new Set(candidates.flatMap(({ instance }) => instance ?? []));
  if (receivers.size === 0) {
    return [phrase`It may be meant for an earlier instance. ${diagnosis.nextStep}`];
  }
  return [...receivers].map(
    (id) => phrase`Instance ${orderLink(id)} gets this message, although it may be meant for an earlier instance.`,
  );
}

/** @param {MessageDetails} message */
export function discardWarnings(message) {
  return rivalWarnings(message, "This does not discard it.");
}

/**
 * Warns of the delivered messages, or the later pending one, that this one may be a copy of.
 * @param {MessageDetails} message
 */
export function copyWarnings({ diagnosis: { later }, deliveredCopies, timelines = [] }) {
  if (later && isUnfinished(later)) {
    return [phrase`${rowLink(later.row, `Row ${later.row}`)} is pending. ${TWICE}`];
  }
  return deliveredCopies.map((row) => [
    phrase`${rowLink(row, `Row ${row}`)} was delivered. ${TWICE}`,
    describeReceivers(` Row ${row}`, row, timelines),
  ]);
}

/**
 * The copies that can still be delivered.
 * @param {MessageDetails} message
 * @param {string} consequence
 */
function rivalWarnings({ diagnosis }, consequence) {
  return diagnosis.copies.filter(isUnfinished).map(({ row, correlationKey }) => {
    const key = correlationKey !== undefined && phrase`, for ${storedKey(correlationKey)},`;
    return phrase`${rowLink(row, "The other message")}${key} can still be delivered. ${consequence}`;
  });
}

/**
 * Adds to a preview whether the message reaches the wait.
 * @param {Preview} preview
 * @param {Wait} wait
 * @returns {Preview}
 */
export function checkReach(preview, wait) {
  const receivers = preview.events.flatMap((event) => event.receivers);
  if (preview.problem || receivers.some(({ id }) => id === wait.subscription)) {
    return preview;
  }
  // The wait would be listed first, however many receivers there are.
  return {
    ...preview,
    problem:
      "The message does not match the wait for which you opened this form. Check the key. " +
      "The real message may also have come meanwhile.",
  };
}

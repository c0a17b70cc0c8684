/** Bulk retry and discard. They change only the messages that are still as their confirmation has described them. */
import { keyText } from "../api/key-texts.js";
import { loadIdsOfCause } from "../api/queries.js";
import { get } from "../api/requests.js";
import { el } from "../components/dom.js";
import { badge, table } from "../components/elements.js";
import { ageText } from "../components/filter.js";
import { errorText } from "../components/loading.js";
import { NO_UNDO, RESEND_IS_PARKED } from "../diagnosis/advice.js";
import { bulkWarnings } from "../diagnosis/bulk-warnings.js";
import { isFailing } from "../diagnosis/messages.js";
import { causeLabel, reasonLabel, stateLabel } from "../text/labels.js";
import { query } from "../text/links.js";
import { count } from "../text/phrases.js";
import { loadCauses } from "./bulk-causes.js";
import { askForCopies, loadCopies, withoutCopies } from "./bulk-copies.js";
import { confirmBulk, runInSteps } from "./bulk-progress.js";
import { mainButton, report } from "./dialog.js";

const BULK = {
  retry: ["Retry", "Each is retried with a new time to live.", "retried"],
  discard: ["Discard", "No process will receive them.", "discarded"],
};

/**
 * Changes the messages that match a filter now. Those that come to match it later are left alone.
 * @param {keyof typeof BULK} action
 * @param {Filter} filter
 */
export function changeMatching(action, filter) {
  return reportingErrors(async () => {
    const selection = await loadSelection(action, filter);
    if (selection.ids.length === 0) {
      report("Nothing was done: no message that can be changed matches any more.");
    } else {
      await confirmAndRun(action, filter, selection, describe(selection.ids.length, filter));
    }
  });
}

/**
 * @param {keyof typeof BULK} action
 * @param {Filter} filter
 * @returns {Promise<InboxSelection>}
 */
function loadSelection(action, filter) {
  const newest = action === "discard";
  return filter.cause
    ? loadIdsOfCause(filter)
    : get("/messages/selection" + query({ ...filter, newest, copies: !newest }));
}

/**
 * @param {keyof typeof BULK} action
 * @param {Filter} filter
 * @param {Message[]} messages
 */
export function changeSelected(action, filter, messages) {
  const ids = messages.map(({ id }) => id);
  const versions = messages.map(({ version }) => version);
  const kinds = Map.groupBy(messages, ({ event, state, reason }) => JSON.stringify([event, state, reason]));
  const counts = [...kinds.values()].map((same) => ({ ...same[0], messages: same.length }));
  const what = count(ids.length, "selected message");
  return reportingErrors(() =>
    confirmAndRun(action, filter, { ids, versions, messages, counts, complete: true }, what),
  );
}

/**
 * Changes the messages of a group that the overview has counted.
 * @param {keyof typeof BULK} action
 * @param {MessageFailure} group
 */
export function changeGroup(action, group) {
  const { channel, channelTenant = "", state, reason, activity, ids, versions } = group;
  const filter = { channel, channelTenant, state, reason };
  const selection = { ids, versions, groups: [group], counts: [], complete: true };
  const what = describe(ids.length, filter) + (activity ? `, at ${activity}` : "");
  return reportingErrors(() => confirmAndRun(action, filter, selection, what));
}

/** @param {() => Promise<void>} operation fails only before it has changed a message */
function reportingErrors(operation) {
  return operation().catch((error) => report(`Nothing was done: ${errorText(error)}`));
}

/**
 * Describes the messages of a filter: "7 parked messages of channel orders, older than 1 day".
 * @param {number} number
 * @param {Filter} filter
 */
function describe(
  number,
  { channel, channelTenant, state, reason, cause, event, correlationKey, withoutKey, olderThan, newerThan },
) {
  const states = state
    ?.split(",")
    .map((each) => (isFailing({ state: each, reason }) ? "failing" : stateLabel(each).toLowerCase()));
  const criteria = [
    channel && `of channel ${channel}${channelTenant ? " of " + channelTenant : ""}`,
    reason && `with reason “${reasonLabel(reason)}”`,
    cause && `with cause “${causeLabel(cause)}”`,
    event && `with event ${event}`,
    correlationKey && `with key ${keyText(correlationKey)}`,
    withoutKey === "true" && "without a key",
    olderThan && `older than ${ageText(olderThan)}`,
    newerThan && `newer than ${ageText(newerThan)}`,
  ].filter(Boolean);
  return `${count(number, states ? states.join(" or ") + " message" : "message")} ${criteria.join(", ")}`.trim();
}

/**
 * @param {keyof typeof BULK} action
 * @param {Filter} shownFilter
 * @param {InboxSelection | RetrySelection} selection
 * @param {string} what
 */
async function confirmAndRun(action, shownFilter, selection, what) {
  // The ids already stand for the cause.
  /** @type {Filter} */
  const filter = { ...shownFilter, cause: undefined };
  const { counts, complete } = selection;
  const ids = selection.ids.toSorted((a, b) => (action === "discard" ? b - a : a - b));
  const { causes, versions } = await loadCauses(selection);
  const [name, effect, done] = BULK[action];
  // The groups of a cause are not counted by event.
  const noEvent = shownFilter.cause ? "any event" : "unknown event";
  const rows = counts.map(({ messages, event = filter.event ?? noEvent, state, reason }) => [
    count(messages, "message"),
    event,
    badge(state, reason),
  ]);
  const button = mainButton(`${name} ${count(ids.length)}`);
  const title = el("span", {}, `${name} ${what}?`);
  const copies = action === "retry" && ("copies" in selection ? selection.copies : await loadCopies(ids, filter));
  const kinds = counts.length > 0 ? counts : [{ state: filter.state ?? "", reason: filter.reason }];
  const warnings = bulkWarnings(action, kinds, copies).map((warning) => el("li", {}, warning));
  const content = [
    rows.length > 0 && table("Affected messages", ["Count", "Event", "State"], rows),
    causes,
    copies && askForCopies(copies, ids.length, { title, button, what }),
    el(
      "p",
      {},
      effect,
      action === "discard" && ` ${RESEND_IS_PARKED} ${NO_UNDO}`,
      !complete && " More messages match; repeat this for the others.",
    ),
    warnings.length > 0 && el("ul", { class: "choices", "aria-label": "Warnings" }, warnings),
  ];
  let [chosen, note] = [ids, ""];
  const answer = await confirmBulk({ title, content, button, needsReason: action === "discard" }, async (given) => {
    if (copies) {
      ({ chosen, note } = await withoutCopies(ids, filter, copies, given));
    }
  });
  if (!answer) {
    return;
  }
  await runInSteps(
    "/" + action,
    chosen,
    { why: answer.why, actor: answer.actor, ...filter, channel: filter.channel ?? "*" },
    { label: `${name} ${what}`, thing: "message", done, note },
    versions,
  );
}

/** The list in which messages are filtered, selected and changed. */
import { changeMatching, changeSelected } from "../actions/bulk-messages.js";
import { keyText } from "../api/key-texts.js";
import { get, session } from "../api/requests.js";
import { el } from "../components/dom.js";
import { badge, table, timeAndAge } from "../components/elements.js";
import { AGE, pick, RECENCY, showFilter, showPages } from "../components/filter.js";
import { fillAndRefresh } from "../components/loading.js";
import { messageLink, showBriefError } from "../components/message-summary.js";
import { countMessages } from "../diagnosis/messages.js";
import { reasonLabel, stateLabel } from "../text/labels.js";
import { address, query } from "../text/links.js";
import { count } from "../text/phrases.js";
import { loadCauseChoice, loadPageOfCause } from "./causes.js";

const PATH = "/messages";
const PAGE = 50;
const UNFINISHED = ["PARKED", "WAITING", "OPEN"];
const FINISHED = ["DONE", "DISCARDED"];
const STATES = [...UNFINISHED, ...FINISHED];
const CRITERIA = [
  "state",
  "reason",
  "cause",
  "event",
  "channel",
  "channelTenant",
  "correlationKey",
  "withoutKey",
  "olderThan",
  "newerThan",
];
const COLUMNS = ["Key", "State", "Error", "Event", "Channel", "Received"];

/**
 * @param {HTMLElement} view
 * @param {Filter} parameters
 */
export default function messagesView(view, parameters) {
  const shownFilter = filterOf(parameters);
  // Finished messages are not grouped by cause.
  const ignoresCause = Boolean(
    shownFilter.cause && shownFilter.state?.split(",").every((each) => FINISHED.includes(each)),
  );
  const filter = ignoresCause ? { ...shownFilter, cause: undefined } : shownFilter;
  const filtered = filter.reason === "FILTERED";
  // A key's messages are listed in every state.
  const state = filter.state ?? (filter.correlationKey && !filter.cause ? STATES.join() : undefined);
  const states = state?.split(",") ?? UNFINISHED;
  const onlyUnfinished = states.every((each) => UNFINISHED.includes(each));
  /**
   * The ids of the selected messages, which outlast a refresh.
   * @type {Set<number>}
   */
  const selection = new Set();
  const load = async () => {
    const [page, counted, { channels }] = await Promise.all([
      loadPageWithSelection({ ...filter, state }, parameters.after, selection),
      loadCounts(filter, states),
      get("/channels"),
    ]);
    return { page, counted, channels, causes: await loadCauseChoice(shownFilter, counted.counts) };
  };
  return fillAndRefresh(view, load, ({ page, counted, channels, causes }) => {
    const { messages, next } = page;
    const { total, capped } = page.counted ?? countMatching(counted, filter);
    return [
      el("h2", {}, onlyUnfinished ? (capped ? "At least " : "") + count(total, "message") : "Messages"),
      showFilter(PATH, shownFilter, choices(filter, [...counted.counts, ...messages], channels, causes), {
        channelTenant: "Channel tenant",
        correlationKey: "Key",
        withoutKey: "Without a key",
      }),
      !filtered &&
        session.mayWrite &&
        messages.some((/** @type {Message} */ each) => each.retryableFiltered) &&
        el(
          "p",
          {},
          el(
            "a",
            { href: address(PATH, { ...filter, state: "DISCARDED", reason: "FILTERED" }) },
            "Choose filtered messages to retry",
          ),
        ),
      ignoresCause &&
        el(
          "p",
          { class: "notice" },
          "The filter by cause does not apply to finished messages, so these have any cause.",
        ),
      filter.cause &&
        capped &&
        el("p", { class: "pages quiet" }, "Only the oldest 5,000 failed messages are grouped by cause."),
      page.hidesNewer && el("p", { class: "pages quiet" }, "Newer messages are listed once nothing is selected."),
      messages.length === 0 ? el("p", {}, "No message matches.") : showMessages(messages, filter, total, selection),
      showPages(PATH, shownFilter, { after: page.after, next }, ["Newest", "Older"]),
    ];
  });
}

/**
 * Reads the filter from the address. The server accepts states and reasons in any case, so the counts must too.
 * @param {Filter} parameters
 * @returns {Filter}
 */
function filterOf(parameters) {
  const [state, reason] = [parameters.state, parameters.reason].map((names) => names?.replace(/\s/g, "").toUpperCase());
  return {
    ...pick(parameters, CRITERIA),
    cause: parameters.cause || undefined,
    state: state ?? (reason === "FILTERED" ? "DISCARDED" : undefined),
    reason,
  };
}

/**
 * Loads a page. If new messages would push a selected one off it, the page begins with the newest selected message.
 * If a later page has become empty, the first takes its place.
 * @param {Filter} filter
 * @param {string | undefined} after
 * @param {Set<number>} selection
 * @returns {Promise<ListPage & { after?: string, hidesNewer: boolean }>}
 */
async function loadPageWithSelection(filter, after, selection) {
  const page = await loadPage(filter, after);
  if (after && page.messages.length === 0) {
    return loadPageWithSelection(filter, undefined, selection);
  }
  const hidesNewer = Math.min(...selection) < (page.next ?? 0);
  return { ...(hidesNewer ? await loadPage(filter, String(Math.max(...selection) + 1)) : page), after, hidesNewer };
}

/**
 * @param {Filter} filter
 * @param {string | undefined} after
 * @returns {Promise<ListPage>}
 */
function loadPage(filter, after) {
  return filter.cause
    ? loadPageOfCause(filter, Number(after ?? Infinity), PAGE)
    : get(query({ ...filter, after, newest: true, limit: PAGE }));
}

/**
 * Counts the messages that can be changed. The counts ignore event, reason and cause, so that they also supply the
 * choices for those. Only filtered messages must be asked for by their reason.
 * @param {Filter} filter
 * @param {string[]} states
 */
function loadCounts(filter, states) {
  const reason = filter.reason === "FILTERED" && states.includes("DISCARDED") ? filter.reason : undefined;
  return reason || states.some((each) => UNFINISHED.includes(each))
    ? get("/messages/counts" + query({ ...filter, event: undefined, cause: undefined, reason }))
    : { counts: [] };
}

/**
 * @param {{counts: Count[], limit: number}} response
 * @param {Filter} filter
 */
function countMatching({ counts, limit }, { event, reason }) {
  return {
    total: countMessages(
      counts.filter((each) => (!event || each.event === event) && (!reason || each.reason === reason)),
    ),
    capped: UNFINISHED.some((state) => countMessages(counts.filter((each) => each.state === state)) >= limit),
  };
}

/**
 * @param {Filter} filter
 * @param {{event?: string, reason?: string}[]} seen
 * @param {Channel[]} channels
 * @param {Choice[]} causes
 * @returns {Choice[]}
 */
function choices(filter, seen, channels, causes) {
  return [
    {
      name: "state",
      label: "State",
      all: filter.correlationKey && !filter.cause ? "All" : "Unfinished",
      values: STATES,
      text: (state) => state.split(",").map(stateLabel).join(", "),
    },
    {
      name: "reason",
      label: "Reason",
      all: "All",
      values: seen.map(({ reason }) => reason).toSorted(),
      text: reasonLabel,
    },
    ...causes,
    { name: "event", label: "Event", all: "All", values: seen.map(({ event }) => event).toSorted() },
    { name: "channel", label: "Channel", all: "All", values: channels.map(({ channel }) => channel).toSorted() },
    AGE,
    RECENCY,
  ];
}

/**
 * @param {Message} message
 * @param {Content} [box]
 */
function showRow(message, box) {
  const { state, reason, event = "unknown", channel, receivedAt } = message;
  return [
    [box, messageLink(message)],
    badge(state, reason),
    showBriefError(message),
    event,
    channel,
    timeAndAge(receivedAt),
  ];
}

/**
 * @param {Message[]} messages
 * @param {Filter} filter
 * @param {number} total the changeable messages of all pages
 * @param {Set<number>} selection
 */
function showMessages(messages, filter, total, selection) {
  const filtered = filter.reason === "FILTERED";
  const changeable = session.mayWrite
    ? messages.filter((each) => (filtered ? each.retryableFiltered : UNFINISHED.includes(each.state)))
    : [];
  const boxes = new Map(
    changeable.map((message) => [
      message,
      checkbox(`Select ${keyText(message.correlationKey ?? "row " + message.id)}`, () => select(message)),
    ]),
  );
  boxes.forEach((box, { id }) => {
    box.checked = selection.has(id);
    box.dataset.key = String(id);
  });
  const selected = () => changeable.filter((message) => boxes.get(message)?.checked);
  const all = checkbox("Select this page", () => {
    boxes.forEach((box) => (box.checked = all.checked));
    update();
  });
  /** @param {"retry" | "discard"} action */
  const button = (action) =>
    el("button", {
      name: action,
      click: () =>
        selected().length > 0 ? changeSelected(action, filter, selected()) : changeMatching(action, filter),
    });
  const [retry, discard] = [button("retry"), button("discard")];

  // It follows the checkbox that was changed last, so that the buttons are two key presses away.
  const skip = el("button", { class: "skip", click: () => retry.focus() }, "Go to the actions");
  /** @param {Message} message */
  function select(message) {
    boxes.get(message)?.after(skip);
    update();
  }
  function update() {
    selection.clear();
    selected().forEach(({ id }) => selection.add(id));
    const { length } = selected();
    const scope = length > 0 ? `${count(length)} selected` : `all ${count(Math.max(total, changeable.length))}`;
    retry.textContent = `Retry ${scope}`;
    discard.textContent = `Discard ${scope}`;
    all.checked = length === changeable.length;
    all.indeterminate = length > 0 && !all.checked;
  }

  update();
  const lastSelected = selected().at(-1);
  return [
    changeable.length > 0 &&
      el("div", { class: "actions selection" }, el("label", {}, all, "Select this page"), retry, !filtered && discard),
    table(
      "Messages",
      COLUMNS,
      messages.map((message) => showRow(message, [boxes.get(message), message === lastSelected && skip])),
    ),
  ];
}

/**
 * @param {string} label
 * @param {() => void} change
 */
function checkbox(label, change) {
  return el("input", { type: "checkbox", "aria-label": label, change });
}

/** Asks the server which messages a retry by filter would leave out, and lets the operator include them. */
import { get } from "../api/requests.js";
import { el } from "../components/dom.js";
import { query } from "../text/links.js";
import { count, phrase } from "../text/phrases.js";

const KEEP_WAITING =
  "A message that is left out holds back the later ones of its key. They keep waiting until you retry or discard it.";

/**
 * @type {{
 *   rows: (copies: Copies) => number[],
 *   box: string,
 *   name: (number: number) => string,
 *   risk: (copies: Copies) => Phrase,
 * }[]}
 */
const KINDS = [
  {
    rows: ({ conflicts }) => conflicts,
    box: "withConflicts",
    name: (number) => count(number, "conflicting duplicate"),
    risk: () => phrase`Conflicts are left out unless you tick the box. A retried conflict is delivered even if its
      copy was, so the event may be processed twice.`,
  },
  {
    rows: ({ leftOut, conflicts }) => {
      const shown = new Set(conflicts);
      return leftOut.filter((id) => !shown.has(id));
    },
    box: "withSentAgain",
    name: (number) => `${count(number, "message")} that may have been sent again`,
    risk: ({ deliveredLater, pendingLater }) => [
      describeLater(deliveredLater, "was delivered"),
      describeLater(pendingLater, "is pending"),
      phrase`Such messages are left out, because a copy would be processed twice. Tick the box only if they are
        separate events.`,
    ],
  },
];

/**
 * @param {number[]} rows
 * @param {string} state of their later messages
 */
function describeLater({ length }, state) {
  return length > 0 && `For ${count(length, "message")}, a later one with the same event and key ${state}. `;
}

/**
 * @param {number[]} ids in ascending order
 * @param {Filter} filter
 * @returns {Promise<Copies>}
 */
export async function loadCopies(ids, filter) {
  const range = { after: ids[0] - 1, before: ids[ids.length - 1] + 1 };
  /** @type {RetrySelection} */
  const { copies, complete } = await get(
    "/messages/selection" + query({ ...filter, ...range, state: "PARKED", copies: true }),
  );
  if (!complete) {
    throw new Error("too many messages are parked to check them for copies. Narrow the filter.");
  }
  const selected = new Set(ids);
  /** @param {number[]} rows */
  const among = (rows) => rows.filter((id) => selected.has(id));
  return {
    leftOut: among(copies.leftOut),
    conflicts: among(copies.conflicts),
    deliveredLater: among(copies.deliveredLater),
    unchecked: among(copies.unchecked),
    pendingLater: among(copies.pendingLater),
    holdingBack: among(copies.holdingBack),
    withoutDeduplicationKey: copies.withoutDeduplicationKey,
  };
}

/**
 * A box for each kind of copies that the selection has. The dialog's title and button count only what is retried.
 * @param {Copies} copies
 * @param {number} total
 * @param {{ title: HTMLElement, button: HTMLButtonElement, what: string }} dialog
 */
export function askForCopies(copies, total, { title, button, what }) {
  const choices = KINDS.filter(({ rows }) => rows(copies).length > 0).map((kind) => ({
    ...kind,
    number: kind.rows(copies).length,
    input: el("input", { type: "checkbox", name: kind.box, change }),
  }));
  function change() {
    const retried = choices.reduce((rest, { input, number }) => (input.checked ? rest : rest - number), total);
    title.textContent = `Retry ${retried === total ? "" : count(retried) + " of "}${what}?`;
    button.textContent = `Retry ${count(retried)}`;
    button.disabled = retried === 0;
  }
  change();
  const boxes = choices.map(({ risk, input, name, number }) => [
    el("p", { class: "notice" }, risk(copies)),
    el("label", { class: "check" }, input, el("span", {}, `Include ${name(number)}`)),
  ]);
  return [boxes, copies.holdingBack.length > 0 && el("p", { class: "notice" }, KEEP_WAITING)];
}

/**
 * The messages to retry, and a note on the others. It queries the copies anew, because more can arise while the dialog
 * is open. A ticked box includes only those that it has counted.
 * @param {number[]} ids
 * @param {Filter} filter
 * @param {Copies} counted
 * @param {Record<string, string>} answer the dialog's values
 */
export async function withoutCopies(ids, filter, counted, answer) {
  const current = await loadCopies(ids, filter);
  const chosen = new Set(ids);
  const notes = KINDS.map(({ rows, box, name }) => {
    const included = new Set(answer[box] ? rows(counted) : []);
    [...rows(counted), ...rows(current)].filter((id) => !included.has(id)).forEach((id) => chosen.delete(id));
    const left = rows(current).filter((id) => !included.has(id)).length;
    return left === 0
      ? ""
      : ` ${name(left)} ${left === 1 ? "was left out. It stays" : "were left out. They stay"} parked.`;
  });
  const holdsBack = current.holdingBack.some((id) => !chosen.has(id));
  return { chosen: [...chosen], note: notes.join("") + (holdsBack ? ` ${KEEP_WAITING}` : "") };
}

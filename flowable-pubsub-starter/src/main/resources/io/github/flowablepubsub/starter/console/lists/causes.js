/**
 * The filter by cause of the list of messages. A cause is read from a message's error, which the database can't do. So
 * the list takes the overview's groups, and the two always agree.
 */
import { loadIdsOfCause } from "../api/queries.js";
import { get } from "../api/requests.js";
import { groupText } from "../components/message-summary.js";
import { countMessages } from "../diagnosis/messages.js";
import { causeLabel, causeOf, isFailure, textsLabel } from "../text/labels.js";
import { query } from "../text/links.js";

const MAX_TEXT = 80;
const READ_AT_ONCE = 250;

/**
 * Loads the causes among which the operator can choose.
 * @param {Filter} filter
 * @param {Count[]} counts of the messages that match
 * @returns {Promise<Choice[]>} empty if there is nothing to choose
 */
export async function loadCauseChoice({ cause, state, reason, channel }, counts) {
  const failed = countMessages(counts.filter(isFailure));
  /** @type {Pick<MessageFailures, "groups">} */
  const { groups } = failed > 0 ? await get("/messages/failed").catch(() => ({ groups: [] })) : { groups: [] };
  const values = groups
    .filter((group) => !state || state.split(",").includes(group.state))
    .filter((group) => [undefined, group.reason].includes(reason) && [undefined, "*", group.channel].includes(channel))
    .map(causeOf)
    .toSorted();
  /** @param {string} value */
  const text = (value) => {
    const group = groups.find((each) => causeOf(each) === value);
    return causeLabel(value) + (group ? `: ${shortText(group)}` : "");
  };
  return cause || values.length > 0 ? [{ name: "cause", label: "Cause", all: "All", values, text }] : [];
}

/** @param {MessageFailure} group */
function shortText(group) {
  const characters = [...(group.mixed ? textsLabel(group) : groupText(group))];
  return characters.slice(0, MAX_TEXT).join("") + (characters.length > MAX_TEXT ? "…" : "");
}

/**
 * Loads a page of the messages that match a filter with a cause, newest first.
 * @param {Filter} filter
 * @param {number} before the page has only smaller row ids
 * @param {number} limit
 * @returns {Promise<ListPage>}
 */
export async function loadPageOfCause(filter, before, limit) {
  const { ids, complete } = await loadIdsOfCause(filter);
  const older = ids.toReversed().filter((id) => id < before);
  const page = older.slice(0, limit);
  const messages = [];
  for (let wanted = page; wanted.length > 0;) {
    /** @type {MessagePage} */
    const read = await get(
      query({ ...filter, cause: undefined, after: wanted[0] + 1, newest: true, limit: READ_AT_ONCE }),
    );
    messages.push(...read.messages.filter(({ id }) => page.includes(id)));
    wanted = wanted.filter((id) => id < (read.next ?? 0));
  }
  return {
    messages,
    next: older.length > limit ? page.at(-1) : undefined,
    counted: { total: ids.length, capped: !complete },
  };
}

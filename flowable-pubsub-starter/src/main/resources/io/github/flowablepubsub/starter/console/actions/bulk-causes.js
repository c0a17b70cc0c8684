/** Names the causes on which a bulk operation acts. */
import { get } from "../api/requests.js";
import { el } from "../components/dom.js";
import { code, table } from "../components/elements.js";
import { showGroupCause } from "../components/message-summary.js";
import { countMessages } from "../diagnosis/messages.js";
import { isFailure, textsLabel } from "../text/labels.js";
import { count } from "../text/phrases.js";

/**
 * Finds the causes of the selected messages.
 * @param {InboxSelection} selection
 * @returns {Promise<{ causes: Content, versions: Map<number, string> }>} the versions also stand for the causes
 */
export async function loadCauses({ ids, versions: seen, counts, groups: known }) {
  const failed = countMessages(counts.filter(isFailure));
  /** @type {MessageFailure[]} */
  const groups = known ?? (failed > 0 ? (await get("/messages/failed")).groups : []);
  const versions = new Map(ids.map((id, index) => [id, seen[index]]));
  const causes = groups
    .map((group) => ({ group, messages: adoptVersions(group, versions) }))
    .filter(({ messages }) => messages > 0)
    .toSorted((a, b) => b.messages - a.messages);
  const others = failed - countMessages(causes);
  const rows = causes.map(({ group, messages }) => [
    count(messages, "message"),
    [el("p", {}, showGroupCause(group), group.activity && [" at ", code(group.activity)]), showTexts(group)],
  ]);
  if (others > 0) {
    rows.push([count(others, "message"), "Not grouped, so the causes may differ."]);
  }
  return { causes: rows.length > 0 && table("Causes", ["Count", "Cause"], rows), versions };
}

/**
 * Takes a group's versions for those of its messages that are selected and unchanged, and counts them. A group's
 * version begins with that of the message.
 * @param {MessageFailure} group
 * @param {Map<number, string>} versions
 */
function adoptVersions(group, versions) {
  let adopted = 0;
  group.ids.forEach((id, index) => {
    const seen = versions.get(id);
    if (seen && group.versions[index].startsWith(seen)) {
      versions.set(id, group.versions[index]);
      adopted++;
    }
  });
  return adopted;
}

/**
 * Says that the text which is shown is only an example of its group.
 * @param {Texts} group
 */
export function showTexts(group) {
  if (group.mixed) {
    return el("p", { class: "notice" }, `This group has ${textsLabel(group)}, so the causes may differ.`);
  }
  return (
    group.texts > 1 &&
    el("p", { class: "quiet small" }, `This group has ${count(group.texts)} texts that differ only in ids or numbers.`)
  );
}

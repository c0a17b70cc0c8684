/** Names the causes on which a bulk operation acts. */
import { get } from "../api/requests.js";
import { el } from "../components/dom.js";
import { code, exceptionName, table } from "../components/elements.js";
import { groupText } from "../components/message-summary.js";
import { countMessages } from "../diagnosis/messages.js";
import { hasManyCauses, isFailure, textsLabel } from "../text/labels.js";
import { count, sentence } from "../text/phrases.js";

/**
 * Finds the causes of the selected messages.
 * @param {InboxSelection} selection
 * @returns {Promise<{ causes: Content, versions: Map<number, string> }>} the versions also stand for the causes
 */
export async function loadCauses({ ids, versions: seen, counts, groups: known, messages: read = [] }) {
  const failed = countMessages(counts.filter(isFailure));
  /** @type {MessageFailure[]} */
  const groups = known ?? (failed > 0 ? (await get("/messages/failed")).groups : []);
  const versions = new Map(ids.map((id, index) => [id, seen[index]]));
  const causes = groups
    .map((group) => ({ group, members: adoptVersions(group, versions) }))
    .map(({ group, members }) => ({ group: narrow(group, members, read), messages: members.size }))
    .filter(({ messages }) => messages > 0)
    .toSorted((a, b) => b.messages - a.messages);
  const others = countMessages(counts.filter(hasManyCauses)) - countMessages(causes);
  const rows = causes.map(({ group, messages }) => [
    count(messages, "message"),
    [
      el("p", {}, group.exception && exceptionName(group.exception), group.activity && [" at ", code(group.activity)]),
      el("p", {}, sentence(groupText(group))),
      showTexts(group),
    ],
  ]);
  if (others > 0 && ids.length > 1) {
    rows.push([count(others, "message"), "Not grouped, so the causes may differ."]);
  }
  return { causes: rows.length > 0 && table("Causes", ["Count", "Cause"], rows), versions };
}

/**
 * Takes a group's versions for those of its messages that are selected and unchanged, and returns their ids. A group's
 * version begins with that of the message.
 * @param {MessageFailure} group
 * @param {Map<number, string>} versions
 */
function adoptVersions(group, versions) {
  /** @type {Set<number>} */
  const adopted = new Set();
  group.ids.forEach((id, index) => {
    const seen = versions.get(id);
    if (seen && group.versions[index].startsWith(seen)) {
      versions.set(id, group.versions[index]);
      adopted.add(id);
    }
  });
  return adopted;
}

/**
 * Returns a group with one of the selected messages as its example, if one is known.
 * @param {MessageFailure} group
 * @param {Set<number>} selected
 * @param {Message[]} read further messages that the console has
 */
function narrow(group, selected, read) {
  const examples = [...read, ...group.examples].filter(({ id }) => selected.has(id));
  if (examples.length === 0) {
    return group;
  }
  return selected.size === 1 ? { ...group, examples, texts: 1, mixed: false } : { ...group, examples };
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

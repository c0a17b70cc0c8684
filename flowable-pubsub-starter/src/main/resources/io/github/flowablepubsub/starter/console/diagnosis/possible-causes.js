/** What may be wrong with an order, although its own messages and jobs do not show it. */
import { stateLabel } from "../text/labels.js";
import { address, link, rowLink } from "../text/links.js";
import { bold, count, phrase, storedKey } from "../text/phrases.js";

/**
 * @param {Timeline} timeline
 * @param {Strays} strays
 * @param {Order} order
 * @returns {Phrase[]}
 */
export function findPossibleCauses({ instances, entries }, { misspelt, keyless, filtered }, order) {
  return [
    ...twinInstances(instances, order),
    ...discardedInTime(entries),
    ...misspelt.map(describeMisspelt),
    ...keyless.map(describeKeyless),
    ...filtered.map(describeFiltered),
  ];
}

/**
 * @param {Instance[]} instances
 * @param {Order} order
 */
function twinInstances(instances, order) {
  const roots = instances.filter((instance) => !instance.ended && !order.callerOf(instance.id) && keyOf(instance));
  return roots.flatMap((root) => {
    const same = roots.filter(
      (each) => each.name === root.name && each.tenant === root.tenant && keyOf(each) === keyOf(root),
    );
    if (same.length === 1 || same[0] !== root) {
      return [];
    }
    const fact = phrase`${count(same.length)} instances of ${root.name} run for the key ${storedKey(keyOf(root))}.`;
    return [phrase`${bold(fact)} If that is not intended, follow “Duplicate instances” in the manual.`];
  });
}

/** @param {Instance} instance */
function keyOf({ businessKey = "", correlationKey = businessKey }) {
  return correlationKey;
}

/**
 * Messages that came in time, and that the channel's policy has discarded. An operator who discards one knows of it.
 * @param {Entry[]} entries
 */
function discardedInTime(entries) {
  return entries
    .filter((entry) => entry.kind === "MISSED")
    .filter(({ row }) =>
      entries.some((entry) => entry.kind === "RECEIVED" && entry.row === row && entry.state === "DISCARDED"),
    )
    .filter(
      ({ row }) =>
        !entries.some(
          (entry) => entry.kind === "ACTION" && entry.audit.row === row && entry.audit.action === "DISCARD",
        ),
    )
    .map(({ row, event }) => [
      bold(`A message ${event} came before the wait ended, but was discarded.`),
      " ",
      rowLink(row, "Open that message"),
    ]);
}

/** @param {Message} message */
function describeMisspelt({ id, event, state, correlationKey = "" }) {
  const fact = phrase`A message ${event && event + " "}is ${stateLabel(state).toLowerCase()} under the key
    ${storedKey(correlationKey)}.`;
  return [bold(fact), " That may be another spelling of this instance's key. ", rowLink(id, "Open that message")];
}

/** @param {Strays["keyless"][number]} keyless */
function describeKeyless({ filter, messages }) {
  const [verb, which, label] = messages === 1 ? ["is", "It", "Show it"] : ["are", "One of them", "Show them"];
  const channel = filter.channel ? ` of channel ${filter.channel}` : "";
  const fact = `${count(messages, "message")}${channel} ${verb} parked without a key.`;
  return [bold(fact), ` ${which} may be meant for this instance. `, link(address("/messages", filter), label)];
}

/** @param {Filter} filter */
function describeFiltered(filter) {
  const fact = `Channel ${filter.channel} has filtered out messages.`;
  return [bold(fact), " One may be meant for this instance. ", link(address("/messages", filter), "Show them")];
}

/** Unfinished messages by channel, state and reason, with bulk operations. */
import { confirmChange, mainButton, report } from "./actions.js";
import { post, query, session } from "./api.js";
import { ago, badge, byId, count, el, errorText, time, word } from "./page.js";

const BULK = {
  retry: ["Retry", "Each is retried with a new time to live.", "retried"],
  discard: ["Discard", "No process will receive them.", "discarded"],
};

/** @param {Groups} response */
export function showGroups({ groups }) {
  const order = ["PARKED", "WAITING", "OPEN"];
  const sorted = groups.toSorted((a, b) => order.indexOf(a.state) - order.indexOf(b.state));
  return [
    el("h3", {}, "Unfinished messages"),
    sorted.length === 0 && el("p", {}, "Every message has been delivered or discarded."),
    el("ul", {}, sorted.map(showGroup)),
  ];
}

/** @param {Group} group */
function showGroup(group) {
  const { state, reason, channel, channelTenant = "" } = group;
  const filter = { state, reason, channel, channelTenant };
  const name = `${word(state)} ${reason ?? ""}, channel ${channel}`;
  return el(
    "li",
    { class: state },
    el("a", { href: "#" + query(filter), class: "number", "aria-label": `${count(group.messages, "message")}: ${name}` }, count(group.messages)),
    el(
      "div",
      {},
      el("p", {}, badge(state, reason), " in ", el("b", {}, channel), channelTenant && ` of ${channelTenant}`),
      el("p", { class: "quiet" }, "since ", time(group.oldest), ", ", ago(group.oldest)),
      group.advice && el("p", {}, group.advice),
      session.mayWrite &&
        reason &&
        el(
          "p",
          { class: "actions" },
          el("button", { click: () => changeGroup("retry", group, filter), "aria-label": `Retry all: ${name}` }, "Retry all"),
          el("button", { click: () => changeGroup("discard", group, filter), "aria-label": `Discard all: ${name}` }, "Discard all"),
        ),
    ),
  );
}

/**
 * Works in steps that can be stopped, and never on more messages than were counted. A discard begins with the newest.
 * @param {"retry" | "discard"} action
 * @param {Group} group
 * @param {Filter} filter
 */
async function changeGroup(action, group, filter) {
  const STEP = 250;
  const all = group.messages;
  const [name, text, done] = BULK[action];
  const what = `${count(all, "message")} of channel ${group.channel}, ${word(group.state).toLowerCase()} as ${group.reason}`;
  const given = await confirmChange({ title: `${name} ${what}?`, content: text, button: mainButton(`${name} ${count(all)}`), needsReason: action === "discard" });
  if (!given) {
    return;
  }
  const sum = { done: 0, others: 0, examples: /** @type {{id: number}[]} */ ([]) };
  let stopped = false;
  const bar = el("progress", { max: all, value: 0, "aria-label": `${name} ${what}` });
  const far = el("span", { "aria-live": "off" });
  byId("news").replaceChildren(el("div", {}, el("p", {}, bar, " ", far), el("button", { click: () => (stopped = true) }, "Stop")));
  let trouble = "";
  try {
    const side = action === "discard" ? "before" : "after";
    let from = action === "discard" ? group.newest + 1 : 0;
    for (let left = all; from !== undefined && left > 0 && !stopped; left = all - sum.done - sum.others) {
      far.textContent = `${count(sum.done)} of ${count(all)} ${done}`;
      const answer = await post("/" + action, { ...given, ...filter, [side]: from, max: Math.min(STEP, left) });
      sum.done += answer.done;
      sum.others += answer.others;
      sum.examples.push(...answer.examples);
      from = answer.next;
      bar.value = sum.done + sum.others;
    }
  } catch (error) {
    trouble = ` Then it failed: ${errorText(error)}`;
  }
  report(
    `${count(sum.done, "message")} ${sum.done === 1 ? "was" : "were"} ${done}.`,
    sum.others > 0 && [
      ` ${count(sum.others)} had changed meanwhile or could not be changed, and ${sum.others === 1 ? "is" : "are"} as before: `,
      sum.examples.slice(0, 5).map(({ id }) => [el("a", { href: "#/" + id }, `row ${id}`), " "]),
    ],
    stopped && " Stopped; the others are as before.",
    trouble,
  );
}

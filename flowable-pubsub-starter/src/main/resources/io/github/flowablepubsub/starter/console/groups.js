/** Unfinished messages by channel, state and reason, with bulk operations. */
import { session } from "./api.js";
import { changeMatching } from "./bulk.js";
import { address } from "./filter.js";
import { ago, badge, count, el, time, word } from "./page.js";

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
    el("a", { href: address("/messages", filter), class: "number", "aria-label": `${count(group.messages, "message")}: ${name}` }, count(group.messages)),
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
          el("button", { click: () => changeMatching("retry", filter), "aria-label": `Retry all: ${name}` }, "Retry all"),
          el("button", { click: () => changeMatching("discard", filter), "aria-label": `Discard all: ${name}` }, "Discard all"),
        ),
    ),
  );
}

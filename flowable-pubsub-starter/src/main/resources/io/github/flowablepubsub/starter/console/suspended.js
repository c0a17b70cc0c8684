/** Suspended instances. Only Flowable's own tools activate them. */
import { get } from "./api.js";
import { count, el, fill, orderLink, table } from "./page.js";

const ADVICE = "Activate them in Flowable. Until then, they receive no message.";

/** @param {HTMLElement} view */
export function suspendedView(view) {
  return fill(view, get("/instances/suspended?limit=200"), (/** @type {Suspended} */ suspended) => [
    el("h2", {}, count(suspended.count, "suspended instance")),
    suspended.count > 0 && [el("p", { class: "pages" }, ADVICE), showInstances(suspended)],
  ]);
}

/** @param {Suspended} suspended */
function showInstances({ count: total, instances }) {
  return [
    table("Suspended instances", ["Instance", "Process"], instances.map(({ id, process, key }) => [orderLink(id, key), process])),
    total > instances.length && el("p", { class: "quiet" }, `These are the oldest ${instances.length} of ${count(total)}.`),
  ];
}

/**
 * @param {Suspended} suspended
 * @returns {Problem[]}
 */
export function suspendedProblems(suspended) {
  const href = "#/suspended";
  const processes = [...new Set(suspended.instances.map(({ process }) => process))];
  /** @type {Problem} */
  const problem = {
    severity: "STALLED",
    count: suspended.count,
    href,
    name: "Suspended instances",
    what: "Suspended instance",
    cause: ADVICE,
    where: [processes[0], processes.slice(1).join(", ")],
    details: async () => showInstances(suspended),
    action: el("a", { href }, "Show the instances"),
  };
  return suspended.count > 0 ? [problem] : [];
}

/** The asynchronous steps that an instance has reached, and whose jobs were deleted before they ran. */
import { count, phrase } from "../text/phrases.js";

const MAX_STEPS = 5;
export const DROPPED_ADVICE =
  "A failed or cancelled attempt may still have done the work, so check your own systems. " +
  "Follow “A job was cancelled” in the manual.";

/**
 * The facts that stand below any headline.
 * @param {Facts} facts
 * @returns {Phrase[]}
 */
export function findDroppedSteps({ entries, order }) {
  const steps = entries.filter((entry) => entry.kind === "DROPPED");
  const facts = steps
    .slice(0, MAX_STEPS)
    .map((step) => phrase`${describeDropped(step, order)}, and no job is left for that.`);
  return steps.length > MAX_STEPS ? [...facts, "The timeline has more such steps."] : facts;
}

/**
 * @param {Extract<Entry, { kind: "DROPPED" }>} step
 * @param {Order} order
 */
export function describeDropped({ instance, activity, count: missing }, order) {
  return phrase`${order.link(instance)} reached the step “${order.activity(instance, activity)}”
    ${missing === 1 ? "once" : count(missing, "time")} without running it`;
}

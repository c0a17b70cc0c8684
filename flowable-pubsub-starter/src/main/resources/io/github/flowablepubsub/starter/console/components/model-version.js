/** Marks the instances that run an older version of their model. */
import { el } from "./dom.js";

/**
 * "version 2 of 3", or "versions 2, 3 of 3" for a group. Nothing if all run the latest version.
 * @param {...(ModelVersion | undefined)} versions of one model, in ascending order
 */
export function showOlderVersion(...versions) {
  const known = versions.filter((version) => version !== undefined);
  if (known.every(({ number, latest }) => number === latest)) {
    return null;
  }
  const numbers = known.map(({ number }) => number).join(", ");
  const text = `${known.length === 1 ? "version" : "versions"} ${numbers} of ${known[0].latest}`;
  return [" ", el("span", { class: "version" }, `(${text})`)];
}

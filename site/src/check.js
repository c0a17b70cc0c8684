import { readdirSync, readFileSync } from "node:fs";
import { join, relative, sep } from "node:path";

/** Stands for the site's own host while addresses are resolved. */
const ORIGIN = "https://site.invalid";

/**
 * Checks the built site for dead links and anchors, and for files that a page would load from another host. VitePress's
 * own check knows neither anchors nor downloads.
 *
 * @param {string} directory
 * @param {string} base the path below which the site is served, with a slash at both ends
 * @returns {string[]} the problems
 */
export function checkSite(directory, base) {
  const files = readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));
  const contents = new Map(
    files.map((file) => [
      base + relative(directory, file).replaceAll(sep, "/"),
      file.endsWith(".html") ? readFileSync(file, "utf8") : "",
    ]),
  );

  /** @type {Set<string>} */
  const problems = new Set();
  for (const [page, html] of contents) {
    for (const [, tag, address] of html.matchAll(/<(\w+)\s(?:[^>]*?\s)?(?:href|src)="([^"]*)"/g)) {
      const url = new URL(address, ORIGIN + page);
      if (url.origin === ORIGIN) {
        const target = contents.get(decodeURI(url.pathname).replace(/\/$/, "/index.html"));
        if (target === undefined) {
          problems.add(`${page}: dead link ${address}`);
        } else if (url.hash && !target.includes(` id="${decodeURIComponent(url.hash.slice(1))}"`)) {
          problems.add(`${page}: dead anchor ${address}`);
        }
      } else if (tag !== "a" && url.protocol !== "data:") {
        problems.add(`${page}: loads ${address} from another host`);
      }
    }
  }
  return [...problems];
}

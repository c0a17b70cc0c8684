import { statSync } from "node:fs";
import { join, posix } from "node:path";
import { routeOf } from "./pages.js";
import { ROOT } from "./repository.js";

/** Users copy the manual's own files, and the models of the example projects. */
const DOWNLOAD = /^docs\/|\.(bpmn|bpmn20\.xml|channel|event)$/;

/** Users also copy the source files that their pages link to. Contributors read such files in the repository. */
const SOURCE = /\.(java|gradle|properties|xml)$/;

/** @typedef {{ pages: Set<string>, repository: { url: string, revision: string } }} Site */

/**
 * Returns where a link that was written for GitHub leads on the site: to a page, a download, or the repository.
 *
 * @param {string} href
 * @param {string} page the path of the page that has the link
 * @param {Site} site
 * @returns {{ href: string, download?: string }} `download` is the path of a file that the site must serve
 */
export function resolveLink(href, page, { pages, repository }) {
  if (/^(#|[a-z]+:)/i.test(href)) {
    return { href };
  }
  const [, path, anchor] = /^([^#]*)(.*)$/.exec(href) ?? [];
  const file = posix.join(posix.dirname(page), decodeURI(path));
  const found = statSync(join(ROOT, file), { throwIfNoEntry: false });
  if (!found) {
    throw new Error(`${page} links to ${href}, which does not exist`);
  }
  if (pages.has(file)) {
    return { href: routeOf(file) + anchor };
  }
  const isCopied = DOWNLOAD.test(file) || (SOURCE.test(file) && !anchor && !/^(docs\/)?contributing\b/i.test(page));
  if (found.isFile() && isCopied && !file.endsWith(".md")) {
    return { href: path, download: file };
  }
  return { href: `${repository.url}/${found.isFile() ? "blob" : "tree"}/${repository.revision}/${file}${anchor}` };
}

/**
 * Makes the renderer resolve each link.
 *
 * @param {import("vitepress").MarkdownRenderer} md
 * @param {Site} site
 * @param {Set<string>} downloads receives the files that the site must serve
 */
export function linkPlugin(md, site, downloads) {
  md.core.ruler.push("repository-links", ({ tokens, env }) => {
    for (const link of tokens.flatMap((block) => block.children ?? []).filter(({ type }) => type === "link_open")) {
      // A README has been renamed by now, but its folder is the same.
      const { href, download } = resolveLink(link.attrGet("href") ?? "", env.relativePath, site);
      link.attrSet("href", href);
      if (download) {
        link.attrSet("download", posix.basename(download));
        downloads.add(download);
      }
    }
  });
}

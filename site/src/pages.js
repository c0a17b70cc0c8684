import { posix } from "node:path";

/** The one list of pages, relative to the root of the repository. */
export const INDEX = "docs/README.md";

/** @typedef {{ text: string, link: string, collapsed?: boolean, items?: Entry[] }} Entry */
/** @typedef {{ text: string, collapsed: boolean, items: Entry[] }} Section */

/**
 * Returns the name under which the site builds a page. As on GitHub, a README is the page of its folder.
 *
 * @param {string} file
 */
export function builtAs(file) {
  return file.replace(/(^|\/)README\.md$/, "$1index.md");
}

/**
 * Returns the address of a page within the site.
 *
 * @param {string} file the page's path in the repository
 */
export function routeOf(file) {
  return `/${builtAs(file)}`.replace(/\/index\.md$/, "/").replace(/\.md$/, ".html");
}

/**
 * Reads the index. Each heading is a section of the sidebar, and the link that begins a list item is a page.
 *
 * @param {string} markdown
 * @returns {{ sidebar: Section[], pages: Set<string> }} the pages are paths in the repository
 */
export function readIndex(markdown) {
  /** @type {Section[]} */
  const sidebar = [];
  const pages = new Set([INDEX]);
  for (const line of markdown.split("\n")) {
    if (line.startsWith("## ")) {
      // VitePress expands the section of the current page.
      sidebar.push({ text: line.slice(3), collapsed: sidebar.length > 0, items: [] });
    } else if (/^\s*[*-] /.test(line)) {
      const [, indent, text, href] = /^( *)\* \[(.+?)]\(([^)#]+\.md)\): \S/.exec(line) ?? [];
      const section = sidebar.at(-1);
      if (!href || !section) {
        throw new Error(`${INDEX}: write "* [Title](page.md): one line" below a heading, instead of "${line}"`);
      }
      const file = posix.join(posix.dirname(INDEX), href);
      const entry = { text, link: routeOf(file) };
      const parent = indent ? section.items.at(-1) : undefined;
      if (parent) {
        parent.collapsed = true;
        (parent.items ??= []).push(entry);
      } else {
        section.items.push(entry);
      }
      pages.add(file);
    }
  }
  return { sidebar, pages };
}

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { checkSite } from "../src/check.js";

/**
 * Checks a site below `/manual/` that has this page, an index and a download.
 *
 * @param {string} html
 */
function problemsOf(html) {
  const directory = mkdtempSync(join(tmpdir(), "site-"));
  try {
    writeFileSync(join(directory, "page.html"), html);
    writeFileSync(join(directory, "index.html"), '<h2 id="usage">Usage</h2>');
    writeFileSync(join(directory, "order.bpmn"), "");
    return checkSite(directory, "/manual/");
  } finally {
    rmSync(directory, { recursive: true });
  }
}

test("links to pages, anchors, downloads and other hosts pass", () => {
  const links = ["/manual/#usage", "#top", "order.bpmn", "https://example.com/#any"];
  assert.deepEqual(problemsOf(`<h1 id="top">${links.map((href) => `<a href="${href}">`).join("")}`), []);
});

test("dead links and anchors are reported", () => {
  assert.deepEqual(problemsOf('<a class="x" href="gone.html"><a href="/#usage"><a href="./#use"><a href="#usage">'), [
    "/manual/page.html: dead link gone.html",
    "/manual/page.html: dead link /#usage",
    "/manual/page.html: dead anchor ./#use",
    "/manual/page.html: dead anchor #usage",
  ]);
});

test("images and styles from another host are reported", () => {
  assert.deepEqual(problemsOf('<img src="data:,"><img src="//example.com/a.png"><link href="https://example.com/b">'), [
    "/manual/page.html: loads //example.com/a.png from another host",
    "/manual/page.html: loads https://example.com/b from another host",
  ]);
});

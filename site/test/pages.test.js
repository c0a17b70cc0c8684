import assert from "node:assert/strict";
import { test } from "node:test";
import { readIndex } from "../src/pages.js";

test("headings become sections, and an indented page belongs to the page above it", () => {
  const { sidebar } = readIndex("## Start\n* [Home](../README.md): see [b](b.md).\n  * [Rules](rules.md): all.\n");

  const home = { text: "Home", link: "/", collapsed: true, items: [{ text: "Rules", link: "/docs/rules.html" }] };
  assert.deepEqual(sidebar, [{ text: "Start", collapsed: false, items: [home] }]);
});

test("a list item of another form is an error, so that no page drops out of the sidebar", () => {
  assert.throws(() => readIndex("## Start\n- [Rules](rules.md)\n"), /instead of "- \[Rules]/);
});

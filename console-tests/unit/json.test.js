import * as fc from "fast-check";
import assert from "node:assert/strict";
import { test } from "node:test";
import { indentJson } from "./console.js";

test("JSON is indented as by JSON.stringify", () => {
  const property = fc.property(fc.jsonValue(), (value) => {
    assert.equal(indentJson(JSON.stringify(value)), JSON.stringify(value, null, 2));
  });
  fc.assert(property, { seed: 1, numRuns: 500 });
});

test("numbers keep their digits", () => {
  assert.equal(indentJson("[12345678901234567890, 1.10,1E+3]"), "[\n  12345678901234567890,\n  1.10,\n  1E+3\n]");
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { localTime } from "./console.js";

test("a time has its day unless that is today, and its year unless that is this year", (context) => {
  context.mock.timers.enable({ apis: ["Date"], now: new Date("2026-03-01T12:00:00") });

  assert.equal(localTime("2026-03-01T08:30:00"), "08:30:00");
  assert.equal(localTime("2026-12-31T23:59:59"), "31 Dec, 23:59:59");
  assert.equal(localTime("2036-03-01T08:30:00"), "1 Mar 2036, 08:30:00");
  assert.equal(localTime("2025-12-31T23:59:59"), "31 Dec 2025, 23:59:59");
});

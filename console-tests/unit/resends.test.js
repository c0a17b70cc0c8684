import assert from "node:assert/strict";
import { test } from "node:test";
import { diagnose } from "./console.js";
import { at, explanation, facts, instance, message, read } from "./facts.js";

test("a suspected resend after the end of an instance calls for no refund", () => {
  const ended = { instances: [instance({ status: "ENDED", ended: at(10) })], waiting: [] };
  const resend = message({ id: 2, diagnosis: explanation({ mayRepeat: 1 }) });

  assert.equal(read(diagnose(facts({ ...ended, messages: [resend] })).next), "Its cause. Its next step.");
  assert.equal(diagnose(facts({ ...ended, messages: [resend, message({ id: 3 })] })).about, 3);
});

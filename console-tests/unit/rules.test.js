/** Checks on generated orders what must hold for every verdict. SEED=7 generates other orders. */
import * as fc from "fast-check";
import assert from "node:assert/strict";
import { test } from "node:test";
import { diagnose, VERDICTS } from "./console.js";
import { read } from "./facts.js";
import { orders } from "./generated-facts.js";

const RUNS = { seed: Number(process.env.SEED ?? 1), numRuns: 5000 };
const RIGHTS = {
  enter: "mayEdit",
  discard: "mayWrite",
  retrySend: "mayWrite",
  retryJob: "mayRetryJobs",
  resume: "mayPause",
  removeToken: "mayRemoveTokens",
};

function forAllOrders(check) {
  const property = fc.property(orders, ({ facts, inbox }) => {
    const diagnosis = diagnose(facts) ?? { actions: [], otherProblems: [] };
    const buttons = [diagnosis.advised, ...diagnosis.actions].filter((action) => action?.kind);
    check({ facts, inbox, diagnosis, buttons });
  });
  fc.assert(property, RUNS);
}

test("no diagnosis throws or prints a missing value, and every verdict occurs", () => {
  const unseen = new Set(VERDICTS);
  forAllOrders(({ facts, diagnosis: { why, next, notes, deadlines, possibleCauses, otherProblems } }) => {
    unseen.delete(VERDICTS.find((verdict) => verdict(facts)));
    const text = read([why, next, notes, deadlines, possibleCauses, otherProblems.map(({ fact }) => fact)]);
    assert.doesNotMatch(text, /undefined|false|NaN|\[object/);
    assert.doesNotMatch(text, /book/, "not every process books");
  });
  assert.deepEqual([...unseen], []);
});

test("if the inbox has a message with a wait's event and key, it is named, and entering is not recommended", () => {
  let seen = 0;
  forAllOrders(({ inbox, diagnosis, buttons }) => {
    for (const { wait } of buttons.filter(({ kind }) => kind === "enter")) {
      const same = inbox.filter(
        ({ event, correlationKey }) => correlationKey && event === wait.event && correlationKey === wait.correlationKey,
      );
      if (same.length > 0) {
        seen++;
        assert.notEqual(diagnosis.advised?.kind, "enter");
        assert.doesNotMatch(read(diagnosis.next), /you can enter/);
        assert.ok(same.some(({ id }) => JSON.stringify(diagnosis.notes).includes(`"#/${id}"`)));
      }
    }
  });
  assert.ok(seen > 0);
});

test("nobody is offered an action that they may not take", () => {
  forAllOrders(({ facts, diagnosis, buttons }) => {
    for (const { kind, wait, job, send, token } of buttons) {
      assert.ok(facts.rights[RIGHTS[kind]], kind);
      assert.ok(!wait?.nullKey && !wait?.byLookup && !token?.obstacle);
      assert.ok(!["RETRYING", "SUSPENDED", "PENDING"].includes((job ?? send)?.state));
    }
    if (read(diagnosis.next).includes("you can enter")) {
      assert.ok(
        buttons.some(({ kind }) => kind === "enter"),
        "the text offers what no button does",
      );
    }
  });
});

test("each problem is the headline or is listed", () => {
  forAllOrders(({ facts, inbox, diagnosis: { about, otherProblems } }) => {
    const rows = (matches) => inbox.filter(matches).map(({ id }) => id);
    const unfinished = inbox.filter(({ state }) => state !== "DONE" && state !== "DISCARDED");
    const needed = [...unfinished, ...facts.waiting.filter(({ optional }) => !optional)].map(({ channel }) => channel);
    const suspended = facts.instances.filter(({ status }) => status === "SUSPENDED");
    const problems = {
      "stuck instance": facts.instances.filter(({ id }) => facts.withoutToken.includes(id)),
      "parked message": rows(({ state }) => state === "PARKED"),
      "failing message": rows(({ reason }) => reason === "PROCESS_FAILED"),
      "failed job": facts.failedJobs,
      "failed send": facts.unsent.filter(({ state }) => state !== "PENDING"),
      "unfinished job": facts.pendingJobs.filter(({ late }) => late),
      "paused channel": facts.pauses.filter(({ channel }) => needed.includes(channel) || needed.includes("")),
      suspension: suspended.length > 0 ? suspended : rows(({ reason }) => reason === "SUSPENDED"),
      "discarded message": facts.discards.map(({ message }) => message.id),
    };
    const named = [about, ...otherProblems.map((problem) => problem.about)];
    for (const [kind, subjects] of Object.entries(problems)) {
      const { length } = subjects.filter((subject) => !named.includes(subject));
      assert.ok(
        length === 0 || otherProblems.some(({ fact }) => read(fact).startsWith(`And ${length} more ${kind}`)),
        kind,
      );
    }
  });
});

test("an order is not calm while its table of waits shows a problem", () => {
  forAllOrders(({ facts: { waiting, tokens }, diagnosis }) => {
    const troubled =
      tokens.length > 0 || waiting.some(({ overdue, nullKey, optional }) => overdue || (nullKey && !optional));
    assert.ok(!troubled || !diagnosis.calm);
  });
});

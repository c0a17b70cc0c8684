import assert from "node:assert/strict";
import { test } from "node:test";
import { diagnose, VERDICTS } from "./console.js";
import {
  at,
  delivery,
  facts,
  instance,
  job,
  message,
  pause,
  pendingJob,
  read,
  READER,
  send,
  strays,
  token,
  wait,
} from "./facts.js";

const ended = { instances: [instance({ status: "ENDED", ended: at(10) })], waiting: [] };
const overdue = wait({ overdue: true, expectedBy: at(12) });
const parked = message({ state: "PARKED", reason: "UNREADABLE" });
const copy = message({ state: "PARKED", reason: "DUPLICATE_CONFLICT", deliveredCopies: [2] });
const queued = message({ state: "OPEN", reason: undefined });
const discarded = message({ state: "DISCARDED", by: "erika" });
const blocked = token({ obstacle: "A join needs it" });

/** For each verdict: facts to which it applies, what it says and advises, and a change with which it declines. */
const CASES = {
  surplusToken: {
    given: { tokens: [token()] },
    headline: "2 tokens wait at “pay” for the same message.",
    advised: "removeToken",
    unless: { tokens: [blocked] },
  },
  strandedInstance: {
    given: { withoutToken: ["i1"], waiting: [] },
    headline: "Order has no token left in its process or in a sub-process, so it is stuck.",
    unless: { withoutToken: [] },
  },
  missedMessage: {
    given: {
      waiting: [],
      messages: [message()],
      entries: [{ kind: "MISSED", row: 1, at: at(12), instance: "i1", activity: "pay" }],
    },
    headline: "The message paid came before the wait ended, but was not delivered.",
    unless: { waiting: [wait()] },
  },
  lateMessage: {
    given: { ...ended, messages: [message()] },
    headline: "The message paid came after the end of this instance.",
    unless: { instances: [instance()] },
  },
  secondAnswer: {
    given: { messages: [{ ...parked, reason: "AMBIGUOUS" }], entries: delivery(2, 12) },
    headline: "The message paid is parked, and another with its key has been delivered since.",
    advised: "discard",
    unless: { entries: delivery(2, 9) },
  },
  parkedMessage: {
    given: { messages: [parked] },
    headline: "The message paid has arrived, but is parked.",
    advised: "#/1",
    unless: { messages: [copy] },
  },
  failingMessage: {
    given: { messages: [{ ...queued, reason: "PROCESS_FAILED" }] },
    headline: "The message paid has arrived, but its delivery fails.",
    advised: "#/1",
    unless: { messages: [queued] },
  },
  failedJob: {
    given: { failedJobs: [job()] },
    headline: "The step “Book” has failed, and is out of retries.",
    advised: "retryJob",
    unless: { failedJobs: [], pendingJobs: [pendingJob()] },
  },
  failedSend: {
    given: { unsent: [send({ nextAttempt: at(13) })] },
    headline: "Sending invoiced to out has failed, and is retried at 13:00.",
    advised: "retrySend",
    unless: { unsent: [send({ state: "PENDING" })] },
  },
  lateJob: {
    given: { pendingJobs: [pendingJob()], messages: [copy] },
    headline: "The step “Book” has been due since 11:00.",
    unless: { pendingJobs: [pendingJob({ late: false })] },
  },
  parkedCopy: {
    given: { messages: [copy] },
    headline: "The message paid has arrived, but is parked.",
    advised: "#/1",
    unless: { messages: [parked] },
  },
  pausedChannel: {
    given: { pauses: [pause()], waiting: [overdue] },
    headline: "The channel payments is paused, so the message paid can't be delivered.",
    advised: "resume",
    unless: { pauses: [pause({ channelTenant: "acme" })] },
  },
  suspension: {
    given: { instances: [instance({ status: "SUSPENDED" })] },
    headline: "Order is suspended.",
    unless: { instances: [instance()] },
  },
  nullKey: {
    given: { waiting: [wait({ nullKey: true })] },
    headline: "No message paid can match, because the instance waits with a null key.",
    unless: { waiting: [wait({ nullKey: true, optional: true })] },
  },
  overdueAtLookup: {
    given: {
      waiting: [{ ...overdue, byLookup: true, event: "refused or paid", events: ["refused", "paid"] }],
      messages: [message()],
    },
    headline: "The message paid has arrived, but the look-up has found no receiver for it.",
    advised: "#/1",
    unless: { messages: [queued] },
  },
  queuedMessage: {
    given: { messages: [queued], waiting: [overdue] },
    headline: "The message paid has arrived, and waits for its delivery.",
    unless: { messages: [message({ event: "shipped" })] },
  },
  blockedToken: {
    given: { tokens: [blocked] },
    headline: "2 tokens wait at “pay” for the same message.",
    unless: { tokens: [token()] },
  },
  deliveredElsewhere: {
    given: { entries: delivery(2, 11, "i2"), waiting: [overdue] },
    headline: "This instance waits for the message paid, but one was delivered to another receiver.",
    unless: { entries: delivery(2, 9, "i2") },
  },
  discardedMessage: {
    given: { discards: [{ message: discarded }] },
    headline: "This instance waits for the message paid, but one was discarded.",
    unless: { discards: [{ message: discarded, deliveredCopy: 2 }] },
  },
  otherMessageThanOverdue: {
    given: { waiting: [overdue], messages: [message({ correlationKey: "P-2" })] },
    headline: "The message paid for P-2 has arrived, but the instance waits for another one.",
    advised: "#/1",
    unless: { waiting: [wait()] },
  },
  overdueMessage: {
    given: { waiting: [overdue] },
    headline: "The message paid has been overdue since 12:00.",
    advised: "enter",
    unless: { waiting: [wait()] },
  },
  ordinaryWait: {
    given: { waiting: [wait(), wait({ activity: "payAgain" })] },
    headline: "This instance waits for the message paid.",
    unless: ended,
  },
  withoutRunningInstance: {
    given: ended,
    headline: "Order ended at 10:00.",
    unless: { instances: [] },
  },
};

for (const verdict of VERDICTS) {
  const { given, headline, advised, unless } = CASES[verdict.name] ?? assert.fail(`Add a case for ${verdict.name}`);

  test(`${verdict.name} applies`, () => {
    const diagnosis = diagnose(facts(given));
    const first = VERDICTS.find((each) => each(facts(given)));
    assert.equal(first, verdict);
    assert.equal(read(diagnosis.why), headline);
    assert.equal(diagnosis.advised?.kind ?? diagnosis.advised?.href, advised);
    assert.deepEqual(structuredClone(diagnosis), diagnosis, "plain data");
  });

  test(`${verdict.name} declines`, () => {
    assert.equal(verdict(facts({ ...given, ...unless })), undefined);
  });
}

const givenFor = (name) => CASES[name].given;
const missed = givenFor("missedMessage");
const expired = message({ state: "PARKED" });
const ambiguous = givenFor("secondAnswer");
const atLookup = givenFor("overdueAtLookup").waiting[0];
const JOBS = ["failedJob", "failedSend", "lateJob"];
const BLOCKS = ["pausedChannel", "suspension", "nullKey"];
const ARRIVALS = ["queuedMessage", "blockedToken", "deliveredElsewhere", "discardedMessage", "otherMessageThanOverdue"];

/**
 * For each reason in VERDICTS: the verdicts that go first, those that they go before, and facts to which both apply.
 * The default is the facts of both cases together.
 */
const PRECEDENCE = [
  [["surplusToken"], ["strandedInstance", "missedMessage", "secondAnswer", "parkedMessage", "failingMessage"]],
  [["surplusToken"], ["parkedCopy", ...JOBS, ...BLOCKS, ...ARRIVALS, "overdueMessage"]],
  [["strandedInstance"], ["missedMessage", "parkedMessage", "overdueMessage", "ordinaryWait"]],
  [["missedMessage"], ["lateMessage", "parkedMessage"], { ...missed, ...ended, messages: [expired] }],
  [["lateMessage"], ["parkedMessage", "withoutRunningInstance"], { ...ended, messages: [expired] }],
  [["secondAnswer"], ["parkedMessage"], ambiguous],
  [["secondAnswer"], ["parkedCopy"], { ...ambiguous, messages: [{ ...copy, reason: "AMBIGUOUS" }] }],
  [["parkedMessage"], ["failingMessage"]],
  [["parkedMessage", "failingMessage"], JOBS],
  [["failedJob", "failedSend"], ["lateJob"]],
  [JOBS, ["parkedCopy"]],
  [
    ["parkedMessage", "failingMessage", ...JOBS, "parkedCopy"],
    [...BLOCKS, "queuedMessage", "overdueMessage"],
  ],
  [BLOCKS, ["queuedMessage", "overdueMessage", "ordinaryWait"]],
  [["pausedChannel"], ["overdueAtLookup"], { pauses: [pause()], waiting: [atLookup] }],
  [["suspension", "nullKey"], ["overdueAtLookup"]],
  [["overdueAtLookup"], ["queuedMessage"], { waiting: [atLookup, wait()], messages: [message()] }],
  [["overdueAtLookup"], ["otherMessageThanOverdue", "overdueMessage"]],
  [["queuedMessage"], ARRIVALS.slice(1)],
  [["blockedToken"], ["deliveredElsewhere", "discardedMessage"]],
  [["deliveredElsewhere"], ["discardedMessage"]],
  [["deliveredElsewhere", "discardedMessage"], ["otherMessageThanOverdue"]],
  [ARRIVALS, ["overdueMessage", "ordinaryWait"]],
  [["overdueMessage"], ["ordinaryWait"]],
  [["ordinaryWait"], ["withoutRunningInstance"], { messages: [message({ event: "shipped" })] }],
];

function together(first, second) {
  const joined = Object.entries(first).map(([name, items]) => [name, [...items, ...(second[name] ?? [])]]);
  return { ...second, ...Object.fromEntries(joined) };
}

for (const [winners, losers, given] of PRECEDENCE) {
  for (const winner of winners) {
    test(`${winner} goes before ${losers.join(", ")}`, () => {
      for (const loser of losers) {
        const both = facts(given ?? together(givenFor(winner), givenFor(loser)));
        const [first, ...others] = VERDICTS.filter((verdict) => verdict(both)).map(({ name }) => name);
        assert.equal(first, winner);
        assert.ok(others.includes(loser), `${loser} applies too`);
      }
    });
  }
}

test("an instance without a token names its caller and the manual's entry, and gets no button", () => {
  const instances = [instance(), instance({ id: "i2", name: "Payment", caller: "i1" })];
  const { why, next, advised, actions, calm } = diagnose(facts({ instances, waiting: [], withoutToken: ["i2"] }));
  assert.equal(read(why), "Payment has no token left in its process or in a sub-process, so it is stuck.");
  assert.equal(
    read(next),
    "Its caller Order waits for it. The periodic check usually ends it in five minutes. " +
      "If not, follow “An instance has no token” in the manual.",
  );
  assert.deepEqual([advised, actions, calm], [undefined, [], false]);
});

test("the headline names the join at which an instance is stranded, and no join that only waits", () => {
  const positions = [
    { activity: "outer", kind: "JOIN" },
    { activity: "join", name: "Packed and paid", kind: "JOIN" },
  ];
  const given = { instances: [instance({ positions })], waiting: [], withoutToken: ["i1"] };
  const { why, next, actions, calm } = diagnose(facts({ ...given, strandedAt: { i1: "join" } }));
  assert.match(read(why), /^Order waits at the join “Packed and paid” for a branch that will not arrive/);
  assert.equal(read(next), "Follow “An instance is stuck at a join” in the manual.");
  assert.deepEqual([actions, calm], [[], false]);
  assert.match(read(diagnose(facts({ ...given, strandedAt: {} })).why), /has no token left/);
});

test("a reader is told what entering needs, and gets only links", () => {
  const { next, advised, actions } = diagnose(facts({ waiting: [overdue], rights: READER }));
  assert.match(read(next), /needs a write role/);
  assert.equal(advised, undefined);
  assert.deepEqual(actions.map(read), ["Show unfinished messages"]);
});

test("many problems of one kind hide none of another", () => {
  const failedJobs = Array.from({ length: 8 }, () => job());
  const listed = diagnose(facts({ failedJobs, pauses: [pause()] })).otherProblems.map(({ fact }) => read(fact));
  assert.deepEqual(listed.slice(4), [
    "The step “Book” has failed.",
    "And 2 more failed jobs.",
    "The channel payments is paused.",
  ]);
});

test("entering is not advised beside a message that may be misspelt", () => {
  const misspelt = [message({ correlationKey: "a1" })];
  const { possibleCauses, advised } = diagnose(facts({ waiting: [overdue], strays: strays({ misspelt }) }));
  assert.match(read(possibleCauses), /^A message paid is waiting under the key a1\./);
  assert.equal(advised, undefined);
});

test("two instances for one key are reported once", () => {
  const { possibleCauses, calm } = diagnose(facts({ instances: [instance(), instance({ id: "i2" })] }));
  assert.equal(possibleCauses.length, 1);
  assert.match(read(possibleCauses), /^2 instances of Order run for the key A-1\./);
  assert.equal(calm, false);
});

test("instances with one name are told apart by a part of their ids", () => {
  const names = (...ids) => {
    const { order } = facts({ instances: [...ids.map((id) => instance({ id })), instance({ name: "Audit" })] });
    return ids.map((id) => read(order.link(id))).join(", ");
  };
  assert.equal(names("3fa2b1c4-a7"), "Order");
  assert.equal(names("3fa2b1c4-a7", "3fa2b1c5-a7"), "Order #3fa2b1c4, Order #3fa2b1c5");
  assert.equal(names("PRC-0194f3a2-11aa-70", "PRC-0194f3a2-11ab-70"), "Order #11aa, Order #11ab");
  assert.equal(names("250", "2501"), "Order #250, Order #2501");
  assert.equal(names("a-1", "a-2", "b-1"), "Order #a-1, Order #a-2, Order #b-1");
  assert.equal(names("a", "a-2"), "Order #a, Order #a-2");
});

test("the headline says which of two instances still waits, and which got the message", () => {
  const given = { instances: [instance(), instance({ id: "i2" })], entries: delivery(2, 11, "i2") };
  const { why, notes } = diagnose(facts(given));
  assert.match(read(why), /^Order #i1 waits for/);
  assert.match(read(notes), /reached Order A-1 #i2 \(running\)/);
});

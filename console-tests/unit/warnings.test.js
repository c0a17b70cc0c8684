import assert from "node:assert/strict";
import { test } from "node:test";
import {
  advisedAction,
  assessDelivery,
  bulkWarnings,
  checkReach,
  describeEarlierCopy,
  discardWarnings,
  retryWarnings,
} from "./console.js";
import { at, delivery, explanation, message, OPERATOR, read, READER, token, wait } from "./facts.js";

test("retry and discard warn only of the copies that can still be delivered", () => {
  const copies = [
    { row: 2, state: "WAITING", correlationKey: "A-2" },
    { row: 3, state: "DISCARDED" },
  ];
  const conflict = message({ diagnosis: explanation({ copies }) });
  assert.match(
    read(retryWarnings(conflict)),
    /^The other message, for A-2, can still be delivered\..*processed twice\.$/,
  );
  assert.deepEqual(discardWarnings(conflict).map(read), [
    "The other message, for A-2, can still be delivered. This does not discard it.",
  ]);
});

test("a bulk retry warns of a dead node only for parked messages", () => {
  assert.match(read(bulkWarnings("retry", [{ state: "PARKED", reason: "IN_WORK" }])), /may have died/);
  assert.deepEqual(bulkWarnings("retry", [{ state: "OPEN", reason: "IN_WORK" }]), []);
});

test("a bulk retry warns in general only of the copies that it can't find", () => {
  const kinds = [{ state: "PARKED", reason: "UNREADABLE" }];
  const warnings = (copies) => read(bulkWarnings("retry", kinds, { unchecked: [], leftOut: [], ...copies }));
  assert.doesNotMatch(warnings({}), /twice/);
  assert.match(warnings({ unchecked: [1, 2, 3, 4], leftOut: [4] }), /whether 3 messages.*processed twice/);
  assert.match(warnings({ withoutDeduplicationKey: true }), /processed twice if a resend is still in Pub.Sub/);
});

test("a delivery offers to remove the other token, or says why it can't", () => {
  assert.equal(assessDelivery(message(), "e2", [token()], OPERATOR).mayRemoveTwins, true);
  assert.match(read(assessDelivery(message(), "e2", [token()], READER).consequences), /needs a write role\.$/);
  const blocked = assessDelivery(message(), "e2", [token({ obstacle: "A join needs it" })], OPERATOR);
  assert.match(read(blocked.consequences), /A join needs it\.$/);
});

test("an entered message must reach its wait", () => {
  assert.equal(checkReach({ events: [{ receivers: [{ id: "s1" }] }] }, wait()).problem, undefined);
  assert.match(checkReach({ events: [{ receivers: [{ id: "s2" }] }] }, wait()).problem, /does not match the wait/);
});

test("only a wait that has got the other message is marked with it", () => {
  const mark = (own, ...siblings) => {
    const candidates = [own, ...siblings].map((each) => ({ instance: "i1", activity: "pay", since: at(10), ...each }));
    const diagnosis = explanation({ copies: [{ row: 2 }] });
    const timelines = [{ entries: [...delivery(2, 11), ...delivery(3, 9)] }];
    return describeEarlierCopy(candidates[0], message({ diagnosis, candidates, timelines }));
  };
  assert.equal(mark({}), undefined);
  assert.equal(mark({ nonInterrupting: true }), "Has received the other message.");
  assert.equal(mark({ nonInterrupting: true }, {}), undefined);
  assert.equal(mark({ nonInterrupting: true, activity: "other" }), undefined);
  assert.match(mark({ since: at(11) }), /^Its instance received the other message before this wait began/);
  assert.equal(mark({ since: at(12), instance: "i2" }), undefined);
});

test("no action is advised for a conflict", () => {
  assert.equal(advisedAction({ state: "PARKED", reason: "UNREADABLE" }), "edit");
  assert.equal(advisedAction({ state: "PARKED", reason: "DUPLICATE_CONFLICT" }), undefined);
});

test("no action is advised for a leftover, and both bulk actions name their risk", () => {
  const leftover = { state: "PARKED", reason: "LEFTOVER" };
  assert.equal(advisedAction(leftover), undefined);
  assert.match(JSON.stringify(bulkWarnings("retry", [leftover])), /earlier ones.*only if the list is filtered/);
  assert.match(JSON.stringify(bulkWarnings("discard", [leftover])), /meant for the new instance/);
});

test("the retry of a leftover names the instance that would get it", () => {
  const diagnosis = explanation({ nextStep: "A retry delivers it to instance 8." });
  const leftover = message({ state: "PARKED", reason: "LEFTOVER", diagnosis });
  const candidates = [{ receiver: "70", instance: "7" }];
  assert.match(read(retryWarnings({ ...leftover, candidates })), /^Instance 7 gets this message, although/);
  assert.match(read(retryWarnings(leftover)), /earlier instance\. A retry delivers it to instance 8\.$/);
  assert.deepEqual(retryWarnings({ ...leftover, reason: "AMBIGUOUS", candidates }), []);
});

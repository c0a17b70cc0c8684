/** The facts below a headline, which do not depend on its verdict. */
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  awaitedDiscards,
  diagnose,
  DROPPED_ADVICE,
  entryWarnings,
  retryWarnings,
  withDroppedSteps,
} from "./console.js";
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
  received,
  strays,
  wait,
} from "./facts.js";

const instances = [instance(), instance({ id: "old", status: "CANCELLED", ended: at(9) })];
const booked = { instances, entries: delivery(2, 8, "old") };
const inboxMessages = [{ row: 2, state: "DONE", receivedAt: at(8) }];
const restarted = { ...booked, waiting: [wait({ overdue: true, inboxMessages })] };
const copy = message({ state: "PARKED", reason: "DUPLICATE_CONFLICT", deliveredCopies: [2] });
const CANCELLED = /reached Order A-1 #old \(cancelled\)\./;

test("a restarted order names its delivered payment, and entering stays possible", () => {
  const { advised, actions, notes } = diagnose(facts(restarted));
  assert.equal(advised, undefined);
  assert.equal(actions[0].kind, "enter");
  assert.match(read(notes), /^A message paid came at 08:00, and was delivered\./);
  assert.match(read(notes), CANCELLED);
});

test("a delivered copy comes with the status of its instance", () => {
  const situations = [
    { ...booked, waiting: [wait({ inboxMessages })] },
    { ...booked, messages: [copy] },
    { messages: [copy], otherTimelines: [booked] },
    { instances, entries: delivery(2, 11, "old") },
    { instances, entries: delivery(2, 12, "old"), messages: [message({ state: "PARKED", reason: "AMBIGUOUS" })] },
  ];
  situations.forEach((given) => assert.match(read(diagnose(facts(given)).notes), CANCELLED));
  const discards = [{ message: message({ state: "DISCARDED" }), deliveredCopy: 2 }];
  assert.match(read(diagnose(facts({ ...booked, discards })).otherProblems[0].fact), CANCELLED);
  assert.match(read(retryWarnings({ ...copy, timelines: [booked] })), CANCELLED);
  assert.match(read(entryWarnings(inboxMessages, [booked])), CANCELLED);
  assert.match(read(entryWarnings(inboxMessages, [{ ...booked, instances: [] }])), /old \(status not known\)/);
});

test("every headline of a restarted order warns of its delivered payment", () => {
  const waiting = [wait({ inboxMessages })];
  for (const given of [{}, { pauses: [pause()] }, { messages: [message({ state: "PARKED" })] }]) {
    assert.match(read(diagnose(facts({ ...booked, waiting, ...given })).notes), /\(cancelled\).*processed twice/);
  }
});

test("an order that waits for its next instalment names the last one, without a warning", () => {
  const { notes, calm } = diagnose(facts({ entries: delivery(2, 8), waiting: [wait({ inboxMessages })] }));
  assert.match(read(notes), /\(running\)\. Open row 2$/);
  assert.ok(calm);
});

test("the dialog names a message of each state, and advises no delivery beside a delivered one", () => {
  const [parked, discarded] = ["PARKED", "DISCARDED"].map((state, row) => ({ row, state, receivedAt: at(11) }));
  const text = read(entryWarnings([parked, discarded, ...inboxMessages], []));
  assert.match(text, /was delivered.*is parked.*was discarded/);
  assert.doesNotMatch(text, /Have it delivered/);
  assert.match(read(entryWarnings([parked], [])), /Have it delivered/);
});

test("a discarded message may be the copy of one that another order got", () => {
  const timeline = { waiting: [wait({ inboxMessages })], entries: [received(message({ state: "DISCARDED" }))] };
  assert.deepEqual(awaitedDiscards(timeline), [{ row: 1, deliveredCopy: 2 }]);
});

test("the timer stands below the headline while the wait's message is held up", () => {
  const waiting = [wait({ endingTimer: { activity: "giveUp", name: "1 hour", due: at(12) } })];
  const deadlines = (given) => diagnose(facts({ waiting, ...given })).deadlines.map(read);
  const parked = message({ state: "PARKED", reason: "NO_MATCH" });
  assert.deepEqual(deadlines({ messages: [{ ...parked, reason: "PROCESS_FAILED" }] }), [
    "The timer “1 hour” ends this wait at 12:00, unless a message that came in time is still parked.",
  ]);
  const holding = [
    { messages: [message({ state: "OPEN", reason: "PROCESS_FAILED" })] },
    { pauses: [pause()], failedJobs: [job()] },
  ];
  holding.forEach((given) => assert.deepEqual(deadlines(given), []));
  const heldUp = [
    { messages: [parked] },
    ...holding.map((given) => ({ ...given, waiting: [{ ...waiting[0], byLookup: true }] })),
    { strays: strays({ keyless: [{ filter: { channel: "payments" }, messages: 1 }] }) },
  ];
  heldUp.forEach((given) => assert.deepEqual(deadlines(given), ["The timer “1 hour” ends this wait at 12:00."]));
  assert.deepEqual(deadlines({}), []);
  assert.deepEqual(
    deadlines({ messages: [{ ...parked, event: "shipped" }], pauses: [pause({ channel: "other" })] }),
    [],
  );
  assert.deepEqual(deadlines({ messages: [parked], waiting: [...waiting, wait({ event: "shipped" })] }), [
    "At “Await payment”: The timer “1 hour” ends this wait at 12:00.",
  ]);
});

test("an unfinished job has no link to the page that lists it", () => {
  const [problem] = diagnose(facts({ messages: [copy], pendingJobs: [pendingJob({ late: false })] })).otherProblems;
  assert.equal(read(problem.fact), "The step “Book” has not finished yet.");
  assert.equal(problem.link, undefined);
});

const headlineOf = (given) => {
  const { why, deadlines, next, notes, possibleCauses } = diagnose(facts(given));
  return read([why, deadlines, next, notes, possibleCauses]);
};

test("no headline advises ending a wait, and a cancelled receiver leads to the manual", () => {
  for (const status of ["CANCELLED", "ENDED"]) {
    const instances = [instance(), instance({ id: "old", status, ended: at(12) })];
    for (const given of [restarted, { entries: delivery(2, 11, "old") }, { ...restarted, messages: [copy] }]) {
      const text = headlineOf({ ...given, instances });
      assert.doesNotMatch(text, /in Flowable/);
      assert.equal(text.includes("“An order was restarted”"), status === "CANCELLED");
    }
  }
});

test("a headline warns once of a second message, however many messages it names", () => {
  const refund = wait({ event: "refunded", inboxMessages: [{ ...inboxMessages[0], row: 3 }] });
  for (const hour of [8, 11]) {
    const entries = [...delivery(2, hour, "old"), ...delivery(3, 8, "old")];
    const text = headlineOf({ instances, entries, waiting: [...restarted.waiting, refund] });
    assert.match(text, /row 2.*row 3/);
    assert.equal(text.match(/twice/g).length, 1);
    assert.equal(text.match(/was restarted/g).length, 1);
  }
});

const endedAt = (hour, changes) =>
  wait({ endingTimer: { activity: "giveUp", due: at(hour) }, byLookup: true, ...changes });

test("a held timer is named once, with what it waits for", () => {
  const held = { job: "j", instance: "i1", activity: "giveUp", due: at(12), channel: "payments" };
  const ends = [
    [{ cause: "MESSAGE", row: 7 }, "a message that came in time is delivered"],
    [{ cause: "PARKED", row: 7 }, "a parked message that came in time is delivered or discarded"],
    [{ cause: "PAUSE" }, "channel payments is resumed, because a message may have come in time"],
    [
      { cause: "CONSUMER", channel: undefined },
      "its channel is consumed again, because a message may have come in time. Check each node's health",
    ],
    [{ cause: "BACKLOG", channel: undefined }, "its channel has caught up, because a message may have come in time"],
  ];
  for (const [hold, end] of ends) {
    const text = headlineOf({ waiting: [endedAt(12, { byLookup: false })], heldTimers: [{ ...held, ...hold }] });
    assert.ok(text.includes(`The timer “giveUp” was due at 12:00. It is held until ${end}.`), text);
    assert.equal(text.match(/The timer/g).length, 1);
  }
});

test("the three earliest timers are named, earliest first", () => {
  const { deadlines } = diagnose(facts({ waiting: [14, 12, 15, 13].map((hour) => endedAt(hour)), pauses: [pause()] }));
  assert.deepEqual(read(deadlines).match(/\d+:00/g), ["12:00", "13:00", "14:00"]);
});

test("the timers of two instances with one name say whose they are", () => {
  const twins = [instance(), instance({ id: "i2" })];
  const waiting = twins.map(({ id }) => endedAt(12, { instance: id }));
  const { deadlines } = diagnose(facts({ instances: twins, waiting, pauses: [pause()] }));
  assert.match(read(deadlines), /in Order #i1: The timer.*in Order #i2: The timer/);
});

test("a healthy wait names its timer or the time when it becomes overdue, whichever comes first", () => {
  const next = (...waiting) => read(diagnose(facts({ waiting })).next).trim();
  const byTimer = "It has waited since 10:00. The timer “giveUp” ends this wait at 12:00.";
  const overdue = "It has waited since 10:00, and becomes overdue at 11:00.";
  assert.equal(next(endedAt(12, { expectedBy: at(13) })), byTimer);
  assert.equal(next(endedAt(12)), byTimer);
  assert.equal(next(endedAt(12, { expectedBy: at(11) })), overdue);
  assert.equal(next(endedAt(12, { expectedBy: at(13) }), wait({ expectedBy: at(11) })), overdue);
  assert.match(next(endedAt(14), endedAt(12, { activity: "ship" })), /00\. At “ship”: The timer .* at 12:00\.$/);
});

test("the headline does not repeat a timer that stands below it", () => {
  const keyless = [{ filter: { channel: "payments" }, messages: 1 }];
  const text = headlineOf({ waiting: [endedAt(12, { expectedBy: at(13) })], strays: strays({ keyless }) });
  assert.deepEqual(text.match(/The timer|overdue/g), ["The timer"]);
});

test("a step that has lost its job stands below any headline, which is then not calm", () => {
  const dropped = (activity, count) => ({ at: at(11), instance: "i1", activity, count });
  const ended = { instances: [instance({ status: "ENDED", ended: at(12) })], waiting: [] };
  assert.equal(diagnose(facts(ended)).calm, true);

  const { calm, droppedSteps } = diagnose(facts({ ...ended, droppedSteps: [dropped("book", 1), dropped("mail", 2)] }));
  assert.equal(calm, false);
  assert.deepEqual(droppedSteps.map(read), [
    "Order reached the step “book” once without running it, and no job is left for that.",
    "Order reached the step “mail” 2 times without running it, and no job is left for that.",
  ]);

  const many = Array.from({ length: 6 }, (_, index) => dropped("step" + index, 1));
  assert.equal(read(diagnose(facts({ droppedSteps: many })).droppedSteps.at(-1)), "The timeline has more such steps.");
});

test("a dropped step stands between its instance's start and end, even if a delivery's clock is ahead", () => {
  const entries = Object.entries({ DELIVERED: 12, STARTED: 11, ENDED: 11, ACTION: 13 }).map(([kind, hour]) => ({
    kind,
    at: at(hour),
  }));
  const kinds = (droppedSteps) => withDroppedSteps({ entries, droppedSteps }).map(({ kind }) => kind);

  assert.deepEqual(kinds([{ at: at(11) }]), ["DELIVERED", "STARTED", "DROPPED", "ENDED", "ACTION"]);
  assert.deepEqual(kinds([]), ["DELIVERED", "STARTED", "ENDED", "ACTION"]);
});

test("the advice on a dropped step yields to that on a restarted order, because both would do the work", () => {
  assert.match(DROPPED_ADVICE, /If a new instance replaces .* follow only “An order was restarted”/);
});

test("a pause of a less likely channel counts only if the awaited message may be behind it", () => {
  const awaited = wait({ channels: ["payments", "second"] });
  const advised = (changes, given) =>
    diagnose(facts({ waiting: [awaited], pauses: [pause({ channel: "second", ...changes })], ...given })).advised?.kind;
  const overdue = { ...awaited, overdue: true };
  assert.equal(advised({ scope: "CONSUMPTION" }), "resume");
  assert.equal(advised({}, { waiting: [overdue] }), "resume");
  assert.equal(advised({}, { waiting: [{ ...overdue, optional: true }] }), "resume");
  assert.equal(advised({}), undefined);
  assert.equal(advised({ scope: "CONSUMPTION" }, { messages: [message({ state: "OPEN" })] }), undefined);
  assert.equal(advised({ channel: "other", scope: "CONSUMPTION" }, { waiting: [overdue] }), "enter");
  const heldTimers = [{ instance: "i1", activity: "giveUp", due: at(12), cause: "PAUSE", channel: "other" }];
  assert.equal(advised({ channel: "other" }, { heldTimers }), "resume");
});

test("entering is not recommended while a timer is due", () => {
  const diagnosed = (overdue, heldTimers = []) => {
    const endingTimer = { activity: "giveUp", due: at(12), overdue };
    return diagnose(facts({ waiting: [wait({ overdue: true, endingTimer })], heldTimers }));
  };
  const held = [{ instance: "i1", activity: "giveUp", due: at(12), cause: "BACKLOG", channel: "payments" }];
  assert.equal(diagnosed(false).advised.kind, "enter");
  for (const { advised, deadlines } of [diagnosed(true), diagnosed(true, held)]) {
    assert.equal(advised, undefined);
    assert.equal(read(deadlines).match(/was due at 12:00/g).length, 1);
  }
});

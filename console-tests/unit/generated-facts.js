/** Generates the facts of an order. Few events, keys and times make messages and waits meet often. */
import * as fc from "fast-check";
import { awaitedDiscards, unfinishedMessages } from "./console.js";
import * as build from "./facts.js";

/** As in order/facts.js, only the most urgent messages have their details. */
const LOADED = 5;

const oneOf = fc.constantFrom;
const rarely = oneOf(false, false, false, false, false, true);
const few = (item, maxLength = 2) =>
  fc.oneof({ arbitrary: fc.constant([]), weight: 4 }, fc.array(item, { maxLength, size: "max" }));
const time = fc.integer({ min: 8, max: 13 }).map(build.at);
const event = oneOf("paid", "paid", "refunded");
const correlationKey = oneOf("A-1", "A-1", "A-1", "P-2", undefined);
const channel = oneOf("payments", "payments", "refunds");
const owner = fc.nat(5);

const STATES = {
  OPEN: [undefined, "IN_WORK", "YIELDING", "PROCESS_FAILED"],
  WAITING: ["NO_MATCH", "NO_MATCH", "SUSPENDED", "HELD_BACK"],
  PARKED: ["NO_MATCH", "AMBIGUOUS", "UNREADABLE", "DUPLICATE_CONFLICT", undefined],
  DONE: [undefined],
  DISCARDED: [undefined, "FILTERED"],
};

const message = oneOf("DONE", ...Object.keys(STATES)).chain((state) =>
  fc.record({
    state: fc.constant(state),
    reason: oneOf(...STATES[state]),
    event,
    correlationKey,
    channel,
    receivedAt: time,
    publishedAt: time,
    by: oneOf("erika", undefined),
    missed: rarely,
    ofOtherOrder: rarely,
    owner,
  }),
);

const parts = fc.record({
  instances: fc.array(
    fc.record({
      status: oneOf("RUNNING", "RUNNING", "RUNNING", "RUNNING", "SUSPENDED", "ENDED", "CANCELLED"),
      called: rarely,
      gateway: rarely,
    }),
    { maxLength: 3 },
  ),
  waits: fc.array(
    fc.record({
      owner,
      event,
      correlationKey,
      channel: oneOf("payments", "refunds", ""),
      since: time,
      overdue: fc.boolean(),
      optional: rarely,
      nullKey: rarely,
      byLookup: rarely,
      endingTimer: oneOf(undefined, { activity: "giveUp", due: build.at(14) }),
    }),
    { maxLength: 3 },
  ),
  inbox: fc.oneof(fc.array(message, { maxLength: 2 }), fc.array(message, { maxLength: 12, size: "max" })),
  failedJobs: few(fc.record({ owner, state: oneOf("DEAD_LETTERED", "FAILING", "RETRYING", "SUSPENDED") }), 7),
  pendingJobs: few(fc.record({ owner, late: fc.boolean(), lock: oneOf("JOB", "INSTANCE", "NONE", "SILENT_NODE") })),
  unsent: few(fc.record({ owner, state: oneOf("PENDING", "FAILING", "DEAD_LETTERED") })),
  tokens: few(
    fc.record({ owner, obstacle: oneOf(undefined, "A join needs it"), leftBehindAt: oneOf(undefined, build.at(11)) }),
  ),
  paused: few(channel),
  keyless: rarely,
  withoutToken: rarely,
  rights: fc.record(Object.fromEntries(Object.keys(build.OPERATOR).map((right) => [right, fc.boolean()]))),
});

/** With nothing failed or unfinished, the verdicts at the end of the table get their turn. */
const quiet = parts.map((given) => ({
  ...given,
  inbox: given.inbox.filter(({ state }) => state === "DONE" || state === "DISCARDED"),
  failedJobs: [],
  pendingJobs: [],
  unsent: [],
  tokens: [],
  paused: [],
}));

/** The facts, and all messages of the inbox. */
export const orders = fc.oneof(parts, quiet).map((given) => {
  const instances = given.instances.map(instanceOf);
  const running = instances.filter(({ ended }) => !ended);
  const owned = (items, make) =>
    running.length === 0
      ? []
      : items.map((item, index) => make({ ...item, instance: running[item.owner % running.length].id }, index));
  const inbox = given.inbox.map((each, id) => build.message({ ...each, id }));
  const delivered = inbox.filter(({ state }) => state === "DONE").map(({ id }) => id);
  const details = (row) => ({
    ...inbox[row],
    deliveredCopies: inbox[row].reason === "DUPLICATE_CONFLICT" ? delivered : [],
  });
  const timeline = {
    waiting: owned(given.waits, (wait, index) => waitOf(wait, index, inbox)),
    entries: inbox.flatMap((each) => entriesOf(each, instances)),
  };
  const isIdle = ({ id, status }) => status === "RUNNING" && !timeline.waiting.some(({ instance }) => instance === id);
  const facts = build.facts({
    ...timeline,
    instances,
    messages: unfinishedMessages(timeline)
      .slice(0, LOADED)
      .map(({ row }) => details(row)),
    discards: awaitedDiscards(timeline).map(({ row, ...discard }) => ({ ...discard, message: details(row) })),
    failedJobs: owned(given.failedJobs, build.job),
    pendingJobs: owned(given.pendingJobs, build.pendingJob),
    unsent: owned(given.unsent, build.send),
    tokens: owned(given.tokens, build.token),
    pauses: [...new Set(given.paused)].map((channel) => build.pause({ channel })),
    strays: build.strays({ keyless: given.keyless ? [{ filter: {}, messages: 1 }] : [] }),
    withoutToken: given.withoutToken ? running.filter(isIdle).map(({ id }) => id) : [],
    rights: given.rights,
  });
  return { facts, inbox };
});

function instanceOf({ status, called, gateway }, index) {
  const ended = ["ENDED", "CANCELLED"].includes(status) ? build.at(10) : undefined;
  const positions =
    gateway && !ended ? ["paid", "refunded"].map((activity) => ({ activity, kind: "OTHER", gateway: "either" })) : [];
  return build.instance({ id: `i${index}`, status, ended, positions, caller: called && index > 0 ? "i0" : undefined });
}

function waitOf(wait, index, inbox) {
  const key = wait.byLookup || wait.nullKey ? undefined : wait.correlationKey;
  const same = inbox.filter(({ event, correlationKey }) => key && event === wait.event && correlationKey === key);
  const newest = new Map(same.map(({ id, state, receivedAt }) => [state, { row: id, state, receivedAt }]));
  return build.wait({
    ...wait,
    subscription: `s${index}`,
    activity: wait.event,
    events: [wait.event],
    correlationKey: key,
    inboxMessages: [...newest.values()],
  });
}

function entriesOf(message, instances) {
  const { id, state, event, receivedAt, missed, ofOtherOrder, owner } = message;
  const instance = instances[owner % instances.length]?.id;
  const place = { row: id, at: receivedAt, event, instance: instance ?? "gone", activity: event };
  if (state === "DONE") {
    return ofOtherOrder ? [] : [build.received(message), { ...place, kind: "DELIVERED" }];
  }
  return [build.received(message), ...(missed && instance ? [{ ...place, kind: "MISSED" }] : [])];
}

/** Builds the facts of order A-1, whose instance has waited for its payment since 10:00. */
import { factsOf } from "./console.js";

export const OPERATOR = { mayWrite: true, mayPause: true, mayEdit: true, mayRetryJobs: true, mayRemoveTokens: true };
export const READER = Object.fromEntries(Object.keys(OPERATOR).map((right) => [right, false]));

export const at = (hour) => `2027-01-02T${String(hour).padStart(2, "0")}:00:00Z`;
const withDefaults = (defaults) => (changes) => ({ ...defaults, ...changes });
const PAYMENT = { channel: "payments", event: "paid", correlationKey: "A-1" };

export const instance = withDefaults({
  id: "i1",
  name: "Order",
  businessKey: "A-1",
  status: "RUNNING",
  tenant: "",
  started: at(9),
  activityNames: { pay: "Await payment" },
  positions: [],
});
export const wait = withDefaults({
  ...PAYMENT,
  events: ["paid"],
  channels: ["payments"],
  subscription: "s1",
  instance: "i1",
  activity: "pay",
  since: at(10),
  optional: false,
  overdue: false,
  nullKey: false,
  byLookup: false,
  inboxMessages: [],
});
export const explanation = withDefaults({ cause: "Its cause.", nextStep: "Its next step.", copies: [], choices: [] });
export const message = withDefaults({
  ...PAYMENT,
  id: 1,
  state: "WAITING",
  reason: "NO_MATCH",
  publishedAt: at(11),
  receivedAt: at(11),
  diagnosis: explanation(),
  deliveredCopies: [],
});
export const job = withDefaults({ job: "j1", instance: "i1", activityName: "Book", state: "DEAD_LETTERED" });
export const pendingJob = withDefaults({
  job: "j2",
  instance: "i1",
  activityName: "Book",
  since: at(11),
  late: true,
  lock: "NONE",
});
export const send = withDefaults({
  job: "j3",
  instance: "i1",
  activity: "send",
  event: "invoiced",
  channel: "out",
  state: "FAILING",
});
export const pause = withDefaults({
  channel: "payments",
  scope: "DELIVERY",
  since: at(9),
  actor: "erika",
  why: "a test",
});
export const token = withDefaults({
  instance: "i1",
  execution: "e1",
  subscription: "s1",
  activity: "pay",
  event: "paid",
  since: at(10),
  twins: ["e2"],
});
export const strays = withDefaults({ misspelt: [], keyless: [], filtered: [] });

export function received({ id, receivedAt, channel, event, correlationKey, state, reason, resendOf }) {
  return {
    kind: "RECEIVED",
    row: id,
    at: receivedAt,
    channel,
    event,
    correlationKey,
    state,
    reason,
    duplicates: 0,
    resendOf,
  };
}

/** The timeline's entries for a payment that was delivered. */
export function delivery(row, hour, instance = "i1") {
  return [
    received(message({ id: row, state: "DONE", receivedAt: at(hour) })),
    { kind: "DELIVERED", row, at: at(hour), event: "paid", instance, activity: "pay" },
  ];
}

export function facts({ rights = OPERATOR, messages = [], entries = [], ...changes } = {}) {
  const listed = entries.filter(({ kind }) => kind === "RECEIVED").map(({ row }) => row);
  const loaded = {
    instances: [instance()],
    waiting: [wait()],
    entries: [...messages.filter(({ id }) => !listed.includes(id)).map(received), ...entries],
    messages,
    unsent: [],
    failedJobs: [],
    pendingJobs: [],
    withoutToken: [],
    strandedAt: {},
    droppedSteps: [],
    heldTimers: [],
    queues: [],
    tokens: [],
    discards: [],
    pauses: [],
    stuck: [],
    otherTimelines: [],
    strays: strays(),
    ...changes,
  };
  return factsOf(loaded, loaded, rights);
}

/** A phrase as an operator reads it. */
export function read(phrase) {
  if (Array.isArray(phrase)) {
    return phrase.map(read).join("");
  }
  if (!phrase || typeof phrase === "string") {
    return phrase || "";
  }
  return "time" in phrase ? phrase.time.slice(11, 16) : read(phrase.storedKey ?? phrase.bold ?? phrase.label);
}

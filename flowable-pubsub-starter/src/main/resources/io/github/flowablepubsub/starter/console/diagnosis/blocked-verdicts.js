/** The verdicts on an order that no message can reach: through a pause, a suspension or a null key. */
import { nameOf } from "../text/names.js";
import { phrase } from "../text/phrases.js";
import { FIX_NULL_KEY } from "./advice.js";
import { aboutMessage } from "./message-verdicts.js";
import { fits, mayBring, unfinishedMessages } from "./messages.js";

/**
 * The pauses that hold a message of the order, then those of the channels that it waits for, and then those that hold
 * one of its timers.
 * @param {Timeline} timeline
 * @param {Circumstances} circumstances
 * @param {Order} order
 * @returns {Facts["blockingPauses"]}
 */
export function findBlockingPauses(timeline, { pauses, messages }, order) {
  const { waiting, instances, heldTimers } = timeline;
  const unfinished = unfinishedMessages(timeline);
  /** @type {(pause: Pause, place: { instance: string }) => boolean} */
  const reaches = ({ channelTenant }, { instance }) =>
    !channelTenant || instances.some(({ id, tenant }) => id === instance && tenant === channelTenant);
  const holding = pauses.flatMap((pause) => {
    const held = unfinished.find(({ row, channel }) => {
      // Only a message's details name the tenant of its channel, and only the most urgent messages have theirs.
      const details = messages.find(({ id }) => id === row);
      const tenants = details ? [details.channelTenant ?? ""] : ["", ...instances.map(({ tenant }) => tenant)];
      return channel === pause.channel && tenants.includes(pause.channelTenant ?? "");
    });
    return held ? { pause, consequence: phrase`so the ${nameOf(held, order)} is not delivered` } : [];
  });
  /**
   * Whether a less likely channel may keep the wait's message in Pub/Sub. With `afterCorrelation` any pause does that,
   * which matters once the message is missed.
   * @type {(pause: Pause, wait: Wait) => boolean}
   */
  const mayHide = ({ channel, scope }, wait) =>
    wait.channels.includes(channel) &&
    (scope === "CONSUMPTION" || wait.overdue) &&
    !unfinished.some((message) => fits(message, wait));
  const needed = waiting
    .filter(({ optional, overdue }) => overdue || !optional)
    .flatMap((wait) =>
      pauses
        .filter((pause) => (mayBring(pause.channel, wait) || mayHide(pause, wait)) && reaches(pause, wait))
        .map((pause) => ({
          pause,
          consequence:
            wait.channel === pause.channel
              ? `so the message ${wait.event} can't be delivered`
              : `and may be the one that brings the message ${wait.event}`,
        })),
    );
  const timed = heldTimers
    .filter(({ cause }) => cause === "PAUSE")
    .flatMap((timer) => pauses.filter((pause) => pause.channel === timer.channel && reaches(pause, timer)))
    .map((pause) => ({ pause, consequence: "and may have a message for this instance" }));
  return [...holding, ...needed, ...timed].filter(
    (each, _, all) => all.find(({ pause }) => pause === each.pause) === each,
  );
}

/**
 * @param {Facts} facts
 * @returns {Verdict | undefined}
 */
export function pausedChannel({ blockingPauses: [first] }) {
  if (!first) {
    return undefined;
  }
  const { pause, consequence } = first;
  return {
    about: pause,
    why: phrase`The channel ${pause.channel} is paused, ${consequence}.`,
    next: `${pause.actor} paused it: ${pause.why}`,
    advised: { kind: "resume", channel: pause },
  };
}

/**
 * @param {Facts} facts
 * @returns {Verdict | undefined}
 */
export function suspension({ instances, messages, waiting, order }) {
  const suspended = instances.find(({ status }) => status === "SUSPENDED");
  if (suspended) {
    // Without a known wait, its messages may expire, or fail in a look-up.
    const kept =
      waiting.some(({ instance, byLookup }) => instance === suspended.id && !byLookup) &&
      " Its messages wait meanwhile, and do not expire.";
    return {
      about: suspended,
      why: [order.link(suspended.id), " is suspended."],
      next: ["Activate the instance in Flowable.", kept],
    };
  }
  const held = messages.find(({ reason }) => reason === "SUSPENDED");
  return held && aboutMessage(held, phrase`The ${nameOf(held, order)} has arrived, but its receiver is suspended.`);
}

/**
 * @param {Facts} facts
 * @returns {Verdict | undefined}
 */
export function nullKey({ waiting }) {
  const wait = waiting.find((each) => each.nullKey && !each.optional);
  return (
    wait && {
      why: `No message ${wait.event} can match, because the instance waits with a null key.`,
      next: FIX_NULL_KEY,
    }
  );
}

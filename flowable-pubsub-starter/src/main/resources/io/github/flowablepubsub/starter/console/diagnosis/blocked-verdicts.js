/** The verdicts on an order that no message can reach: through a pause, a suspension or a null key. */
import { nameOf } from "../text/names.js";
import { phrase } from "../text/phrases.js";
import { FIX_NULL_KEY } from "./advice.js";
import { aboutMessage } from "./message-verdicts.js";
import { mayBring, unfinishedMessages } from "./messages.js";

/**
 * The pauses that hold a message of the order, and then those of the channels that it waits for.
 * @param {Timeline} timeline
 * @param {Circumstances} circumstances
 * @param {Order} order
 * @returns {Facts["blockingPauses"]}
 */
export function findBlockingPauses(timeline, { pauses, messages }, order) {
  const { waiting, instances } = timeline;
  /** @type {(pause: Pause, wait: Wait) => boolean} */
  const reaches = ({ channelTenant }, wait) =>
    !channelTenant || instances.some(({ id, tenant }) => id === wait.instance && tenant === channelTenant);
  const holding = pauses.flatMap((pause) => {
    const held = unfinishedMessages(timeline).find(({ row, channel }) => {
      // Only a message's details name the tenant of its channel, and only the most urgent messages have theirs.
      const details = messages.find(({ id }) => id === row);
      const tenants = details ? [details.channelTenant ?? ""] : ["", ...instances.map(({ tenant }) => tenant)];
      return channel === pause.channel && tenants.includes(pause.channelTenant ?? "");
    });
    return held ? { pause, consequence: phrase`so the ${nameOf(held, order)} is not delivered` } : [];
  });
  const needed = waiting
    .filter(({ optional }) => !optional)
    .flatMap((wait) =>
      pauses
        .filter((pause) => mayBring(pause.channel, wait) && reaches(pause, wait))
        .map((pause) => ({
          pause,
          consequence: wait.channel
            ? `so the message ${wait.event} can't be delivered`
            : `and may be the one that brings the message ${wait.event}`,
        })),
    );
  return [...holding, ...needed].filter((each, _, all) => all.find(({ pause }) => pause === each.pause) === each);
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

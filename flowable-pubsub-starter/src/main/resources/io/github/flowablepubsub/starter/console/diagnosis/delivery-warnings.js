/** What follows if an ambiguous message is delivered to one of its receivers. */
import { phrase } from "../text/phrases.js";
import { isAllowed } from "./advice.js";
import { describeToken, REMOVAL_NEEDS_ROLE } from "./token-verdicts.js";

/**
 * @param {MessageDetails} message
 * @param {string} receiver
 * @param {DoubleToken[]} tokens those of the receiver's instance
 * @param {Rights} rights
 */
export function assessDelivery({ candidates = [] }, receiver, tokens, rights) {
  const own = tokens.find(({ execution }) => execution === receiver);
  const twins = tokens.filter((token) => token.twins.includes(receiver));
  const obstacle = twins.find((twin) => twin.obstacle)?.obstacle;
  const mayRemoveTwins = twins.length > 0 && twins.every((token) => isAllowed({ kind: "removeToken", token }, rights));
  const whyNot = !mayRemoveTwins && (obstacle ? obstacle + "." : REMOVAL_NEEDS_ROLE);
  const consequences = [
    twins.length > 0 &&
      phrase`A token that stays keeps the instance from ending. Its timers still fire, and a further message would run
        the following steps again. ${whyNot}`,
    candidates.some((other) => other.receiver !== receiver && !own?.twins.includes(other.receiver)) &&
      phrase`Other receivers keep waiting, and a further message would trigger them. If a process was started twice,
        follow “Duplicate instances” in the manual.`,
  ];
  return {
    twins: twins.length,
    mayRemoveTwins,
    warnings: own?.leftBehindAt ? [describeToken(own).risk] : [],
    consequences: consequences.filter(Boolean),
  };
}

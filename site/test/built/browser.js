// Drives Chromium through its DevTools protocol. The tests need too little of it to justify a library.
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";

export const HAS_CHROMIUM = spawnSync("chromium", ["--version"]).status === 0;

/**
 * Waits until a condition holds. An error counts as "not yet", because a page that loads can't be asked.
 *
 * @param {() => unknown} condition
 * @param {string} description
 */
export async function eventually(condition, description) {
  const deadline = Date.now() + 20_000;
  while (!(await Promise.try(condition).catch(() => false))) {
    if (Date.now() > deadline) {
      throw new Error(`Timed out waiting for: ${description}`);
    }
    await setTimeout(50);
  }
}

/** Starts Chromium with an empty profile, and returns its tab. */
export async function openBrowser() {
  const directory = mkdtempSync(join(tmpdir(), "site-"));
  const flags = ["--headless", "--no-sandbox", "--disable-background-networking", "--remote-debugging-pipe"];
  const chromium = spawn("chromium", [...flags, `--user-data-dir=${join(directory, "profile")}`], {
    stdio: ["ignore", "ignore", "ignore", "pipe", "pipe"],
  });
  const exited = once(chromium, "close");
  const requests = /** @type {import("node:stream").Writable} */ (chromium.stdio[3]);
  const replies = /** @type {import("node:stream").Readable} */ (chromium.stdio[4]);

  /** @type {PromiseWithResolvers<any>[]} by the request's id */
  const calls = [];
  let unfinished = "";
  replies.setEncoding("utf8").on("data", (chunk) => {
    const messages = (unfinished + chunk).split("\0");
    unfinished = messages.pop() ?? "";
    for (const { id, result, error } of messages.map((message) => JSON.parse(message))) {
      calls[id]?.resolve(error ? Promise.reject(new Error(error.message)) : result);
    }
  });
  chromium.on("close", () => calls.forEach(({ reject }) => reject(new Error("Chromium has exited"))));

  /** @type {(method: string, params?: object, sessionId?: string) => Promise<any>} */
  const call = (method, params, sessionId) => {
    const id = calls.push(Promise.withResolvers()) - 1;
    requests.write(`${JSON.stringify({ id, method, params, sessionId })}\0`);
    return calls[id].promise;
  };

  const downloads = join(directory, "downloads");
  await call("Browser.setDownloadBehavior", { behavior: "allow", downloadPath: downloads });
  const { targetId } = await call("Target.createTarget", { url: "about:blank" });
  const { sessionId } = await call("Target.attachToTarget", { targetId, flatten: true });

  /** @type {(method: string, params?: object) => Promise<any>} */
  const send = (method, params) => call(method, params, sessionId);

  /** @param {string} expression runs in the page */
  async function evaluate(expression) {
    const options = { returnByValue: true, awaitPromise: true, userGesture: true };
    const { result, exceptionDetails } = await send("Runtime.evaluate", { expression, ...options });
    if (exceptionDetails) {
      throw new Error(result.description);
    }
    return result.value;
  }

  return {
    downloads,
    send,
    evaluate,
    /** @param {string} expression runs in the page until it is true */
    until: (expression) => eventually(() => evaluate(`Boolean(${expression})`), expression),
    async close() {
      call("Browser.close").catch(() => {}); // it may exit before it replies
      await exited;
      rmSync(directory, { recursive: true, maxRetries: 5 });
    },
  };
}

// Searches the built site with the index and the code that the browser loads. `site/run build` runs this test.
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { routeOf } from "../../src/pages.js";
import { SITE } from "../../src/repository.js";
import Search from "../../src/search.js";
import { QUESTIONS } from "./questions.js";

/** @type {Record<string, string[]>} */
const MUST_BE_ANSWERED = {
  "publisher resends": [
    "docs/delivery.md#booked-twice-after-a-publisher-resends",
    "docs/operations.md#if-the-publisher-resends-a-message",
  ],
  "how to undo a discard": ["docs/operations.md#undo-a-discard"],
  "which IAM roles are needed": ["docs/deployment.md#iam-roles"],
  "how to test a model for races": ["docs/interleavings.md#test-a-model-for-races"],
  AMBIGUOUS: ["docs/operations.md#ambiguous"],
};

/** @type {Record<string, string[]>} */
const MUST_COME_FIRST = {
  "message arrives before the process is waiting": ["docs/delivery.md#buffering-and-time-to-live"],
  "do I need a dead letter topic": ["docs/deployment.md#subscription-settings"],
  "multiple pods, is order kept": ["docs/deployment.md#7-replicas"],
  "replay failed messages": ["docs/operations.md#parked-messages"],
};

const chunks = join(SITE, "assets/chunks");
const indexFile = readdirSync(chunks).find((file) => file.startsWith("@localSearchIndex"));
assert.ok(indexFile, `${chunks} has no search index`);
const { default: json } = await import(pathToFileURL(join(chunks, indexFile)).href);
const { search } = Search.loadJSON(json);

/**
 * Returns the address of a section in the built site.
 *
 * @param {string} section
 */
function addressOf(section) {
  const [file, anchor] = section.split("#");
  return `${(process.env.SITE_BASE ?? "").replace(/\/$/, "")}${routeOf(file)}#${anchor}`;
}

/**
 * Describes each question that has no answer within its first hits.
 *
 * @param {Record<string, string[]>} questions
 * @param {number} count how many hits are read
 */
function misses(questions, count = 3) {
  return Object.entries(questions).flatMap(([question, answers]) => {
    const hits = search(question)
      .slice(0, count)
      .map(({ id }) => id);
    return answers.some((answer) => hits.includes(addressOf(answer))) ? [] : `"${question}" finds ${hits.join(", ")}`;
  });
}

test("each section that answers a question exists", () => {
  const sections = new Set(Object.values(JSON.parse(json).documentIds));
  const answers = [QUESTIONS, MUST_BE_ANSWERED, MUST_COME_FIRST].flatMap(Object.values).flat();
  assert.deepEqual(
    answers.filter((answer) => !sections.has(addressOf(answer))),
    [],
  );
});

test("the search answers 17 of 20 model-written questions within three hits", (context) => {
  const missed = misses(QUESTIONS);
  missed.forEach((miss) => context.diagnostic(miss));
  assert.equal(Object.keys(QUESTIONS).length, 20);
  assert.ok(missed.length <= 3, `${missed.length} questions are not answered:\n${missed.join("\n")}`);
});

test("the search answers the queries on resends, discards, IAM, races and a parking reason within three hits", () => {
  assert.deepEqual(misses(MUST_BE_ANSWERED), []);
});

test("the first hit answers the questions on early messages, dead letters, several pods and replays", () => {
  assert.deepEqual(misses(MUST_COME_FIRST, 1), []);
});

test("while a word of the manual is typed, its best section stays among the hits", () => {
  for (const word of ["deduplication", "configuration", "authentication", "correlation", "troubleshooting", "format"]) {
    const [best] = search(word);
    for (let length = 1; length < word.length; length++) {
      const typed = word.slice(0, length);
      const shown = search(typed).slice(0, length < 6 ? undefined : 16); // the box shows 16 hits
      assert.ok(
        shown.some(({ id }) => id === best.id),
        `"${typed}" does not find ${best.id}`,
      );
    }
  }
});

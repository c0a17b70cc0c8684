import MiniSearch from "minisearch";
import assert from "node:assert/strict";
import { test } from "node:test";
import Search, { INDEX_OPTIONS } from "../src/search.js";

const index = new MiniSearch(INDEX_OPTIONS);
index.addAll([
  { id: "/CHANGELOG.html#locks", title: "Locks", text: "A lock is released." },
  { id: "/docs/contributing/tests.html#locks", title: "Locks", text: "A lock is tested." },
  { id: "/docs/failures.html#failures", title: "Failures", text: "A dead node keeps its lock." },
  { id: "/docs/failures.html#retry-backoff", title: "Backoff", text: "The delivery is retried until giveUpAfter." },
  { id: "/docs/delivery.html#keys", title: "Keys", text: "The plugin reads the deduplication key." },
]);
const { search } = Search.loadJSON(JSON.stringify(index));

/** @param {string} query */
const find = (query) => search(query).map(({ id }) => id);

test("stop words are ignored, and a word finds its other forms and its synonym", () => {
  assert.deepEqual(find("how is the"), []);
  assert.deepEqual(find("how are the retries"), ["/docs/failures.html#retry-backoff"]);
  assert.deepEqual(find("replaying"), ["/docs/failures.html#retry-backoff"]);
});

test("any word is enough, and the section with more of the words comes first", () => {
  assert.deepEqual(find("zebra node plugin reads"), ["/docs/delivery.html#keys", "/docs/failures.html#failures"]);
});

test("a name is found as a whole and by its parts", () => {
  assert.deepEqual(find("giveupafter"), ["/docs/failures.html#retry-backoff"]);
  assert.deepEqual(find("give up"), ["/docs/failures.html#retry-backoff"]);
});

test("only a word that the manual lacks finds similar words", () => {
  for (const word of ["dedup", "dedupli", "dedublication"]) {
    assert.deepEqual(find(word), ["/docs/delivery.html#keys"]);
  }
  assert.deepEqual(find("dead"), ["/docs/failures.html#failures"]);
});

test("a user page ranks above a contributors' page and the changelog, although they have the word as a heading", () => {
  assert.equal(find("lock").length, 3);
  assert.equal(find("lock")[0], "/docs/failures.html#failures");
});

test("a log line finds the section that it names, or else the page", () => {
  assert.deepEqual(find("The node is dead. See docs/failures.md#retry-backoff."), [
    "/docs/failures.html#retry-backoff",
  ]);
  assert.deepEqual(find(["docs/failures.md", "gone"].join("#")), [
    "/docs/failures.html#failures",
    "/docs/failures.html#retry-backoff",
  ]);
});

/**
 * Returns a search of these sections, each of which has its text as its id.
 *
 * @param {string[]} texts
 */
function searchOf(...texts) {
  const sections = new MiniSearch(INDEX_OPTIONS);
  sections.addAll(texts.map((text) => ({ id: text, title: "Section", text })));
  const loaded = Search.loadJSON(JSON.stringify(sections));
  return (/** @type {string} */ query) => loaded.search(query).map(({ id }) => id);
}

test("no hit vanishes while a word is typed", () => {
  const texts = [
    "deduplication",
    "deduplicated",
    "running",
    "runs",
    "retrying",
    "retries",
    "format",
    "form",
    "replica",
  ];
  const find = searchOf(...texts);
  for (const word of [...texts, "replay", "reprocess", "pods"]) {
    assert.notDeepEqual(find(word), []);
    for (let length = 1; length < word.length; length++) {
      const typed = word.slice(0, length);
      assert.deepEqual([typed, ...new Set(find(word)).difference(new Set(find(typed)))], [typed]);
    }
  }
});

test("a whole word ranks above the longer words that begin with it", () => {
  assert.deepEqual(searchOf("locksmith locksmith", "lock key")("lock"), ["lock key", "locksmith locksmith"]);
});

test("a word and its synonym count as one word of the query", () => {
  assert.equal(
    searchOf("replay retry", "replay parked", "parked key", "retry key")("replay parked")[0],
    "replay parked",
  );
});

test("an abbreviated word is also completed before another word", () => {
  assert.equal(searchOf("file", "configuration file", "config")("config file")[0], "configuration file");
});

test("a section whose first sentence has the question's words ranks above one that has them here and there", () => {
  const scattered = "A message is stored. A message arrives. The process runs. The process waits.";
  const answer = "A message arrives before the process waits. It is stored. The node runs.";
  assert.deepEqual(searchOf(scattered, answer)("message arrives before the process is waiting"), [answer, scattered]);
});

test("a rare longer word does not outrank the common word that was typed", () => {
  const common = Array.from({ length: 30 }, (_, number) => `order ${number}`);
  assert.equal(searchOf("orderly queue", ...common)("order").at(-1), "orderly queue");
});

test("a word that is completed to a name does not find the name's other parts", () => {
  assert.deepEqual(searchOf("WAIT_START", "start")("wait"), ["WAIT_START"]);
});

// The build, the browser and the search test all use this module, so it imports nothing of Node.js.
import MiniSearch from "minisearch";
import { stemmer } from "stemmer";
import { eng } from "stopword";

/** @typedef {import("minisearch").SearchResult} SearchResult */
/** @typedef {SearchResult & { share: number }} WordHit `share` is 1, or less if the word had to be completed */

/** The library's list lacks some words that questions often have, and the pieces of "doesn't" and "what's". */
const STOP_WORDS = new Set([
  ...eng,
  ..."comes does doesn don gets isn makes need needed needs not s t takes when why will won".split(" "),
]);

/** A search for a word on the left also finds the manual's words on the right. */
const SYNONYMS = {
  acknowledge: "ack",
  alarm: "alert",
  db: "database",
  error: "fail",
  event: "message",
  kept: "keep",
  lose: "lost",
  multiple: "several",
  pod: "node replica",
  postgres: "postgresql",
  redrive: "retry",
  replay: "retry",
  reprocess: "retry",
  sent: "send",
  server: "node replica",
  tenancy: "tenant",
  uninstall: "remove",
};

const SYNONYM_STEMS = new Map(
  Object.entries(SYNONYMS).map(([word, synonyms]) => [stemmer(word), synonyms.split(" ").map(stemmer)]),
);

/** The fields that hold stems. `titles` has the headings above the section's own, and `lead` its first sentence. */
const STEMMED = ["title", "titles", "text", "lead"];

/** What a word of the query counts for in a section that only has a longer word, such as "locksmith" for "lock". */
const COMPLETED = 0.5;

/** @satisfies {import("minisearch").SearchOptions} for a term that must not be split or stemmed again */
const VERBATIM = { tokenize: (term) => [term], processTerm: (term) => term };

/** A section as log lines and alerts name it, such as `docs/troubleshooting.md#find-the-message`. */
const PATH = /(docs\/[\w/-]+)\.md(#[\w-]+)?/;

/**
 * Splits a text into words. A name such as `giveUpAfter` or `NO_MATCH` counts both as a whole and by its parts.
 *
 * @param {string} text may have HTML entities
 */
function tokenize(text) {
  return (text.replaceAll(/&\w+;/g, " ").match(/\w+/g) ?? []).flatMap((name) => {
    const parts = name.split(/_+|(?<=[a-z])(?=[A-Z])/);
    return parts.length > 1 ? [name, ...parts] : name;
  });
}

/**
 * Returns a word's stem in lower case, or null for a stop word.
 *
 * @param {string} word
 */
function stemOf(word) {
  return STOP_WORDS.has(word.toLowerCase()) ? null : stemmer(word);
}

/** @param {string} stem */
function withSynonyms(stem) {
  return [stem, SYNONYM_STEMS.get(stem) ?? []].flat();
}

/**
 * Returns the factor for a section's score. Most searches come from users, so the other pages rank lower.
 *
 * @param {string} id the section's address
 */
function weightOf(id) {
  return /\/(docs\/contributing\/|CONTRIBUTING\.html|CHANGELOG\.html|docs\/#)/.test(id) ? 0.2 : 1;
}

/** @satisfies {import("minisearch").Options} */
export const INDEX_OPTIONS = {
  fields: [...STEMMED, "words"], // `words` is not stemmed, and completes an unfinished word
  storeFields: ["title", "titles"],
  extractField(section, field) {
    if (field === "lead") {
      return section.text.trim().split(/\.\s|\n/, 1)[0];
    }
    return field === "words" ? `${section.title} ${section.text}` : section[field];
  },
  tokenize,
  processTerm(word, field) {
    const stem = stemOf(word);
    if (field !== "words") {
      return stem;
    }
    // A word that its stem begins with can be completed from the stem.
    return !stem || stem.startsWith(word.toLowerCase()) ? null : word.toLowerCase();
  },
};

/**
 * Returns the stems of all words that begin with these letters. The stems alone would not do: "deduplica" is longer
 * than the stem of "deduplication".
 *
 * @param {MiniSearch} index
 * @param {string} letters in lower case
 */
function complete(index, letters) {
  /** @param {string[]} fields */
  const termsIn = (fields) =>
    new Set(index.search(letters, { fields, prefix: true, ...VERBATIM }).flatMap(({ terms }) => terms));
  const words = [...termsIn(["words"]), ...Object.keys(SYNONYMS).filter((word) => word.startsWith(letters))];
  return [...termsIn(STEMMED), ...words.map((word) => stemmer(word))];
}

/**
 * Returns the sections that have a stem.
 *
 * @param {MiniSearch} index
 * @param {string} stem
 * @param {number} [fuzzy] the share of its letters that may differ
 * @returns {WordHit[]}
 */
function findStem(index, stem, fuzzy) {
  const hits = index.search(stem, {
    fields: STEMMED,
    ...VERBATIM,
    fuzzy,
    boost: { title: 1.5, titles: 0.5, lead: 0.01 }, // `scoreOf` rates the lead
    bm25: { k: 1.2, b: 0.4, d: 0.5 }, // with the default `b`, a passing mention in a short section wins
    boostDocument: weightOf,
  });
  return hits.map((hit) => ({ ...hit, share: 1 }));
}

/**
 * Returns the sections that have one word of the query. Of its forms and synonyms, a section's best one counts.
 *
 * @param {MiniSearch} index
 * @param {string} word
 * @param {boolean} mayBeUnfinished
 */
function findWord(index, word, mayBeUnfinished) {
  const stem = stemOf(word);
  const whole = (stem ? withSynonyms(stem) : []).flatMap((form) => findStem(index, form));

  /** @type {(hits: WordHit[]) => number} BM25's inverse document frequency */
  const rarity = (hits) => Math.log((index.documentCount + 1) / (new Set(hits.map(({ id }) => id)).size + 0.5));
  const longer = new Set(mayBeUnfinished ? complete(index, word.toLowerCase()).flatMap(withSynonyms) : []);
  const completed = [...longer].flatMap((form) => {
    const hits = findStem(index, form);
    // Rare words score high, so "order" would otherwise find `orderCancelled` first.
    const factor = COMPLETED * Math.min(1, rarity(whole) / rarity(hits));
    return hits.map((hit) => ({ ...hit, score: hit.score * factor, share: COMPLETED }));
  });

  // Only a word that the manual lacks may be mistyped. Otherwise "dead" would find "read".
  const hits = stem && whole.length + completed.length === 0 ? findStem(index, stem, 0.2) : [...whole, ...completed];
  hits.sort((a, b) => a.share - b.share || a.score - b.score);
  return [...new Map(hits.map((hit) => [hit.id, hit])).values()];
}

/**
 * Returns a section's score, which grows with the number of the query's words that it has.
 *
 * @param {WordHit[]} hits one for each of these words
 * @param {number} wordCount of the query
 */
function scoreOf(hits, wordCount) {
  /** @type {(some: WordHit[], key: "score" | "share") => number} */
  const sum = (some, key) => some.reduce((total, hit) => total + hit[key], 0);
  // A question often has only words that are all over the manual, such as "message", "process" and "wait". What marks
  // its answer is a first sentence with most of them. Fewer than three words meet there by chance.
  const inLead = hits.filter(({ match }) => Object.values(match).flat().includes("lead"));
  const bonus = inLead.length < 3 ? 0 : 3 * (sum(inLead, "share") / wordCount) ** 3;
  return sum(hits, "score") * sum(hits, "share") * (1 + bonus);
}

/**
 * Returns the sections that have any word of the query, best first.
 *
 * @param {MiniSearch} index
 * @param {string} query
 * @returns {SearchResult[]}
 */
function findWords(index, query) {
  const typed = tokenize(query);
  // A stop word such as "for" is taken for the start of "format" only if there is nothing else to search for.
  const words = typed.some(stemOf) ? typed.filter(stemOf) : typed.slice(-1);
  const hits = words.flatMap((word) => findWord(index, word, word.length > 3 || word === typed.at(-1)));
  return [...Map.groupBy(hits, ({ id }) => id).values()]
    .map((ofSection) => ({
      ...ofSection[0],
      score: scoreOf(ofSection, words.length),
      match: Object.assign({}, ...ofSection.map(({ match }) => match)),
    }))
    .sort((a, b) => b.score - a.score);
}

/**
 * Returns the section whose path is in the query, or the sections of its page if the path names none of them.
 *
 * @param {MiniSearch} index
 * @param {string} query
 */
function findPath(index, query) {
  const [, page, anchor] = PATH.exec(query) ?? [];
  const sections = page ? index.search(MiniSearch.wildcard, { filter: ({ id }) => id.includes(`/${page}.html#`) }) : [];
  const named = sections.find(({ id }) => anchor && id.endsWith(anchor));
  return named ? [named] : sections;
}

/** Takes the place of `MiniSearch` in VitePress's search box. */
export default {
  /** @param {string} json the index that the build has written */
  loadJSON(json) {
    const index = MiniSearch.loadJSON(json, INDEX_OPTIONS);
    return {
      /** @param {string} query */
      search(query) {
        const sections = findPath(index, query);
        if (sections.length > 0) {
          return sections;
        }
        // The box highlights the keys of `match`. Those are stems, and "retri" would not highlight "retry".
        const typed = Object.fromEntries(
          tokenize(query)
            .filter(stemOf)
            .map((word) => [word, []]),
        );
        return findWords(index, query).map((hit) => ({ ...hit, match: { ...hit.match, ...typed } }));
      },
    };
  },
};

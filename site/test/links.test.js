import assert from "node:assert/strict";
import { test } from "node:test";
import { resolveLink } from "../src/links.js";
import { repository } from "../src/repository.js";

const site = {
  pages: new Set(["README.md", "docs/delivery.md"]),
  repository: repository({ GITHUB_SERVER_URL: "https://example.com", GITHUB_REPOSITORY: "a/b", GITHUB_SHA: "123" }),
};

/** @param {string} href */
const resolve = (href) => resolveLink(href, "docs/recipes.md", site);

test("a link to a page keeps its anchor, and a README is the page of its folder", () => {
  assert.deepEqual(resolve("delivery.md#ordering"), { href: "/docs/delivery.html#ordering" });
  assert.deepEqual(resolve("../README.md#usage"), { href: "/#usage" });
});

test("files that users copy are downloads", () => {
  assert.deepEqual(resolve("setup/main.tf"), { href: "setup/main.tf", download: "docs/setup/main.tf" });
  const model = "quick-start/src/main/resources/processes/order.bpmn20.xml";
  assert.equal(resolve(`../${model}`).download, model);
});

test("source files that a user's page links to are downloads, unless the link names a line", () => {
  const recipes = "flowable-pubsub-starter/src/test/java/io/github/flowablepubsub/starter/recipes";
  for (const file of [
    `${recipes}/DeadlineInterleavingsTest.java`,
    `${recipes}/FakeBilling.java`,
    "compatibility/lines/src/test/boot-2.7/compatibility/PubSubConfiguration.java",
    "compatibility/libraries/boot-2.7/build.gradle",
    "quick-start/src/main/resources/application.properties",
    "quick-start/pom.xml",
  ]) {
    assert.deepEqual(resolve(`../${file}`), { href: `../${file}`, download: file });
    assert.equal(resolve(`../${file}#L3`).download, undefined);
    assert.equal(resolveLink(`../../${file}`, "docs/contributing/tests.md", site).download, undefined);
    assert.equal(resolveLink(file, "CONTRIBUTING.md", site).download, undefined);
  }
});

test("source code and folders are shown in the repository", () => {
  assert.deepEqual(resolve("../pom.xml#L3"), { href: "https://example.com/a/b/blob/123/pom.xml#L3" });
  assert.deepEqual(resolve("setup"), { href: "https://example.com/a/b/tree/123/docs/setup" });
});

test("a link to a missing file is an error", () => {
  assert.throws(() => resolve("../Missing.java"), /links to \.\.\/Missing\.java, which does not exist/);
});

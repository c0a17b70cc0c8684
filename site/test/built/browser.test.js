// Uses the built site in Chromium, at the width of a phone. `site/run build` runs this test.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, suite, test } from "node:test";
import { preview } from "vite";
import config from "../../src/preview.js";
import { ROOT } from "../../src/repository.js";
import { eventually, HAS_CHROMIUM, openBrowser } from "./browser.js";

const BASE = process.env.SITE_BASE || "/";
const OPEN = "document.querySelector('.pswp--ui-visible')?.getAnimations().length === 0";
const CLOSED = "!document.querySelector('.pswp')";

suite("in a browser", { skip: !HAS_CHROMIUM && "chromium is not on the PATH", timeout: 300_000 }, () => {
  /** @type {import("vite").PreviewServer} */
  let server;
  /** @type {Awaited<ReturnType<typeof openBrowser>>} */
  let tab;

  before(async () => {
    const port = Number(process.env.SITE_TEST_PORT ?? 0);
    server = await preview({ ...config, configFile: false, base: BASE, preview: { ...config.preview, port } });
    tab = await openBrowser();
    await tab.send("Emulation.setDeviceMetricsOverride", {
      width: 390,
      height: 844,
      deviceScaleFactor: 1,
      mobile: true,
    });
  });

  after(() => Promise.all([tab?.close(), server?.close()]));

  /** @param {string} path within the site */
  async function visit(path) {
    await tab.send("Page.navigate", { url: "about:blank" });
    await tab.until("location.href === 'about:blank' && document.readyState === 'complete'");
    await tab.send("Page.navigate", { url: server.resolvedUrls?.local[0] + path });
    await tab.until("document.querySelector('#app').__vue_app__ && document.readyState === 'complete'");
    await tab.evaluate("document.fonts.ready.then(() => new Promise(requestAnimationFrame))");
  }

  /** Enlarges the page's last picture, and returns the reader's place. */
  async function enlarge() {
    await tab.evaluate("window.picture = [...document.querySelectorAll('.picture')].at(-1); picture.scrollIntoView()");
    const before = await place();
    await tab.evaluate("picture.click()");
    await tab.until(OPEN);
    return before;
  }

  const back = () => tab.evaluate("setTimeout(() => history.back())"); // the reply must come before the page goes
  const place = () => tab.evaluate("[location.href, Math.round(scrollY)]");

  test("Back closes an enlarged picture, and keeps the reader's place", async () => {
    await visit("docs/concepts.html#terms");
    const before = await enlarge();
    await back();
    await tab.until(`${CLOSED} && window.picture`);
    assert.deepEqual(await place(), before);
  });

  test("Back also closes a picture that is still opening", async () => {
    await visit("docs/concepts.html");
    await tab.evaluate(`new Promise((resolve) => {
      new MutationObserver(resolve).observe(document.body, { childList: true });
      (window.picture = document.querySelector(".picture")).click();
    }).then(() => history.back())`);
    await tab.until(`${CLOSED} && window.picture`);
  });

  test("after a picture was closed by its button, one Back leaves the page", async () => {
    await visit("docs/concepts.html");
    const entry = await tab.evaluate("navigation.currentEntry.index");
    const before = await enlarge();
    await tab.evaluate("document.querySelector('.pswp__button--close').click()");
    await tab.until(`${CLOSED} && navigation.currentEntry.index === ${entry}`);
    assert.deepEqual(await place(), before);
    await back();
    await tab.until("location.href === 'about:blank'");
  });

  for (const page of ["configuration", "comparison", "http-api", "monitoring", "benchmarks", "versions"]) {
    test(`a table of ${page} that is scrolled sideways keeps its first column, and room for the others`, async () => {
      await visit(`docs/${page}.html`);
      const faults = await tab.evaluate(`[...document.querySelectorAll(".vp-doc table")].flatMap((table) => {
        table.scrollLeft = table.scrollWidth;
        const frame = table.getBoundingClientRect();
        const { left, right } = table.rows[1].cells[0].getBoundingClientRect();
        const fine = table.scrollLeft === 0 || (left >= frame.left - 1 && right <= frame.left + frame.width / 2);
        return fine ? [] : table.rows[1].cells[0].textContent;
      })`);
      assert.deepEqual(faults, []);
    });
  }

  for (const [address, page] of [
    ["docs/tutorial/", "docs/tutorial.html"],
    ["docs/recipes/deadline/", "docs/recipes/deadline.html"],
    ["docs/delivery/#ordering", "docs/delivery.html#ordering"],
    ["quick-start.html", "quick-start/"],
  ]) {
    test(`/${address} shows /${page}`, async () => {
      await visit(address);
      await tab.until("document.querySelector('.vp-doc h1')?.textContent");
      await tab.until(`location.pathname + location.hash === "${BASE}${page}"`);
      await tab.until("!location.hash || scrollY > 0");
    });
  }

  test("an address without a page is reported as not found", async () => {
    await visit("docs/nothing/");
    await tab.until("document.querySelector('.NotFound')");
  });

  test("a recipe's test is a download", async () => {
    const file = "DeadlineInterleavingsTest.java";
    await visit("docs/recipes/deadline.html");
    await tab.evaluate(`document.querySelector("a[download='${file}']").click()`);
    const folder = "flowable-pubsub-starter/src/test/java/io/github/flowablepubsub/starter/recipes";
    const source = readFileSync(join(ROOT, folder, file), "utf8");
    await eventually(() => readFileSync(join(tab.downloads, file), "utf8") === source, `the download of ${file}`);
  });
});

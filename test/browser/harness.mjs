// The harness of the browser tests. It connects to Chromium, opens pages and waits for conditions. runScript (page_test.go) passes the
// server's addresses in the environment. A test fails if its page logs an error, violates the Content-Security-Policy or contacts
// another host.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { addLatency, avoidPointer, connectBrowser } from "./chromium.mjs";
import { installPixelReader, pixel, waitPainted } from "./picture.mjs";
import { settings, tokens, until, WAIT } from "./server.mjs";
import { axePath } from "./packages.mjs";

export { pixel };
export * from "./server.mjs";

const { PLACED_URL, PLACED_ARTIFACTS, TEST_PAGE_LATENCY_MS } = process.env;
export const COOLDOWN_MS = Number(process.env.PLACED_COOLDOWN_MS);
export const DESKTOP = { viewport: { width: 1280, height: 800 } };
export const PHONE = { viewport: { width: 412, height: 915 }, isMobile: true, hasTouch: true };
/** Pages have reduced motion by default, because drawing animations in software takes most of a test's CPU time. */
export const ANIMATED = { reducedMotion: "no-preference" };
export const RED = "229,0,0";
export const BLUE = "0,0,234";
export const WHITE = "255,255,255";

const axe = readFileSync(axePath, "utf8");
let browser;
export const faults = [];
/** Set by tests. While serverDown is true, connection errors are not faults. If a test fails, each of the pages gets a screenshot. */
export const suite = { serverDown: false, pages: {} };

/** Drops the faults that a test has caused on purpose. The browser logs each refused request as an error. */
export function ignoreFaults(pattern) {
  faults.splice(0, Infinity, ...faults.filter((fault) => !pattern.test(fault)));
}

before(async () => {
  browser = await connectBrowser();
});
after(() => browser?.close());

/** The server as guests on a Wi-Fi reach it: over plain HTTP, which is not a secure context. */
export const WIFI = { url: PLACED_URL.replace(/\/\/[^:/]+/, "//board.test") };

/** For addInitScript: the page waits for its language, and never starts in English. 1500 is LANGUAGE_MS_MAX of main.ts. */
function dropLanguageTimeout() {
  const { setTimeout } = window;
  window.setTimeout = (fn, ms, ...rest) => {
    if (ms !== 1500) return setTimeout(fn, ms, ...rest);
    window.setTimeout = setTimeout;
    return 0;
  };
}

/** Opens the page in a new browser context and waits until it is live. It signs in unless name is "". */
export async function open(device, name, prepare, hash = "") {
  const page = await load(device, prepare, hash);
  await waitLive(page);
  if (name !== "") await signIn(page, name);
  return page;
}

/** Loads the page in a new browser context. On a private board, it then shows the gate. */
export async function load({ url = PLACED_URL, ...options }, prepare, hash = "") {
  const context = await browser.newContext({ serviceWorkers: "block", reducedMotion: "reduce", ...options });
  context.setDefaultTimeout(WAIT.timeout);
  avoidPointer(context);
  const page = await context.newPage();
  page.on("console", (m) => {
    if (m.type() !== "error" && m.type() !== "warning") return;
    if (suite.serverDown && /WebSocket|ERR_CONNECTION|ERR_INTERNET_DISCONNECTED/.test(m.text())) return;
    if (/willReadFrequently|Service Worker registration blocked/.test(m.text())) return; // caused by the tests
    // Pages ask whether an event has an atlas. "No" and "not yet" are answers.
    if (/404|503/.test(m.text()) && m.location().url.endsWith("/totals.json")) return;
    faults.push(m.text());
  });
  page.on("pageerror", (e) => faults.push(String(e)));
  page.on("request", (r) => {
    if (!r.url().startsWith(url) && !/^(data|blob):/.test(r.url())) faults.push(`requested ${r.url()}`);
  });
  await page.addInitScript(installPixelReader);
  if (options.locale) await page.addInitScript(dropLanguageTimeout);
  await page.addInitScript(() => {
    // Count animation frames, and record each change of the number of pending placements.
    const requestFrame = window.requestAnimationFrame.bind(window);
    window.frames_ = 0;
    window.frame_ = () => new Promise(requestFrame); // waits for a frame without counting it
    window.requestAnimationFrame = (fn) => (window.frames_++, requestFrame(fn));
    window.pending_ = [];
    document.addEventListener("DOMContentLoaded", () => {
      const board = document.getElementById("board");
      if (board === null) return; // not our page
      new MutationObserver(() => window.pending_.push(board.dataset.pending)).observe(board, { attributeFilter: ["data-pending"] });
    });
    document.addEventListener("securitypolicyviolation", (e) => console.error(`policy: ${e.violatedDirective} ${e.blockedURI}`));
  });
  if (TEST_PAGE_LATENCY_MS) await addLatency(page, Number(TEST_PAGE_LATENCY_MS));
  await prepare?.(page);
  await page.goto(`${url}/${hash}`, WAIT);
  return page;
}

export const waitLive = (page) => page.waitForSelector('#status[data-state="live"]', WAIT);
export const waitReady = (page) => page.waitForSelector('#timer[data-state="ready"]', WAIT);
export const text = (page, selector) => page.locator(selector).innerText();

/** Ends all running cooldowns, and waits until the pages have noticed. The next placement starts a whole cooldown again. */
export async function endCooldowns(...pages) {
  await settings({ cooldown_ms: 0 });
  for (const page of pages) await waitReady(page);
  await settings({ cooldown_ms: COOLDOWN_MS });
}

/** Waits until the page has handled what the node has sent so far. It shows and removes an announcement, which takes the same path. */
export async function waitDelivered(page) {
  for (const announcement of ["Hello", ""]) {
    await settings({ announcement });
    await page.waitForSelector("#announcement", { state: announcement === "" ? "hidden" : "visible", ...WAIT });
  }
}

/** Waits for the ending of a closed board, and closes it. */
export const dismissEnding = (page) => page.click("#ending-close");

/** Returns the session token of a page's user. */
export const tokenOf = async (page) =>
  (await page.context().cookies()).find((c) => /^placed_session_[0-9a-f]+$/.test(c.name)).value;

export async function signIn(page, name) {
  await page.click("#account");
  await page.fill("#name", name);
  await page.click("#sign-in-submit");
  await page.waitForFunction((n) => document.getElementById("account").textContent === n, name, WAIT);
  tokens.set(name, await tokenOf(page));
  await waitLive(page);
  await waitReady(page);
}

/** Picks a colour by its name, with a finger or the mouse. If the palette is folded, it unfolds it first. */
export async function pickColour(page, name, press = "tap") {
  if ((await page.getAttribute("#palette-fold", "aria-expanded")) === "false") await page[press]("#palette-fold");
  await page[press](`label[title="${name}"]`);
}

/** Waits until an async function returns true in the page. Playwright's waitForFunction would take its promise for true. */
export const waitAsync = (page, condition, argument) => until(() => page.evaluate(condition, argument), `${condition} with ${JSON.stringify(argument)}`);

/** Waits until the canvas shows a colour at a point, or a few px beside it where the grid's line runs through the point. */
export async function waitPixel(page, x, y, colour) {
  await waitAsync(
    page,
    async ([px, py, want]) => {
      const near = [[0, 0], [5, 5], [-5, -5], [5, -5], [-5, 5]].map(([dx, dy]) => [px + dx, py + dy]);
      return (await window.colours_(near)).includes(want);
    },
    [x, y, colour],
  );
}

/** Waits until the displayed coordinates are stable, and returns their tile. They lag by up to 100 ms. */
export async function coords(page) {
  await page.evaluate(async () => {
    const coords = document.getElementById("coords");
    for (let before = null; before !== coords.textContent; ) {
      before = coords.textContent;
      await new Promise((resolve) => setTimeout(resolve, 120));
      for (let i = 0; i < 2; i++) await window.frame_();
    }
  });
  const m = /\((\d+), (\d+)\)/.exec(await text(page, "#coords"));
  return m === null ? null : { x: Number(m[1]), y: Number(m[2]) };
}

export async function zoomOf(page) {
  return Number(/([\d.]+)×/.exec(await text(page, "#coords"))[1]);
}

/** Waits until the view has stopped moving and is painted. */
export async function waitIdle(page) {
  await waitAsync(
    page,
    async () => {
      const before = window.frames_;
      await new Promise((resolve) => setTimeout(resolve, 120));
      for (let i = 0; i < 2; i++) await window.frame_(); // one that the page has asked for may be late
      return window.frames_ === before;
    },
  );
  await waitPainted(page);
}

/** Waits until the canvas has its element's size in device pixels. */
export async function waitCanvasSize(page) {
  const size = () => {
    const { width, height, clientWidth, clientHeight } = document.getElementById("board");
    return { canvas: [width, height], want: [clientWidth * devicePixelRatio, clientHeight * devicePixelRatio] };
  };
  const fits = () => {
    const { width, height, clientWidth, clientHeight } = document.getElementById("board");
    return Math.abs(width - clientWidth * devicePixelRatio) <= 1 && Math.abs(height - clientHeight * devicePixelRatio) <= 1;
  };
  await page.waitForFunction(fits, null, WAIT).catch(async (err) => {
    throw new Error(`wrong canvas size: ${JSON.stringify(await page.evaluate(size))}`, { cause: err });
  });
}

/** Clicks or taps a point until the zoom is high enough to hit single tiles. */
export async function zoomInAt(page, x, y, touch = false) {
  for (let zoom; (zoom = await zoomOf(page)) < 20; await coords(page)) {
    await (touch ? page.touchscreen.tap(x, y) : page.mouse.click(x, y));
    await page.waitForFunction((z) => parseFloat(/([\d.]+)×/.exec(document.getElementById("coords").textContent)[1]) > z, zoom, WAIT);
    await waitIdle(page);
  }
}

/** Keeps a screenshot for people to look at, if `make page-shots` asks for them. No test depends on one. */
export async function shot(page, name) {
  if (process.env.TEST_PAGE_SHOTS) await page.screenshot({ path: join(PLACED_ARTIFACTS, `${name}.png`) });
}

/** Fails if panels overlap or leave the viewport, or if a button at the top is covered. */
export async function assertNoOverlap(page, what) {
  const findFaults = () => page.evaluate(() => {
    const seen = [...document.querySelectorAll(".top > :not(.gap), .banner, .sides > *, .panel:not(:modal), .dock > *")].filter((e) => e.checkVisibility({ visibilityProperty: true }));
    const boxes = seen.map((e) => ({ name: e.id || e.className, ...e.getBoundingClientRect().toJSON() })).filter((b) => b.width > 0 && b.height > 0);
    const faults = boxes.filter((b) => b.left < 0 || b.top < 0 || b.right > innerWidth || b.bottom > innerHeight).map((b) => `${b.name} lies outside`);
    for (const [i, a] of boxes.entries()) {
      for (const b of boxes.slice(i + 1)) {
        if (a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom) faults.push(`${a.name} and ${b.name} overlap`);
      }
    }
    for (const e of document.querySelectorAll("#announcement-close, #menu-open, #account")) {
      const { left, top, width, height } = e.getBoundingClientRect();
      if (!e.checkVisibility({ visibilityProperty: true })) continue;
      if (width > 0 && !e.contains(document.elementFromPoint(left + width / 2, top + height / 2))) faults.push(`${e.id} is covered`);
      if (height > 60) faults.push(`${e.id} is ${height} px tall`);
    }
    return faults;
  });
  if ((await findFaults()).length > 0) {
    // If a panel has just changed its size, the page notices that in the next frame, and moves the toasts in the one after.
    for (let i = 0; i < 3; i++) await page.evaluate(() => new Promise(requestAnimationFrame));
    assert.deepEqual(await findFaults(), [], what);
  }
  await assertControlsApart(page, what);
}

/** Fails if two controls overlap: those of the open dialog, or else of the page. Parts that are scrolled out of sight do not count. */
export async function assertControlsApart(page, what) {
  const wrong = await page.evaluate(() => {
    const TOLERANCE_PX = 4; // the padding of a link may reach into its neighbour's
    const intersect = (a, b) => ({ left: Math.max(a.left, b.left), top: Math.max(a.top, b.top), right: Math.min(a.right, b.right), bottom: Math.min(a.bottom, b.bottom) });
    const visiblePart = (e) => {
      let box = e.getBoundingClientRect();
      for (let outer = e.parentElement; outer !== document.body; outer = outer.parentElement) {
        if (getComputedStyle(outer).overflowY !== "visible") box = intersect(box, outer.getBoundingClientRect());
      }
      return box;
    };
    const controls = [...(document.querySelector("dialog:modal") ?? document).querySelectorAll("button, a, input, select, summary, #minimap")]
      .filter((e) => e.checkVisibility({ visibilityProperty: true }) && !e.closest(".desk-sticky")) // a list scrolls below that bar
      .map((e) => ({ name: e.id || e.textContent || e.outerHTML, box: visiblePart(e) }));
    return controls.flatMap((a, i) => controls.slice(i + 1).flatMap((b) => {
      const { left, top, right, bottom } = intersect(a.box, b.box);
      return Math.min(right - left, bottom - top) > TOLERANCE_PX ? [`${a.name} and ${b.name} overlap by ${right - left}x${bottom - top} px`] : [];
    }));
  });
  assert.deepEqual(wrong, [], what);
}

/** Fails on any violation that axe-core finds. */
export async function assertAccessible(page, what) {
  if (await page.evaluate(() => window.axe === undefined)) await page.evaluate(`${axe};0`);
  // Chromium shows a tapped button as pressed for a moment after the finger has gone. It is then paler than at rest.
  await page.waitForFunction(() => document.querySelector("button:active") === null, null, { ...WAIT, polling: 20 });
  const { violations, passed } = await page.evaluate(async () => {
    const { violations, passes } = await window.axe.run({ resultTypes: ["violations"] }); // details of passed rules are costly
    return { violations, passed: passes.length };
  });
  assert.ok(passed > 10, `${what}: axe ran too few checks`);
  assert.deepEqual(violations.map((v) => `${v.id}: ${v.nodes.map((n) => n.html.slice(0, 120)).join(" | ")}`), [], what);
}

let checks = 0;

/** Declares a test that also fails if a page reports a fault. */
export function check(name, fn) {
  const number = ++checks;
  test(name, { timeout: 5 * WAIT.timeout }, async () => {
    faults.length = 0;
    try {
      await fn();
    } catch (err) {
      for (const [what, page] of Object.entries(suite.pages)) await page.screenshot({ path: join(PLACED_ARTIFACTS, `failed-${number}-${what}.png`) });
      throw err;
    }
    assert.deepEqual(faults, []);
  });
}

/** Follows a link within the page, and waits until the page has handled it. */
export function followLink(page, hash) {
  return page.evaluate((hash) => new Promise((resolve) => {
    location.hash = ""; // otherwise no hashchange event fires if the address already has this hash
    location.hash = hash;
    const { href } = location;
    window.addEventListener("hashchange", (e) => e.newURL === href && resolve());
  }), hash);
}

/** Turns to the address bar, which makes the page write its view there, until the fragment matches a pattern. */
export function waitAddress(page, pattern) {
  return page.waitForFunction((source) => {
    window.dispatchEvent(new Event("blur"));
    return new RegExp(source).test(location.hash);
  }, pattern.source, WAIT);
}

/** Brings a tile to the middle of the viewport by a link. */
export async function goTo(page, x, y, zoom = 24) {
  await followLink(page, `#${x},${y},${zoom}`);
  await page.waitForFunction((z) => document.getElementById("coords").textContent.split(" ").at(-1) === `${z}×`, zoom, WAIT).catch(async (err) => {
    throw new Error(`the view did not arrive: ${JSON.stringify(await page.evaluate(() => [location.hash, document.getElementById("coords").textContent, document.hidden]))}`, { cause: err });
  });
  await waitIdle(page);
}

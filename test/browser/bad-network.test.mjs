// The page behind a proxy that misbehaves (bad-proxy.mjs), in Chromium or Firefox. Run by bad_network_test.go.

import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { FAULT_NAMES, PORTAL, startBadProxy } from "./bad-proxy.mjs";
import { connectBrowser } from "./chromium.mjs";
import { startFirefox } from "./firefox.mjs";
import { installPixelReader } from "./picture.mjs";
import { seeded } from "../../client/web/test/seeded.mjs";
import { placeAs, until } from "./server.mjs";

const { PLACED_FIREFOX, TEST_SEEDS } = process.env;
/** The page must be live and right this long after the proxy behaves again. */
const RECOVERY_MS_MAX = 30_000;
const FAULT_MS_MIN = 2000;
const FAULT_MS_MAX = 8000;
const [WIDTH, HEIGHT] = [800, 600];
const [RED, BLUE] = [{ index: 5, rgb: "229,0,0" }, { index: 13, rgb: "0,0,234" }];

let chromium;
let firefox;
before(async () => {
  if (!PLACED_FIREFOX) return void (chromium = await connectBrowser());
  firefox = await startFirefox(PLACED_FIREFOX);
  await firefox.resize(WIDTH, HEIGHT);
  await firefox.prepare(installPixelReader);
});
after(() => (firefox === undefined ? chromium?.close() : firefox.stop()));

/** Returns a tab with the functions `open` and `run` of firefox.mjs. Firefox has only one tab. */
async function newTab(t) {
  if (firefox !== undefined) return firefox;
  const page = await chromium.newPage({ viewport: { width: WIDTH, height: HEIGHT }, reducedMotion: "reduce" });
  t.after(() => page.close());
  await page.addInitScript(installPixelReader);
  return { open: (url) => page.goto(url), run: (fn, arg) => page.evaluate(fn, arg) };
}

/** Returns what a tab shows: its heading, its status, and the colour in its middle. It is {} while the tab loads. */
function look(tab) {
  return tab.run(async () => ({
    heading: document.querySelector("h1")?.textContent,
    status: window.reloading_ ? "" : document.getElementById("status-text")?.textContent,
    colour: await window.colours_([[innerWidth / 2 + 5, innerHeight / 2 + 5]]).then(([rgb]) => rgb, () => ""),
  })).catch(() => ({}));
}

const press = (tab, id) => tab.run((i) => document.getElementById(i).click(), id);
const reload = (tab) => tab.run(() => void setTimeout(() => location.reload(), (window.reloading_ = 1)));
const waitStatus = (tab, pattern) => until(async () => pattern.test((await look(tab)).status), String(pattern));

/** Opens a red tile behind a new proxy, and waits until the service worker has the page. `row` must be unique. */
async function visit(t, row, options) {
  const proxy = await startBadProxy(options);
  t.after(() => proxy.stop());
  const tab = await newTab(t);
  const paint = ({ index }) => placeAs(`painter ${row} ${index}`, 100, row, index);
  await paint(RED);
  await tab.open(`${proxy.url}/#100,${row},24`);
  await until(() => tab.run(() => navigator.serviceWorker.controller !== null));
  await until(async () => (await look(tab)).colour === RED.rgb);
  return { proxy, tab, paint };
}

/** What the player does while the proxy misbehaves. */
const ACTIONS = { "waits": () => {}, "reloads": reload, "opens a panel": (tab) => press(tab, "templates-tab") };

/** Draws a scenario. Consecutive seeds have different faults, so a few seeds cover them all. */
function scenarioOf(seed) {
  const random = seeded(seed);
  const pick = (list) => list[Math.floor(random() * list.length)];
  return {
    fault: FAULT_NAMES[seed % FAULT_NAMES.length],
    action: pick(Object.keys(ACTIONS)),
    websockets: pick([true, false]),
    share: pick([1, 1, 0.5]), // of the requests that the fault hits
    faultMs: Math.round(FAULT_MS_MIN + random() * (FAULT_MS_MAX - FAULT_MS_MIN)),
  };
}

async function playSeed(t, seed) {
  const { fault, action, websockets, share, faultMs } = scenarioOf(seed);
  const { proxy, tab, paint } = await visit(t, 10 + (seed % 900), { websockets });
  const random = seeded(-seed);
  proxy.misbehave(fault, () => random() < share);
  await paint(BLUE);
  await ACTIONS[action](tab);
  await sleep(faultMs);
  proxy.behave();

  const deadline = Date.now() + RECOVERY_MS_MAX;
  for (let seen = {}; seen.status !== "Live" || seen.colour !== BLUE.rgb; await sleep(250)) {
    assert.ok(Date.now() < deadline, `the page still shows ${JSON.stringify(seen)}`);
    seen = await look(tab);
    // The reload has left the player on the proxy's page, so they follow the link to the board again.
    if (seen.heading === PORTAL) await tab.open(`${proxy.url}/?again#100,${10 + (seed % 900)},24`);
  }
  assert.deepEqual(await tab.run(foreignFiles), []);
}

/** In the page: lists the cached files that hold the proxy's page. */
async function foreignFiles() {
  const cache = await caches.open("placed-page");
  const found = [];
  for (const key of await cache.keys()) {
    const body = await (await cache.match(key))?.text();
    if (body?.includes("<h1>Portal")) found.push(key.url);
  }
  return found;
}

// These tests mostly wait, so Chromium runs several at once.
describe("behind a bad proxy", { concurrency: PLACED_FIREFOX ? 1 : 5 }, () => {
  for (const seed of TEST_SEEDS.split(",").map(Number)) {
    test(`the page recovers from seed ${seed}: ${JSON.stringify(scenarioOf(seed))}`, (t) => playSeed(t, seed));
  }

  test("a page whose request for the config has failed still gets its service worker", async (t) => {
    const proxy = await startBadProxy();
    t.after(() => proxy.stop());
    let requests = 0;
    proxy.misbehave("fail", (req) => req.url.endsWith("/config") && ++requests <= 2);
    const tab = await newTab(t);
    await tab.open(proxy.url);
    await until(() => tab.run(() => navigator.serviceWorker.controller !== null));
  });

  test("an expired sign-in leads to the proxy's page, and an outage does not", async (t) => {
    const { proxy, tab } = await visit(t, 1);
    proxy.misbehave("redirect");
    await waitStatus(tab, /^Sign in again$/);
    proxy.misbehave("fail");
    await waitStatus(tab, /^Reconnecting/);
    proxy.misbehave("redirect");
    await press(tab, "retry");
    await waitStatus(tab, /^Sign in again$/);
    await press(tab, "retry");
    await until(async () => (await look(tab)).heading === PORTAL);
  });

  test("a reload heals a spoiled cache, and shows the saved board while the server hangs", async (t) => {
    const { proxy, tab } = await visit(t, 2);
    await tab.run(async () => {
      const page = new Response("<h1>Portal</h1>", { headers: { "Content-Type": "text/html" } });
      await (await caches.open("placed-page")).put(document.querySelector("script[src]").src, page);
    });
    await reload(tab);
    await waitStatus(tab, /^Live$/);
    assert.deepEqual(await tab.run(foreignFiles), []);

    await tab.run(() => void dispatchEvent(new PageTransitionEvent("pagehide"))); // saves the board
    await until(() => tab.run(async () => (await caches.match("last", { cacheName: "placed-board" })) !== undefined));
    proxy.misbehave("stall");
    await reload(tab);
    await waitStatus(tab, /board as of/);
    await until(async () => (await look(tab)).colour === RED.rgb);
  });
});

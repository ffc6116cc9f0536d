// Helpers of the scripts that upgrade an owner and its edge. The pages use the edge, which is upgraded last.

import assert from "node:assert/strict";
import {
  api, control, DESKTOP, goTo, ignoreFaults, open, pickColour, suite, until, WAIT, waitReady,
} from "./harness.mjs";

export const { PLACED_URL: OWNER_URL, PLACED_EDGE_URL: EDGE_URL, PLACED_EDGE_CONTROL_URL } = process.env;
/** The middle of DESKTOP's viewport, where goTo puts a tile. */
export const MIDDLE = [640, 400];

/** Restarts a node, "owner" or "edge", with the current program. */
export async function upgrade(node) {
  suite.serverDown = true;
  for (const what of ["stop", "start"]) await control(what, node === "edge" ? PLACED_EDGE_CONTROL_URL : undefined);
}

/** Drops the errors that browsers log while a node restarts, and for the files of another build. */
export const ignoreUpgradeFaults = () => ignoreFaults(/status of (404|503)|MIME type|ERR_(EMPTY_RESPONSE|FAILED)/);

/** For addInitScript: counts the tab's loads, and how often other-build.ts has looked for a quiet moment. */
function installCounters() {
  if (location.protocol === "about:") return;
  sessionStorage.loads_ = Number(sessionStorage.loads_ ?? 0) + 1;
  window.looks_ = 0;
  const { getItem } = Storage.prototype;
  Storage.prototype.getItem = function (key) {
    if (key === "placed.lastReload") window.looks_++;
    return getItem.call(this, key);
  };
}

/** Like `open`, but by default on the edge, and with the counters. */
export async function openPlayer(name, options = {}, prepare = undefined, hash = "") {
  const prepareAll = async (page) => {
    suite.pages[name || `visitor-${Object.keys(suite.pages).length}`] = page;
    await page.addInitScript(installCounters);
    await prepare?.(page);
  };
  return open({ ...DESKTOP, url: EDGE_URL, ...options }, name, prepareAll, hash);
}

export async function closePages(...pages) {
  for (const page of pages) await page.context().close();
  suite.pages = Object.fromEntries(Object.entries(suite.pages).filter(([, page]) => !page.isClosed()));
}

const loadsOf = (page) => page.evaluate(() => Number(sessionStorage.loads_));

/** Waits until a tab has loaded a page so often, and that page is live. */
export async function waitLoads(page, loads) {
  await page.waitForFunction((n) => Number(sessionStorage.loads_) >= n, loads, WAIT);
  await page.waitForSelector('#status[data-state="live"]', { state: "attached", ...WAIT }); // a projector hides it
  assert.equal(await loadsOf(page), loads);
}

/** Waits until a page that knows of another build has twice decided not to reload. */
export async function assertStays(page, loads = 1) {
  const looks = await page.evaluate(() => window.looks_);
  const decided = ([before, n]) => window.looks_ > before + 2 || Number(sessionStorage.loads_) > n;
  await page.waitForFunction(decided, [looks, loads], WAIT);
  assert.equal(await loadsOf(page), loads, "the page has reloaded");
}

const buildIn = (html) => /assets\/(\w+)\/app\.js/.exec(html)[1];

/** Returns the hash of a page's build. */
export const buildOf = async (page) => buildIn(await page.content());

/** Returns the hash of the build that a node serves. */
export const buildAt = async (url) => buildIn(await (await fetch(url)).text());

/** Answers a page's request from another node, as a balancer may. */
export async function answerFrom(url, route) {
  const { pathname, search } = new URL(route.request().url());
  await route.fulfill({ response: await route.fetch({ url: url + pathname + search }) });
}

/** Lets a node answer the next three requests that match a pattern. */
export const misroute = (page, pattern, url) => page.route(pattern, (route) => answerFrom(url, route), { times: 3 });

/** Lets the edge answer for the style sheet in a tab's first three loads. Chromium may ask twice in one load. */
export function misrouteStyle(page) {
  let loads = 0;
  page.on("request", (request) => request.isNavigationRequest() && loads++);
  return page.route(/app\.css$/, (route) => (loads <= 3 ? answerFrom(EDGE_URL, route) : route.continue()));
}

/** Clicks a tile with red. The tile is then in the middle of the view. */
export async function clickTile(page, x, y) {
  await goTo(page, x, y);
  if (!(await page.isChecked('label[title="red"] input'))) await pickColour(page, "red", "click");
  await page.mouse.click(...MIDDLE);
}

/** Places a tile, which starts the cooldown. */
export async function placeTile(page, x, y) {
  await waitReady(page);
  await clickTile(page, x, y);
  await waitPlaced(x, y);
  await page.waitForSelector('#timer[data-state="waiting"]', WAIT);
}

export const waitPlaced = (x, y) => until(async () => (await api(`/api/v1/tiles/${x}/${y}`)).placed, `tile ${x}, ${y}`);

/** Waits until a player's history has exactly these tiles, such as "10,20", oldest first. */
export const waitHistory = (name, tiles) => until(async () => {
  const { items } = await api(`/api/v1/users/${name}/history`);
  return items.map(({ x, y }) => `${x},${y}`).reverse().join(" ") === tiles.join(" ");
}, `${name} has placed ${tiles.join(" ")}`);

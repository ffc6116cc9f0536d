// Helpers of the desk tests: signing in with a role, and input on a desktop or a phone.

import assert from "node:assert/strict";
import {
  adminApi, api, assertAccessible, assertControlsApart, followLink, open, shot, suite, until, waitIdle,
} from "./harness.mjs";

const setRole = (name, role) => adminApi("moderators", "POST", { name, role, by: "operator", why: "" });
export const fetchSettings = () => adminApi("settings", "GET");

/** Presses the visible button with exactly this label. */
export async function press(page, name, within = page) {
  await touch(page, within.getByRole("button", { name, exact: true }).first());
}

/** Clicks or taps. A script can be fast enough for a double tap, which the desk's buttons ignore; then it taps again. */
export async function touch(page, locator) {
  if (!isPhone(page)) return locator.click();
  do {
    await page.evaluate(() => {
      window.ignored_ = new Promise((resolve) => addEventListener("click", (e) => resolve(e.detail > 1 && e.target.matches(".desk-button")), { capture: true, once: true }));
    });
    await locator.tap();
  } while (await page.evaluate(() => window.ignored_));
}

export const isPhone = (page) => page.viewportSize().width < 640;
export const tab = (page, name) => touch(page, page.locator(`#desk-${name}`));
export const section = (page, title) => touch(page, page.locator("#desk summary", { has: page.getByText(title, { exact: true }) }));
/** Waits until the heading of a section shows exactly this state. */
export async function waitState(page, title, state) {
  const heading = page.locator("#desk summary", { has: page.getByText(title, { exact: true }) });
  await heading.locator("span").getByText(state, { exact: true }).waitFor();
}
export const entry = (page, hasText) => page.locator("#desk li", { hasText }).first();
export const picture = (page, hasText) => page.locator(".desk-party", { hasText }).first();
/** A person's card: beside a small party, or with within = ".desk-people" among those before a ban. */
export const person = (page, hasText, within = ".desk-members") =>
  page.locator(`${within} .desk-person`, { hasText }).first();
export const waitVisible = (page, hasText, selector = "#desk") => page.locator(selector).getByText(hasText).filter({ visible: true }).first().waitFor();

/** The labels of the desk's highlighted buttons that are on screen. */
export const highlighted = (page) => page.locator("#desk :is(.main, .danger):visible").allInnerTexts();

/** Waits for a locator. Meanwhile the desk polls as often as if its tab kept coming back to the front. */
export const pollFor = (page, locator) => until(async () => {
  await page.evaluate(() => document.dispatchEvent(new Event("visibilitychange")));
  return locator.waitFor({ timeout: 300 }).then(() => true, () => false);
});

/** Runs steps that begin at the closed desk, and returns how many taps they took. */
export async function countTaps(page, steps) {
  assert.ok(await page.isHidden("#desk"));
  await page.evaluate(() => {
    window.taps_ = 0;
    window.count_ ??= ({ detail, target }) => {
      const isIgnored = detail > 1 && target.matches(".desk-button"); // see touch
      const isPassedOn = target.closest("label") && target !== target.closest("label").control; // as a second click
      if (!isIgnored && !isPassedOn) window.taps_++;
    };
    addEventListener("click", window.count_, true);
  });
  await steps();
  const taps = await page.evaluate(() => window.taps_);
  console.log(`taps: ${taps}`);
  return taps;
}

/** Chooses one of a report's rarer actions. */
export async function pressUnderMore(page, report, label) {
  await press(page, "More…", report);
  await press(page, label, page.locator(".desk-step"));
}

/** Scrolls to the last of the people's pictures, as a ban demands. */
export async function seeEverybody(page) {
  await page.locator(".desk-people .desk-person").last().evaluate((card) => card.scrollIntoView({ block: "center" }));
  await page.locator(".desk-reminder").waitFor({ state: "hidden" });
}

/** Confirms the open step, and waits until it has gone. */
export async function confirmStep(page) {
  await touch(page, page.locator(".desk-foot button").last());
  await page.locator(".desk-step form").waitFor({ state: "detached" });
}

/** Gives somebody a role, and calls withLink. */
export async function openWithRole(device, name, role) {
  return withLink(device, name, (await setRole(name, role)).link);
}

/** Opens the link of a host or a moderator. The desk then shows the set-up guide if that is due, and otherwise the tab "Area". */
export async function withLink(device, name, link) {
  const page = (suite.pages[name] = await open(device, "", undefined, new URL(link).hash));
  await page.locator("#desk-welcome").waitFor();
  if (await page.isHidden("#setup")) await tab(page, "area");
  return page;
}

/** Makes a signed-in player a host. Without a reload, they pause the board, name a moderator, and find both in the log. */
export async function hostAs(page, name, { links }) {
  await adminApi("moderators", "POST", { name, role: "host", existing: true });
  await touch(page, page.locator("#desk-open"));
  await press(page, "Pause");
  await waitVisible(page, `Paused by ${name}`);
  await tab(page, "people");
  await section(page, "Moderators");
  await page.locator("#desk").getByLabel("Name", { exact: true }).fill("Ada");
  await press(page, "Add");
  if (links) {
    assert.match(await page.getByLabel("Link", { exact: true }).inputValue(), /#invite=/);
    await press(page, "Done");
  } else {
    await waitVisible(page, "Ada can now use the desk");
  }
  await checkDesk(page, "promoted");
  await tab(page, "log");
  for (const step of ["Paused the board", "Moderator: Ada"]) assert.match(await entry(page, step).innerText(), new RegExp(name), step);
}

export async function closePages(...names) {
  for (const name of names) {
    await suite.pages[name].context().close();
    delete suite.pages[name];
  }
}

/** The share of the screen's height that the task has: the tab, the step, or the board on which the host draws. */
export const taskShare = (page) => page.evaluate(async () => {
  await window.frame_().then(window.frame_); // the sheet adapts to a notice in the next frame
  const { desk } = document.documentElement.dataset;
  if (!desk || !document.getElementById("tile").hidden) return 1; // the desk is closed, or makes room for a card
  const task = { tabs: "#desk > .desk-scroll", step: ".desk-step", picking: "#board" }[desk];
  return document.querySelector(task).clientHeight / innerHeight;
});

/** Checks the layout, runs axe, and keeps a screenshot. */
export async function checkDesk(page, name) {
  await checkLayout(page, name);
  if (page.viewportSize().width === 390) assert.ok((await taskShare(page)) >= 0.5, `${name}: the task lacks room`);
  await shot(page, `desk-${isPhone(page) ? "phone" : "desktop"}-${name}`);
  await assertAccessible(page, name);
}

/** Checks for missing texts, overlapping controls and content that is wider than the desk. It waits while the desk shows the word loading. */
export async function checkLayout(page, name, loading = "Loading…") {
  await page.waitForFunction((word) => !document.getElementById("desk")?.innerText.includes(word) && !document.querySelector("[aria-disabled]"), loading);
  await assertControlsApart(page, name);
  assert.doesNotMatch(await page.innerText("body"), /desk\.\w|undefined|NaN/, name);
  assert.deepEqual(await page.$$eval("#desk, .desk-scroll", (all) => all.filter((e) => e.scrollWidth > e.clientWidth).map((e) => e.className)), [], name);
}

/** Puts the middle of a tile in the middle of the view, and returns a function from tiles to screen points. */
export async function lookAt(page, x, y, zoom) {
  await waitIdle(page);
  await followLink(page, `#${x},${y},${zoom}`);
  await page.waitForFunction((z) => document.getElementById("coords").textContent.endsWith(`${z}×`), zoom);
  await waitIdle(page);
  const { width, height } = await page.locator("#board").boundingBox();
  return (tx, ty) => ({ x: width / 2 + (tx - x) * zoom, y: height / 2 + (ty - y) * zoom });
}

/** Drags the mouse or fingers. Each stroke is [from, to]. */
export async function drag(page, ...strokes) {
  if (!isPhone(page)) {
    const [[from, to]] = strokes;
    await page.mouse.move(from.x, from.y);
    await page.mouse.down();
    await page.mouse.move(to.x, to.y, { steps: 2 });
    return page.mouse.up();
  }
  const cdp = await page.context().newCDPSession(page);
  const points = (i) => strokes.map((stroke, id) => ({ ...stroke[i], id }));
  // The finger rests before it lifts. After a fling, Chromium would swallow the next tap.
  const timestamp = Date.now() / 1000;
  await cdp.send("Input.dispatchTouchEvent", { type: "touchStart", touchPoints: points(0), timestamp: timestamp - 0.4 });
  await cdp.send("Input.dispatchTouchEvent", { type: "touchMove", touchPoints: points(1), timestamp: timestamp - 0.3 });
  await cdp.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [], timestamp });
}

export const tilesOf = ({ x, y, width, height }) => Array.from({ length: width * height }, (_, i) => [x + (i % width), y + Math.floor(i / width)]);

/** The server's colours of a rectangle, row by row. */
export async function coloursOf(rect) {
  const colours = [];
  for (const [x, y] of tilesOf(rect)) colours.push((await api(`/api/v1/tiles/${x}/${y}`)).colour ?? 0);
  return colours;
}

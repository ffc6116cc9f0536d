// Painting by hand with 32 colours and six saved turns: the phone's bar, marked tiles, and the desktop's side panel.
// Run by player_test.go.

import assert from "node:assert/strict";
import {
  api, assertAccessible, assertNoOverlap, check, COOLDOWN_MS, goTo, open, pickColour, pixel, placeAs, settings, shot, suite, until, WAIT,
  waitIdle, waitPixel, waitReady, WHITE,
} from "./harness.mjs";
import { assertLayout, assertOneLine, boardShare, onEveryScreen, quickTap, resize, waitText, withDeepColours } from "./screens.mjs";

const [RED, BLUE] = [5, 13];
let page;

const withoutUndo = (p) => p.addInitScript(() => (localStorage["placed.prefs"] = JSON.stringify({ holdS: 0 })));

/** Shows a tile in the middle of the board, and returns a function from offsets in tiles to points of the screen. */
async function lookAt(x, y) {
  await goTo(page, x, y);
  const { width, height } = await page.locator("#board").boundingBox();
  return (dx, dy = 0) => [width / 2 + 24 * dx, height / 2 + 24 * dy];
}

/** Waits until the node has these colours in a row of tiles. */
const waitRow = (x, y, colours) => until(async () => {
  const tiles = await Promise.all(colours.map((_, i) => api(`/api/v1/tiles/${x + i}/${y}`)));
  return tiles.every((tile, i) => (tile.colour ?? 0) === colours[i]);
}, `the colours ${colours}`);

async function refillTurns() {
  await settings({ cooldown_ms: 0 });
  await page.waitForSelector('#timer[data-state="ready"] #turns[hidden]', { state: "attached", ...WAIT }); // the page has the setting
  await settings({ cooldown_ms: COOLDOWN_MS });
  await waitText(page, "#turns", "6 tiles ready");
}

check("on a phone, six tiles cost seven taps, and the board keeps three quarters of the screen", async () => {
  const { palette } = (await api("/api/v1/config")).settings;
  const closing = { at_ms: Date.now() + 7_200_000, patch: { frozen: true } };
  await settings({ title: "Harbour Pixels Winter Jam", palette: withDeepColours(palette), saved_turns: 6 }, { plan_add: [closing] });
  page = suite.pages.page = await open({ viewport: { width: 390, height: 664 }, hasTouch: true }, "Priya", withoutUndo);
  await placeAs("Priya", 0, 0, RED); // turns add up from the first tile on
  await waitText(page, "#timer", "Next tile in");
  await refillTurns();
  const at = await lookAt(100, 100);
  await pickColour(page, "red");
  for (let i = 0; i < 6; i++) {
    await page.touchscreen.tap(...at(i)); // as quick and as close as a double tap
    await page.waitForSelector(`#place[data-at="${100 + i},100"]`, WAIT);
  }
  await waitText(page, "#place", "Place 6 tiles");
  await waitText(page, ".top #closing", "hr");
  assert.ok(await page.$eval("#event-title", (e) => e.scrollWidth <= e.clientWidth), "the title is cut off");
  const share = await boardShare(page);
  console.log(`the board has ${share} % of the screen`);
  assert.ok(share >= 75);
  await shot(page, "painting-six-marked");
  await page.tap("#place");
  await waitRow(100, 100, [RED, RED, RED, RED, RED, RED, 0]);
});

check("a drag marks no more tiles than can wait, and one Cancel takes them all back", async () => {
  await waitText(page, "#timer", "Next tile in");
  const at = await lookAt(100, 110);
  await page.keyboard.down("Shift");
  await page.mouse.move(...at(-4));
  await page.mouse.down();
  await Promise.all([waitText(page, "#toasts", "no more than 6"), page.mouse.move(...at(4))]);
  await page.mouse.up();
  await page.keyboard.up("Shift");
  await waitText(page, '#place[data-at="101,110"]', "Queue 6 tiles");
  await page.mouse.click(...at(1)); // unmarks it
  await waitText(page, "#place", "Queue 5 tiles");
  await onEveryScreen(page, "marked");
  await assertOneLine(page, "marked");
  await settings({ protected: [{ x: 99, y: 110, width: 1, height: 1 }] });
  await waitText(page, "#place", "Queue 4 tiles");
  await settings({ frozen: true, paused: true });
  await page.waitForSelector("#place:disabled", WAIT);
  await Promise.all([waitText(page, "#toasts", "The board is not open right now"), page.press("#board", "Enter")]);
  await settings({ frozen: false });
  await waitText(page, "#place:enabled", "Queue 4 tiles"); // refused tiles stay marked
  await page.press("#place", "Enter");
  await waitText(page, "#timer", "4 queued");
  await page.press("#board", "i");
  await page.press("#tile-close", "Escape");
  await page.waitForSelector("#tile", { state: "hidden", ...WAIT });
  await waitText(page, "#timer", "4 queued"); // that Escape was for the card
  await page.locator("#disarm:visible").press("Enter");
  await waitText(page, "#timer", "Next tile in");
});

check("neither the palette nor a message covers the chosen tile", async () => {
  await refillTurns();
  const at = await lookAt(100, 120);
  const [x, y] = at(0, 10); // just above the bar
  const toastIsAbove = (top) => {
    const toasts = document.getElementById("toasts");
    return toasts.textContent.includes("Grid") && toasts.getBoundingClientRect().bottom <= top;
  };
  await page.touchscreen.tap(x, y);
  await page.waitForSelector('#place[data-at="100,130"]', WAIT);
  await Promise.all([page.waitForFunction(toastIsAbove, y - 12, WAIT), page.keyboard.press("g")]);
  await assertNoOverlap(page, "a toast above the tile");
  await page.tap("#palette-fold");
  await page.waitForSelector("#palette", WAIT);
  const { y: top } = await page.locator("#palette").boundingBox();
  await until(async () => (await page.evaluate((point) => window.colours_([point]), [x, top - 28]))[0] !== WHITE, "the tile above the palette");
  await shot(page, "painting-palette");
  await page.tap("#unmark");
});

check("a message replaces those from before the player's last action", async () => {
  for (const key of ["h", "h"]) await page.press("#board", key);
  const onceGridIsNamed = () => {
    const { textContent } = document.getElementById("toasts");
    return textContent.endsWith("Grid: on") && textContent;
  };
  const [shown] = await Promise.all([page.waitForFunction(onceGridIsNamed), page.keyboard.press("g")]);
  assert.equal(await shown.jsonValue(), "Grid: on");
});

check("a double tap zooms, and leaves no mark", async () => {
  const [x, y] = (await lookAt(100, 125))(0);
  await quickTap(page, x, y, 2);
  await waitText(page, "#coords", "48×");
  assert.ok(await page.isHidden("#place"), "the first tap has left a mark");
});

check("the keyboard marks tiles in two colours, while the side panel stays open", async () => {
  await resize(page, 1440, 900);
  await page.click("#groups-open");
  await page.waitForSelector("#directory:not(:modal)", WAIT);
  await page.click("#rankings-open");
  await page.waitForSelector("#directory", { state: "detached", ...WAIT });
  await waitText(page, "#rankings-list", "Priya");
  await lookAt(100, 140);
  await page.keyboard.press("Tab"); // the board shows its cursor only to somebody who uses the keyboard
  await page.focus("#board");
  for (const key of ["ArrowRight", "Shift+Enter", "ArrowRight", "u", "Shift+Enter"]) await page.keyboard.press(key);
  await waitText(page, "#place", "Place 2 tiles");
  await assertNoOverlap(page, "the side panel");
  await assertAccessible(page, "the side panel");
  await shot(page, "painting-side-panel");
  await page.keyboard.press("Enter");
  await waitRow(100, 140, [RED, BLUE, 0]);
  await page.click('#rankings-open[aria-expanded="true"]');
  await page.waitForSelector("#rankings", { state: "detached", ...WAIT });
});

check("a window that narrows keeps all colours in sight, and an open dialog in front of the side panel", async () => {
  await page.click("#rankings-open");
  await page.waitForSelector("#rankings", WAIT);
  await resize(page, 1000, 700);
  await assertLayout(page, "the narrowest window with a side panel");
  await page.click("#menu-open");
  await resize(page, 800, 900);
  await page.waitForSelector("#rankings", { state: "detached", ...WAIT });
  await page.click("#menu-close");
});

check("on arrival, the board fills the room between a desktop's controls, and lies under none", async () => {
  page = suite.pages.page = await open({ viewport: { width: 1440, height: 900 } }, "");
  await waitReady(page);
  await waitIdle(page);
  const header = await page.locator(".top").boundingBox();
  const bar = await page.locator(".row").boundingBox();
  const [top, bottom] = [header.y + header.height, bar.y];
  for (const y of [top + 35, bottom - 85]) await waitPixel(page, 720, y, WHITE);
  for (const y of [top, bottom]) assert.equal(await pixel(page, 720, y), await pixel(page, 5, 450), "the backdrop");
});

check("a panel that loads slowly does not replace the one that was chosen later", async () => {
  let route;
  await page.route("**/features/rankings/index.js", (held) => (route = held));
  await page.click("#rankings-open");
  await until(() => route !== undefined, "the page asks for the rankings' script");
  await page.click("#groups-open");
  await page.waitForSelector("#directory", WAIT);
  await route.continue();
  await page.evaluate((url) => import(url).then(() => new Promise(requestAnimationFrame)), route.request().url());
  assert.equal(await page.getAttribute(".panel[open]", "id"), "directory");
});

check("the closing removes the marks, which would spoil the final picture", async () => {
  await pickColour(page, "red", "click");
  await lookAt(100, 150);
  await page.press("#board", "Shift+Enter");
  await page.waitForSelector("#unmark", WAIT);
  await settings({ frozen: true, paused: false });
  await page.waitForSelector("#unmark", { state: "hidden", ...WAIT });
});

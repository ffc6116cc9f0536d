// The smallest phones at their most crowded: a long announcement, 32 colours, a template, a queue and messages.
// Run by player_test.go.

import assert from "node:assert/strict";
import { lookAt } from "./desk.mjs";
import { api, check, faults, followLink, open, pickColour, placeAs, settings, shot, suite, waitIdle } from "./harness.mjs";
import { inEveryLanguage, pixelArt } from "./panels.mjs";
import { assertLayout, assertOneLine, waitText, withDeepColours } from "./screens.mjs";

const ANNOUNCEMENT = "Welcome to the Harbour Pixel Jam! Pizza arrives at eight in the hall. Please leave the logo alone, and ask before you paint over a picture.";
let page;

/** Keeps toasts on the screen, and records the last view that the page has sent to its painter. */
const observed = (p) => p.addInitScript(() => {
  const [{ remove }, { postMessage }] = [Element.prototype, Worker.prototype];
  Element.prototype.remove = function () {
    if (!this.matches(".toast:last-child")) remove.call(this);
  };
  Worker.prototype.postMessage = function (message, ...rest) {
    for (const { change } of [message].flat()) window.viewport_ = change?.viewport ?? window.viewport_;
    postMessage.call(this, message, ...rest);
  };
  Math.random = () => 0.5; // the ring starts at a template's first wrong tile
});

/** Fails the check at its end if a panel or a message covers a part of these tiles, or if one is off the screen. */
async function assertInSight(what, ...tiles) {
  await waitIdle(page);
  await shot(page, `${page.viewportSize().width}-${what}`);
  const found = await page.evaluate((all) => all.flatMap(([x, y]) => {
    const { view } = window.viewport_;
    const tile = new DOMRect(innerWidth / 2 + (x - view.x) * view.zoom, innerHeight / 2 + (y - view.y) * view.zoom, view.zoom, view.zoom);
    if (tile.left < 0 || tile.top < 0 || tile.right > innerWidth || tile.bottom > innerHeight) return [`${x},${y} is off the screen`];
    const covers = (box) => box.left < tile.right && tile.left < box.right && box.top < tile.bottom && tile.top < box.bottom;
    return [...document.querySelectorAll(".top > :not(.gap), .banner, .sides > *, .dock > :not(#toasts), .toast")]
      .filter((e) => e.checkVisibility({ visibilityProperty: true }) && covers(e.getBoundingClientRect()))
      .map((e) => `${e.id || e.className} covers ${x},${y}`);
  }), tiles);
  const toasts = await page.locator("#toasts").boundingBox();
  if (toasts.y < 0 || toasts.y + toasts.height > page.viewportSize().height) found.push("a message is off the screen");
  faults.push(...found.map((fault) => `${what}: ${fault}`));
}

/** Taps a tile that is this many tiles left of the screen's middle, and above it. */
async function tapTile(x, y, left = 0, above = 0) {
  const at = (await lookAt(page, x + left, y + above, 24))(x, y);
  await page.touchscreen.tap(at.x, at.y);
}

for (const [width, height, y] of [[568, 320, 100], [320, 568, 200]]) {
  check(`nothing covers the chosen tile at ${width}x${height}`, async () => {
    const palette = (await api("/api/v1/config")).settings.palette.slice(0, 16);
    await settings({ title: "Harbour Pixel Jam", announcement: ANNOUNCEMENT, palette: withDeepColours(palette), saved_turns: 3 });
    page = suite.pages.page = await open({ viewport: { width, height }, hasTouch: true }, `player${y}`, observed);
    await placeAs(`player${y}`, 0, y, 5);
    await waitText(page, "#timer", "Next tile in");
    await lookAt(page, 40, y, 24);
    await page.press("#board", "i");
    await page.waitForSelector("#tile");
    await assertInSight("card-by-key", [40, y]);
    await page.tap("#tile-close");
    await tapTile(50, y);
    await page.waitForSelector("#tile");
    await assertInSight("card", [50, y]);
    await page.tap("#palette-fold");
    await assertInSight("card-and-palette", [50, y]);
    await pickColour(page, "red");
    await page.tap("#tile-close");
    await page.tap("#palette-fold");
    await tapTile(60, y, 4, Math.round((height / 2 - 70) / 24)); // just below the header
    await page.waitForSelector("#announcement");
    await assertInSight("banners-return", [60, y]);
    await page.tap("#palette-fold");
    await page.keyboard.press("g");
    await waitText(page, ".toast", "Grid");
    await assertInSight("palette", [60, y]);
    await page.$eval(".toast", (toast) => toast.before(toast.cloneNode(true)));
    await assertInSight("two-messages", [60, y]);
    await pickColour(page, "blue");
    await assertInSight("marked", [60, y]);
    await page.tap("#place");
    await page.waitForSelector("#disarm");
    await assertInSight("queued", [60, y]);
    await settings({ announcement: "" });
    await page.waitForSelector("#announcement", { state: "hidden" });
    await lookAt(page, 60, y + 3, 24);
    await settings({ announcement: ANNOUNCEMENT });
    await page.waitForSelector("#announcement");
    await assertInSight("late-banner", [60, y]);
  });

  check(`nothing covers a template's ring or its queued tile at ${width}x${height}`, async () => {
    await followLink(page, `#template=${encodeURIComponent(await pixelArt(page, "rrrr"))}&ox=100&oy=${y}`);
    await waitText(page, "#template-next", "Place");
    await assertInSight("ring", [100, y]);
    await lookAt(page, 100, y - Math.round((height / 2 - 50) / 24), 24); // the bar hides the ring
    await page.locator("#template-next", { hasText: "Next" }).tap();
    await waitText(page, "#template-next", "Place");
    await assertInSight("ring-after-next", [100, y]);
    await page.tap("#template-next");
    await waitText(page, "#timer", "2 queued");
    await assertInSight("ring-and-queue", [100, y], [101, y]);
    await page.keyboard.press("c");
    await assertInSight("ring-and-palette", [101, y]);
    await page.tap("#palette-fold");
    await assertInSight("ring-again", [101, y]);
    await page.evaluate(() => document.getElementById("toasts").replaceChildren());
    await inEveryLanguage(page, (language) => assertLayout(page, `a template and a queue in ${language}`));
    if (width < height) await assertOneLine(page, "template-and-queue", "#timer");
  });
}

check("moving a template cancels its queued tile, but not one that was chosen by hand", async () => {
  for (const button of ["#template-list", "#template-move"]) await page.tap(button);
  await waitIdle(page);
  assert.ok(await page.isHidden("#announcement"), "the announcement is in the tool's way");
  for (const key of ["ArrowDown", "Enter"]) await page.keyboard.press(key);
  await waitText(page, ".toast", "no longer match the template");
  await settings({ cooldown_ms: 0 });
  await waitText(page, "#spoken", "at 60, 200");
  await page.waitForSelector("#disarm", { state: "hidden" });
  assert.equal((await api("/api/v1/tiles/100/200")).placed, false);
});

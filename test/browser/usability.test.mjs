// Zooming, protected areas, the heat map and small screens. Run by player_test.go.

import assert from "node:assert/strict";
import { api, check, coords, goTo, open, pickColour, placeAs, settings, shot, WAIT, waitIdle, waitReady, WHITE, zoomOf } from "./harness.mjs";
import { assertFits, setLanguage } from "./panels.mjs";
import { assertLayout, MOUSE, onEveryScreen, resize, tapAndWait, waitText } from "./screens.mjs";

let page;
const zoom = () => coords(page).then(() => zoomOf(page));

check("a click on the whole board zooms in two steps", async () => {
  page = await open({ ...MOUSE, hasTouch: true }, "");
  await waitReady(page);
  await page.mouse.click(600, 200);
  const first = await zoom();
  assert.ok(first >= 2 && first <= 4, `${first}×`);
  await page.mouse.click(600, 200);
  assert.equal(await zoom(), 24);
});

check("a quick swipe on a touch pad zooms a little", async () => {
  await goTo(page, 500, 500, 1);
  await page.evaluate(() => {
    for (let i = 0; i < 20; i++) {
      const e = new WheelEvent("wheel", { deltaY: -90, clientX: 600, clientY: 200 });
      document.getElementById("board").dispatchEvent(Object.defineProperty(e, "timeStamp", { value: 16 * i }));
    }
  });
  const after = await zoom();
  assert.ok(after >= 2 && after <= 5, `${after}×`);
});

// Chromium has no gesture events, so the test imitates them.
check("Safari's pinch zooms the board and not the page", async () => {
  await goTo(page, 500, 500, 2);
  const allowed = await page.evaluate(() => Object.entries({ gesturestart: 1, gesturechange: 3, gestureend: 3 }).filter(([type, scale]) => {
    const e = new MouseEvent(type, { bubbles: true, cancelable: true, clientX: 600, clientY: 200 });
    return document.getElementById("board").dispatchEvent(Object.assign(e, { scale }));
  }));
  assert.deepEqual(allowed, []);
  assert.equal(await zoom(), 6);
});

/** Waits until the colours at some points of the board satisfy a condition. */
async function waitColours(points, condition, what) {
  for (const end = Date.now() + WAIT.timeout; ; await waitIdle(page)) {
    const colours = await page.evaluate((p) => window.colours_(p), points);
    if (condition(colours)) return;
    assert.ok(Date.now() < end, `${what}: ${colours.join(" ")}`);
  }
}

check("a protected area is marked, and its tiles are not offered", async () => {
  await goTo(page, 100, 100);
  await page.click('label[title="red"]');
  await settings({ protected: [{ x: 95, y: 94, width: 10, height: 8 }] });
  const middleTile = Array.from({ length: 16 }, (_, i) => [632 + i, 320]);
  await waitColours(middleTile, (colours) => new Set(colours).size > 1, "stripes");
  await page.mouse.click(640, 250);
  await waitText(page, "#toasts", "That area is protected.");
  assert.deepEqual(await page.evaluate(() => window.pending_), [], "nothing is sent");
  await page.touchscreen.tap(640, 200);
  await waitText(page, "#place:disabled", "Protected area");
  await shot(page, "protected");
  await settings({ protected: [] });
  await waitText(page, "#place:enabled", "Place red");
  await waitColours(middleTile, (colours) => colours.every((c) => c === WHITE), "no stripes");
  await page.keyboard.press("Escape");
});

check("the heat map is far brighter than the brightest tiles", async () => {
  await goTo(page, 205, 205, 8);
  await page.keyboard.press("h");
  await Promise.all(Array.from({ length: 12 }, (_, i) => placeAs(`hot${i}`, 203 + (i % 4), 204 + (i % 3), 5)));
  const brightness = (colour) => colour.split(",").reduce((sum, v, i) => sum + v * [0.3, 0.59, 0.11][i], 0);
  await waitColours([[639, 319], [880, 320]], ([hot, white]) => brightness(hot) > 2 * brightness(white), "heat on red tiles, and cold white tiles");
  await shot(page, "heat");
  await page.keyboard.press("h");
});

check("on a small phone the board moves the inspected tile out from under its card", async () => {
  const { palette } = (await api("/api/v1/config")).settings;
  await settings({ palette: [...palette, ...palette.map(({ name, rgb }) => ({ name: `deep ${name}`, rgb: (rgb >> 1) & 0x7f7f7f }))] });
  await placeAs("W".repeat(32), 300, 300, 5);
  await page.click('label[title="Look at tiles"]');
  await resize(page, 320, 568);
  await goTo(page, 300, 293);
  await tapAndWait(page, 160, 452, () => !document.getElementById("tile").hidden);
  await waitText(page, "#tile-who", "WWW");
  await waitIdle(page);
  const card = await page.locator("#tile").boundingBox();
  assert.ok(card.y > 240, `the card begins at ${card.y}`);
  await waitColours([[160, card.y - 28]], ([colour]) => colour !== WHITE, "the tile above the card");
});

check("32 colours and a card with the longest name fit on every screen", async () => {
  const closeInCorner = async (what) => {
    const [card, close] = [await page.locator("#tile").boundingBox(), await page.locator("#tile-close").boundingBox()];
    assert.ok(close.y - card.y < 16, `${what}: × has left the first line`);
  };
  await pickColour(page, "deep light green");
  await waitText(page, "#tile-whose", "WWW");
  await onEveryScreen(page, "card", async (what) => {
    await closeInCorner(what);
    if (await page.isHidden("#palette")) await page.tap("#palette-fold");
    await assertLayout(page, `${what}, with the palette`);
  });
});

check("the whole menu fits the smallest phone in every language, without scrolling", async () => {
  await page.setViewportSize({ width: 320, height: 568 });
  await page.locator("#menu > button").evaluateAll((entries) => entries.forEach((entry) => (entry.hidden = false)));
  for (const language of ["de", "es", "fr", "pl", "en"]) {
    await setLanguage(page, language);
    await page.click("#menu-open");
    await assertFits(page, "#menu");
    assert.equal(await page.locator("#menu > button:visible").count(), 8);
    assert.ok(await page.locator("#menu").evaluate((menu) => menu.scrollHeight <= menu.clientHeight), language);
    await page.click("#settings-open");
    await assertFits(page, "#settings");
    await page.click("#settings-close");
  }
});

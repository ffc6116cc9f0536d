// With real touch events, a tap selects a tile and only the card's button places it. Run by page_test.go.

import assert from "node:assert/strict";
import { assertNoOverlap, check, goTo, open, PHONE, settings, shot, WAIT, waitReady } from "./harness.mjs";

const SCREENS = { "a phone": [390, 844], "a phone on its side": [844, 390], "a small phone": [320, 568], "a small phone on its side": [568, 320] };

/** Counts the click events of taps, before the page can drop them. */
const countClicks = (page) => page.addInitScript(() => {
  window.clicks_ = 0;
  window.addEventListener("click", () => window.clicks_++, true);
});

async function closeCard(page) {
  await page.evaluate(() => document.getElementById("tile-close").click());
  await page.waitForSelector("#tile", { state: "hidden", ...WAIT });
}

/** How long a finger touches, and how long it pauses before the second tap of a double tap, in seconds. */
const [TOUCH_S, PAUSE_S] = [0.05, 0.1];

/** Taps a point once or twice, and waits for the clicks. Explicit timestamps keep a double tap quick on a busy machine. */
async function tap(page, x, y, times = 1) {
  const before = await page.evaluate(() => window.clicks_);
  const session = await page.context().newCDPSession(page);
  let timestamp = Date.now() / 1000;
  for (let n = 0; n < times; n++) {
    await Promise.all([ // a stall between the two would make a long press
      session.send("Input.dispatchTouchEvent", { type: "touchStart", touchPoints: [{ x, y }], timestamp }),
      session.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [], timestamp: (timestamp += TOUCH_S) }),
    ]);
    timestamp += PAUSE_S;
  }
  await page.waitForFunction((n) => window.clicks_ >= n, before + times, WAIT);
  await session.detach();
}

for (const [name, [width, height]] of Object.entries(SCREENS)) {
  check(`only a press of the card's button places, not the tap that brings it up: ${name}`, async () => {
    await settings({ cooldown_ms: 0 });
    const page = await open({ ...PHONE, viewport: { width, height } }, "", countClicks);
    const turn = () => page.evaluate(async () => (await (await fetch("api/v1/me")).json()).turn);
    await waitReady(page);
    await goTo(page, 300, 300);
    await page.locator('label[title="red"]').tap();
    await tap(page, width / 2, height / 4);
    await page.waitForFunction(() => /Nobody|placed by/.test(document.getElementById("tile-who").textContent), null, WAIT); // the card has its size
    await shot(page, `touch-${width}x${height}`);
    await assertNoOverlap(page, "a tile's card");
    const button = await page.locator("#place").boundingBox();
    await closeCard(page);
    const before = await turn();
    // Use one spot per column, because two close taps would count as a double tap.
    const columns = [0.1, 0.5, 0.9].map((right) => [0.2, 0.8].map((down) => [button.x + button.width * right, button.y + button.height * down]));
    const spots = await page.evaluate((c) => c.flatMap((points) => points.filter(([x, y]) => document.elementFromPoint(x, y).id === "board").slice(0, 1)), columns);
    assert.ok(spots.length > 0, "the button must appear over the board");
    for (const [x, y] of spots) {
      await tap(page, x, y);
      await page.waitForSelector("#place", { state: "visible", ...WAIT });
      await closeCard(page);
      await tap(page, x, y, 2); // as people zoom in
      await closeCard(page);
    }
    await tap(page, width / 2, height / 4);
    await page.locator("#place").tap();
    await page.waitForSelector("#tile", { state: "hidden", ...WAIT });
    await page.waitForFunction(() => window.pending_.at(-1) === "0", null, WAIT);
    assert.equal((await turn()) - before, 1, "only the button places a tile");
    await page.context().close();
  });
}

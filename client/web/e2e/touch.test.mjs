// With real touch events, a tap selects a tile and only the Place button places it. Run by page_test.go.

import assert from "node:assert/strict";
import { assertNoOverlap, check, goTo, open, PHONE, pickColour, settings, shot, WAIT, waitReady } from "./harness.mjs";
import { waitText } from "./screens.mjs";

const SCREENS = { "a phone": [390, 844], "a phone on its side": [844, 390], "a small phone": [320, 568], "a small phone on its side": [568, 320] };

/** Counts the click events of taps, before the page can drop them. */
const countClicks = (page) => page.addInitScript(() => {
  window.clicks_ = 0;
  window.addEventListener("click", () => window.clicks_++, true);
});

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
  check(`a tap chooses a tile, a double tap zooms, and only Place places: ${name}`, async () => {
    await settings({ cooldown_ms: 0 });
    const page = await open({ ...PHONE, viewport: { width, height } }, "", countClicks);
    const turn = () => page.evaluate(async () => (await (await fetch("api/v1/me")).json()).turn);
    await waitReady(page);
    await goTo(page, 300, height);
    await pickColour(page, "red");
    const before = await turn();
    await tap(page, width / 2, height / 2);
    await page.waitForSelector(`#place[data-at="300,${height}"]`, WAIT);
    await shot(page, `touch-${width}x${height}`);
    await assertNoOverlap(page, "a chosen tile");
    await tap(page, width / 2 + 48, height / 2, 2);
    await waitText(page, "#coords", `(302, ${height}) 48×`);
    await page.locator("#place").tap();
    await page.waitForSelector("#place", { state: "hidden", ...WAIT });
    await page.waitForFunction(() => window.pending_.at(-1) === "0", null, WAIT);
    assert.equal((await turn()) - before, 1, "only the button places a tile");
    await page.context().close();
  });
}

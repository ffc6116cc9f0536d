// With real touch events, a tap selects a tile and only the Place button places it. Run by page_test.go.

import assert from "node:assert/strict";
import { assertNoOverlap, check, goTo, open, PHONE, pickColour, settings, shot, WAIT, waitReady } from "./harness.mjs";
import { quickTap, waitText } from "./screens.mjs";

const SCREENS = { "a phone": [390, 844], "a phone on its side": [844, 390], "a small phone": [320, 568], "a small phone on its side": [568, 320] };

for (const [name, [width, height]] of Object.entries(SCREENS)) {
  check(`a tap chooses a tile, a double tap zooms, and only Place places: ${name}`, async () => {
    await settings({ cooldown_ms: 0 });
    const page = await open({ ...PHONE, viewport: { width, height } }, "");
    const turn = () => page.evaluate(async () => (await (await fetch("api/v1/me")).json()).turn);
    await waitReady(page);
    await goTo(page, 300, height);
    await pickColour(page, "red");
    const before = await turn();
    await quickTap(page, width / 2, height / 2);
    await page.waitForSelector(`#place[data-at="300,${height}"]`, WAIT);
    await shot(page, `touch-${width}x${height}`);
    await assertNoOverlap(page, "a chosen tile");
    await quickTap(page, width / 2 + 48, height / 2, 2);
    await waitText(page, "#coords", `(302, ${height}) 48×`);
    await page.locator("#place").tap();
    await page.waitForSelector("#place", { state: "hidden", ...WAIT });
    await page.waitForFunction(() => window.pending_.at(-1) === "0", null, WAIT);
    assert.equal((await turn()) - before, 1, "only the button places a tile");
    await page.context().close();
  });
}

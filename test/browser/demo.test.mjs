// A newcomer's first tile for a group, on the board of placed demo.

import assert from "node:assert/strict";
import { api, check, open, suite, until, waitIdle, waitReady } from "./harness.mjs";
import { checkPanel, waitExactText } from "./panels.mjs";

check("a newcomer places a tile for a group in at most five taps", async () => {
  const page = suite.pages.newcomer = await open({ viewport: { width: 390, height: 664 }, hasTouch: true }, "");
  await waitReady(page);
  let taps = 0;
  const tap = (selector) => (taps++, page.tap(selector));

  await tap("#groups-open");
  await page.locator(".listed canvas").nth(5).waitFor();
  await checkPanel(page, "#directory");
  await tap('.listed:has-text("Team Day") .listed-follow');
  await waitExactText(page, "#template-list strong", "Day");
  await waitIdle(page);
  await waitExactText(page, "#template-next span", "Place");
  await tap("#template-next");

  const { user } = await page.evaluate(async () => (await fetch("api/v1/me")).json());
  let tile;
  await until(async () => ([tile] = (await api(`/api/v1/users/${user}/history`)).items).length > 0, "the newcomer's tile");
  assert.equal((await api(`/api/v1/tiles/${tile.x}/${tile.y}`)).group?.name, "Team Day");
  assert.ok(taps <= 5, `${taps} taps`);
});

// Two tabs of one player. Run by page_test.go.

import assert from "node:assert/strict";
import { api, check, DESKTOP, goTo, open, settings, shot, suite, until, WAIT, waitLive, waitReady } from "./harness.mjs";
import { fromMenu } from "./panels.mjs";
import { waitText } from "./screens.mjs";

const ROW = 100;
let first;
let second;

/** Clicks a tile of ROW with the selected colour. */
async function choose(tab, x) {
  await goTo(tab, x, ROW);
  await tab.mouse.click(640, 400);
}

const isPlaced = async (x) => (await api(`/api/v1/tiles/${x}/${ROW}`)).placed;

check("a setting reaches the other tab, and outlasts that tab's first tile", async () => {
  await settings({ saved_turns: 2 });
  first = await open(DESKTOP, "");
  second = await first.context().newPage();
  suite.pages = { first, second };
  await second.addInitScript(() => (window.frame_ = () => new Promise(requestAnimationFrame))); // for goTo
  await second.goto(first.url(), WAIT);
  await waitReady(second);
  for (const tab of [first, second]) await fromMenu(tab, "#settings-open");
  await first.selectOption("#hold", "0");
  await first.selectOption("#language", "de");
  await waitText(second, "#settings-title", "Einstellungen");
  assert.deepEqual([await second.inputValue("#language"), await second.inputValue("#hold")], ["de", "0"]);
  await second.selectOption("#language", "en");
  await waitText(first, "#settings-title", "Settings");
  for (const tab of [first, second]) {
    await tab.click("#settings-close");
    await tab.click('label[title="red"]');
  }
  await choose(second, 100);
  await first.waitForSelector('#timer[data-state="waiting"]', WAIT);
  assert.equal(await first.evaluate(() => JSON.parse(localStorage["placed.prefs"]).holdS), 0);
});

check("the next visit offers the queued tiles of both tabs, and a tile in each tab gets placed", async () => {
  for (const [tab, x] of [[first, 101], [second, 102]]) {
    await choose(tab, x);
    await tab.waitForSelector("#disarm", WAIT);
  }
  const address = first.url();
  await second.goto(new URL("livez", address).href, WAIT);
  await Promise.all([
    waitText(first, "#toasts", "The page closed before your tiles at (102, 100), (101, 100) were placed."),
    first.reload(WAIT),
  ]);
  await waitText(first, "#place", "Queue 2 tiles");
  await shot(first, "tabs-unsent-tiles");
  await first.click("#place");

  await second.goto(address, WAIT);
  await waitLive(second);
  await second.waitForSelector('#timer[data-state="waiting"]', WAIT);
  await second.click('label[title="red"]');
  await choose(second, 103);
  await second.waitForSelector("#disarm", WAIT);
  await settings({ cooldown_ms: 0 }); // both tabs send a tile for the same turn
  for (const x of [101, 102, 103]) await until(() => isPlaced(x), `tile ${x}`);
});

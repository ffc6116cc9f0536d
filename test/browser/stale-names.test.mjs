// Panels that stay open follow renames and erasures. Run by signin_test.go, on a board without a cooldown.

import assert from "node:assert/strict";
import { adminApi, check, DESKTOP, open, paintWork, placeAs, shot, suite, until } from "./harness.mjs";

const rename = (user, name) => adminApi("people/rename", "POST", { user, name });
const erase = (user) => adminApi("people/erase", "POST", { user });

/** Lets the page's time pass until an element's text matches. Caches on the way keep an answer for a second or more. */
const pollText = (page, selector, pattern) => until(async () => {
  await page.clock.fastForward(10_000);
  return pattern.test(await page.locator(selector).innerText());
}, `${selector} shows ${pattern}`);

async function openTile(x, y) {
  const page = (suite.pages.viewer = await open(DESKTOP, "", (p) => p.clock.install(), `#${x},${y},24`));
  await page.locator("#board").press("i");
  return page;
}

check("a tile's details and its earlier tiles", async () => {
  await placeAs("Early", 50, 50, 3);
  await placeAs("Late", 50, 50, 5);
  const page = await openTile(50, 50);
  await page.click("#past summary");
  await page.locator("#past-list").getByText("Early").waitFor();
  await rename("Late", "Later");
  await pollText(page, "#tile-who", /Later/);
  await erase("Early");
  await erase("Later");
  await pollText(page, "#past-list", /former player[^]*former player/);
  await pollText(page, "#tile-who", /former player/);
  assert.doesNotMatch(await page.locator("#tile").innerText(), /Early|Late/);
  await shot(page, "erased-details");
  await page.context().close();
});

check("the age on a tile's card", async () => {
  const tile = { placed: true, colour: 5, user: "Ann", kind: "user" };
  const page = await openTile(60, 60);
  const json = { ...tile, at_ms: Date.now() - 55_000 };
  await page.route("**/tiles/60/60", (route) => route.fulfill({ json }));
  await pollText(page, "#tile-who", /placed by Ann, \d+ minutes? ago/);
  await page.context().close();
});

check("the list of a player's tiles", async () => {
  await placeAs("Kim", 70, 70, 5);
  // The newest placement reaches a user's history about a second late.
  await until(async () => (await adminApi("users/Kim/history")).items.length === 1, "the history has the tile");
  const page = await openTile(70, 70);
  await page.click("#tile-whose");
  await page.locator("#trail-list li").waitFor();
  await Promise.all([page.waitForResponse(/Kim\/history\?limit=1$/), page.clock.fastForward(10_000)]);
  await page.click("#trail-list button"); // the list stays open while the name holds
  await erase("Kim");
  await until(async () => {
    await page.clock.fastForward(10_000);
    return page.isHidden("#trail");
  }, "the list closes");
  await page.context().close();
});

check("the editors of a group", async () => {
  const id = await paintWork({ x: 90, y: 90 });
  const page = (suite.pages.viewer = await open(DESKTOP, "", (p) => p.clock.install(), `?group=${id}`));
  await page.click("#group-offer-accept");
  await page.click("#groups-open");
  await page.click(".group-open");
  await page.locator("#group-editors").getByText("ann").waitFor();
  await rename("ann", "Hanna");
  await pollText(page, "#group-editors", /Hanna/);
  await page.context().close();
});

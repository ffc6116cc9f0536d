// What a returning player sees, and what that costs the node. Run by player_test.go.

import assert from "node:assert/strict";
import { api, BLUE, check, faults, open, placeAs, RED, settings, suite, until, WAIT, waitLive, waitPixel } from "./harness.mjs";
import { fromMenu, pixelArt } from "./panels.mjs";
import { MOUSE, onEveryScreen, waitText } from "./screens.mjs";

const NAME = "W".repeat(32); // the widest name
let page;
const requests = [];
const requested = (part) => requests.filter((url) => url.includes(part)).length;
const counts = async () => (await page.locator("#mine dd").allInnerTexts()).map(Number);
const at = (x, y) => waitText(page, "#spoken", `x ${x}, y ${y}`);

/** Places the player's tiles, and waits until her history lists them. */
async function paint(tiles) {
  let last;
  for (last of tiles) await placeAs(NAME, ...last);
  const newest = async () => (await api(`/api/v1/users/${NAME}/history?limit=1`)).items[0];
  await until(async () => [await newest()].some((p) => p?.x === last[0] && p.y === last[1]));
  return newest();
}

check("a newcomer does not load the feature until asked, and has an empty list", async () => {
  await settings({ cooldown_ms: 0 });
  page = suite.pages.back = await open({ ...MOUSE, hasTouch: true }, NAME, (p) => p.on("request", (r) => requests.push(r.url())), "#200,200,24");
  await page.route("**/history?*", (route) => route.continue()); // turns the browser's cache off
  assert.equal(requested("my-tiles") + requested("/history"), 0);
  await fromMenu(page, "#mine-open");
  await waitText(page, "#mine", "You have not placed a tile yet.");
  await page.keyboard.press("Escape");
  assert.ok(await page.isHidden("#mine"));
});

check("after an hour away, one request tells what was painted over", async () => {
  await page.click('label[title="green"]');
  await page.mouse.click(640, 320); // she repaints this tile herself, which is no loss
  await waitText(page, "#spoken", "Placed green");
  const tiles = Array.from({ length: 60 }, (_, i) => [200 + (i % 10), 200 + Math.floor(i / 10), i < 20 ? 8 : 5]);
  const { at_ms } = await paint(tiles);
  await until(() => Date.now() > at_ms + 1000); // the past has a board for each second
  await Promise.all(tiles.slice(-14).map(([x, y], i) => placeAs(`rival${i}`, x, y, 13)));
  const template = encodeURIComponent(await pixelArt(page, "r".repeat(10), "r".repeat(10)));
  await page.addInitScript(() => (Date.now = ((now) => () => now() + 3_600_000)(Date.now)));
  requests.length = 0;
  await page.goto(`${process.env.PLACED_URL}/?later#205,204,24&template=${template}&tx=200&ty=203`, WAIT);
  await waitText(page, "#mine-news", "14 of your 60 tiles were painted over");
  await waitText(page, "#mine-template", /Your template is at 80\s%/);
  assert.deepEqual(["/history", "/tiles/", "/chunks/", "/past/"].map(requested), [1, 0, 0, 0]);
  await onEveryScreen(page, "welcome");
});

check("each line flies to its spot, and the history shows the loss", async () => {
  await page.tap("#mine-template");
  await at(205, 204);
  await page.click("#mine-news");
  await at(209, 205);
  await page.keyboard.press("Enter");
  await at(208, 205);
  await page.click("#mine-replay");
  await page.click("#history-spot");
  await page.waitForFunction(() => {
    const [slider, bar] = [document.getElementById("history-at"), document.getElementById("history")];
    return bar.dataset.shown && slider.value === slider.max;
  }, null, WAIT);
  await waitPixel(page, 640, 320, BLUE);
  await page.keyboard.press("Home");
  await waitPixel(page, 640, 320, RED);
  await page.keyboard.press("Escape");
});

check("My tiles counts, lists and maps the tiles", async () => {
  await page.click("#mine-list");
  assert.deepEqual(await counts(), [60, 46, 14]);
  await page.locator("#mine li button", { hasText: "Standing" }).first().click();
  await at(205, 204);
  await page.click("#mine-map");
  await onEveryScreen(page, "mine");
});

check("a failed request can be retried, and a huge board costs at most 16 chunks for each page", async () => {
  await settings({ width: 2100, height: 2100 });
  await paint(Array.from({ length: 45 }, (_, i) => [1000 + 50 * (i % 20), 2000 + i, 3]));
  await page.reload(WAIT);
  await waitLive(page);
  requests.length = 0;
  await page.route("**/history?*", (route) => route.abort(), { times: 1 });
  await fromMenu(page, "#mine-open");
  await waitText(page, "#mine", "The server cannot be reached.");
  await page.click("#mine-more");
  await waitText(page, "#mine dl", "Not checked");
  assert.equal(requested("/chunks/"), 16);
  await page.click("#mine-more");
  await waitText(page, "#mine dl", "Different spots");
  assert.deepEqual(await counts(), [105, 91, 14]);
  assert.match(faults.splice(0).join(), /^[^,]*ERR_FAILED$/);
});

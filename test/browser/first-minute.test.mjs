// A newcomer's way to the first tile. Run by player_test.go.

import assert from "node:assert/strict";
import {
  api, check, COOLDOWN_MS, goTo, open, placeAs, RED, settings, shot, suite, until, WAIT, waitIdle, waitLive, waitPixel,
  waitReady, WHITE,
} from "./harness.mjs";
import { assertOneLine, MOUSE, onEveryScreen, quickTap, resize, tapAndWait, TOUCH, waitText } from "./screens.mjs";

const MAIN = "#step:visible, #place:visible";
let phone;

/** The IDs of the messages that a page shows. */
const prompts = (page) => page.locator(":is(.banner, .callout > *, #hints):visible")
  .evaluateAll((all) => all.map((e) => e.id || e.parentElement.id));

/** Opens the board again, and waits until the page has chosen its first view. */
async function revisit(hash = "") {
  await phone.goto("about:blank", WAIT); // or a new fragment would not load the page
  await phone.goto(process.env.PLACED_URL + hash, WAIT);
  await waitLive(phone); // the timer is ready before the board has loaded
  await waitReady(phone);
  await waitIdle(phone);
}

check("a newcomer sees the whole empty board, and one message at a time", async () => {
  phone = suite.pages.phone = await open(TOUCH, "");
  await phone.waitForSelector("#loading", { state: "detached", ...WAIT });
  await waitText(phone, "#begin", "start here");
  await waitText(phone, "#coords", /^Zoom 0.37×/);
  assert.deepEqual(await prompts(phone), ["begin"]);
  await onEveryScreen(phone, "first");
  await assertOneLine(phone, "ready", "#step");
  await settings({ announcement: "Pizza is here" });
  await phone.waitForSelector("#announcement", WAIT);
  assert.deepEqual(await prompts(phone), ["announcement"]);
  await goTo(phone, 100, 100, 12);
  assert.deepEqual(await prompts(phone), ["announcement"]);
  await phone.tap("#announcement-close");
  await waitText(phone, "#hints", "Everybody paints on this board. Place one tile every 5 min.");
  assert.deepEqual(await prompts(phone), ["hints"]);
  await settings({ announcement: "" });
});

check("on the smallest phone, a newcomer who taps a painted tile gets its card, and still sees the next step", async () => {
  await placeAs("earlier", 500, 490, 3);
  await revisit(); // the page's copy of the board would lag
  await resize(phone, 320, 568);
  await goTo(phone, 500, 490, 12);
  await tapAndWait(phone, 160, 284, () => !document.getElementById("tile").hidden);
  await waitText(phone, "#step", "Pick a colour");
  await shot(phone, "first-card-320x568");
  await phone.click("#tile-close");
  await resize(phone, 390, 844);
  await goTo(phone, 500, 500, 12);
});

check("three taps on the one main button place a tile, and the hint goes away for good", async () => {
  for (const step of ["Pick a colour", "Tap the board", "Place red"]) {
    await waitText(phone, MAIN, step);
    // The hint gives way to the palette, and then to the chosen tile.
    await phone.waitForSelector("#hints", { state: step === "Pick a colour" ? "visible" : "hidden" });
    await phone.locator(MAIN).tap(); // fails if there are two
  }
  await waitText(phone, "#spoken", "Placed red at 500, 500");
  await settings({ cooldown_ms: 0 });
  await waitReady(phone);
  assert.deepEqual(await prompts(phone), []);
});

check("a returning player sees their last tile, unless a link leads elsewhere", async () => {
  await revisit();
  await waitText(phone, "#coords", "(500, 500) 12×");
  assert.equal(await phone.locator("#hints:visible, #begin:visible").count(), 0);
  await revisit("#100,200,4");
  assert.equal(await phone.textContent("#coords"), "Zoom 4×");
});

check("a player of an earlier board is a newcomer, and sees all of a huge board in the overview", async () => {
  await settings({ width: 2100, height: 2100 });
  await phone.evaluate(() => (localStorage["placed.lastTile"] = JSON.stringify({ epoch: "1", x: 5, y: 5 })));
  await revisit();
  assert.equal(await phone.textContent("#coords"), "Zoom 0.18×");
  for (const x of [15, 375]) await waitPixel(phone, x, 340, WHITE);
  await phone.context().close();
  delete suite.pages.phone;
});

check("the step button works by mouse and keyboard, and avoids protected tiles", async () => {
  await settings({ width: 1000, height: 1000, protected: [{ x: 400, y: 400, width: 110, height: 200 }] });
  const page = await open(MOUSE, "", undefined, "#500,500,4"); // from afar, a bubble would replace the hint
  await waitText(page, "#hints", "Everybody paints");
  await page.click("#hints-close");
  assert.ok(await page.isHidden("#hints"));
  await page.click("#step");
  for (const step of ["Click the board", "Place red"]) {
    await waitText(page, ":is(#step, #place):focus", step);
    await page.keyboard.press("Enter");
  }
  await waitText(page, "#spoken", "Placed red at 510, 500");
  assert.equal((await api("/api/v1/tiles/510/500")).colour, 5);
});

check("in a low window, nothing covers the chosen tile", async () => {
  const page = await open({ ...MOUSE, viewport: { width: 1280, height: 600 } }, "", undefined, "#500,500,4");
  await waitReady(page);
  await waitText(page, "#hints", "Everybody paints");
  await page.click("#step");
  await page.click("#step");
  await waitText(page, "#place", "Place");
  await waitIdle(page);
  const hints = await page.locator("#hints").boundingBox();
  assert.ok(hints.y > 300 + 12, "the hints are below the tile");
  await page.context().close();
});

/** Opens the board as a newcomer, who taps a spot, does `between`, and presses Place. Returns taps and colour. */
async function placeFirstTile(between) {
  const page = suite.pages.newcomer = await open({ ...TOUCH, viewport: { width: 390, height: 664 } }, "");
  await waitReady(page);
  await waitIdle(page);
  await page.evaluate(() => addEventListener("pointerup", () => (window.taps_ = (window.taps_ ?? 0) + 1), true));
  await tapAndWait(page, 120, 300, () => !document.getElementById("place").hidden);
  await waitIdle(page);
  await shot(page, "first-tap");
  await between(page);
  const at = await page.getAttribute("#place", "data-at");
  await page.tap("#place");
  await waitText(page, "#spoken", "Placed");
  const taps = await page.evaluate(() => window.taps_);
  await page.context().close();
  delete suite.pages.newcomer;
  return { taps, colour: (await api(`/api/v1/tiles/${at.replace(",", "/")}`)).colour };
}

for (const [side, saved_turns] of [[2100, 1], [100, 6], [30, 1]]) {
  check(`on a board of ${side}x${side}, a newcomer's own tile takes three taps`, async () => {
    await settings({ width: side, height: side, protected: [], cooldown_ms: COOLDOWN_MS, saved_turns });
    assert.deepEqual(await placeFirstTile((page) => page.tap('label[title="blue"]')), { taps: 3, colour: 13 });
  });
}

check("a newcomer who has missed the tile corrects it with the second of three taps", async () => {
  await settings({ width: 200, height: 200 });
  const correct = async (page) => {
    const [x, y] = (await page.getAttribute("#place", "data-at")).split(",").map(Number);
    await quickTap(page, 120 + 48, 300);
    await page.waitForSelector(`#place[data-at="${x + 2},${y}"]`, WAIT);
  };
  assert.deepEqual(await placeFirstTile(correct), { taps: 3, colour: 5 });
});

check("a visitor who has closed the hint only zooms with a tap", async () => {
  const page = suite.pages.visitor = await open(TOUCH, "", undefined, "#100,100,4");
  await page.tap("#hints-close");
  await quickTap(page, 120, 300);
  await waitText(page, "#coords", "24×");
  assert.ok(await page.isHidden("#place"));
});

check("a button leads to the action, but only from afar, and while somebody paints", async () => {
  await settings({ width: 1000, height: 1000, cooldown_ms: 0 });
  const page = suite.pages.seeker = await open(TOUCH, "");
  const waitHidden = () => page.waitForSelector("#action[hidden]", { state: "attached" });
  await waitHidden(); // the board has only old tiles
  await placeAs("busy", 805, 205, 5);
  await waitText(page, "#action", "Go to the action");
  await onEveryScreen(page, "action");
  await placeAs("busy", 805, 206, 5); // on a slow machine, the first tile is old by now
  for (const [useless, useful] of [
    [{ frozen: true, paused: true }, { frozen: false }],
    [{ width: 100, height: 100 }, { width: 1000, height: 1000 }],
  ]) {
    await settings(useless);
    await waitHidden();
    await settings(useful);
    await page.waitForSelector("#action");
  }
  await page.press("#action", "Enter");
  await waitHidden();
  await waitPixel(page, 198, 425, RED);
  assert.equal(await page.evaluate(() => document.activeElement.id), "board");
  await page.context().close();
});

check("a first tap near a drawing chooses the tile under the finger", async () => {
  const page = suite.pages.seeker = await open(TOUCH, "");
  await page.waitForSelector("#action", { state: "attached" });
  await waitReady(page);
  await page.waitForSelector("#new-tile"); // the page has all tiles
  await page.tap("#zoom-fit");
  await waitIdle(page);
  await tapAndWait(page, 260, 310, () => document.getElementById("coords").textContent.endsWith("24×"));
  const column = Number((await page.getAttribute("#place", "data-at")).split(",")[0]);
  assert.ok(column > 650 && column < 700, `the tap has chosen column ${column}, and the drawing begins at 805`);
  await page.context().close();
  delete suite.pages.seeker;
});

check("on a huge board, the button finds the action in the overview", async () => {
  await settings({ width: 3000, height: 2000 });
  const page = suite.pages.seeker = await open(TOUCH, "", (p) => p.clock.install());
  let colour = 0;
  await until(async () => {
    colour = 1 + (colour % 15); // each overview differs from the last
    for (let i = 0; i < 4; i++) await placeAs("busy", 2500 + (i & 1), 1500 + (i >> 1), colour);
    await page.clock.fastForward(10_000);
    await waitIdle(page);
    return page.isVisible("#action");
  });
  await page.tap("#action");
  await waitText(page, "#spoken", "x 2500, y 1500");
});

// Tiles that wait before they are sent: the time to undo, and the queue for the cooldown. Run by player_test.go.

import assert from "node:assert/strict";
import {
  api, check, control, COOLDOWN_MS, goTo, open, placeAs, RED, settings, suite, WAIT, waitAddress, waitLive, waitPixel,
  waitReady,
} from "./harness.mjs";
import { chooseSetting, fromMenu } from "./panels.mjs";
import { stopClock, workerOf } from "./picture.mjs";
import { assertOneLine, MOUSE, onEveryScreen, waitText } from "./screens.mjs";

let page;
const placed = async () => (await page.evaluate(async () => (await fetch("api/v1/me")).json())).turn - firstTurn;
let firstTurn = 0;
const nothingWaits = () => page.waitForSelector("#disarm", { state: "hidden", ...WAIT });

/** Clicks a tile of row 100, and waits until it can be cancelled. */
async function choose(x) {
  await goTo(page, x, 100);
  await page.mouse.click(640, 320);
  await waitText(page, "#disarm", "Cancel");
}

const setHold = (seconds) => chooseSetting(page, "#hold", String(seconds));
/** Until the page loads again, the time to undo does not run out. */
const holdForever = () => stopClock(workerOf(page));

check("mouse, finger and keyboard cancel a held tile, which costs no turn", async () => {
  page = suite.pages.held = await open({ ...MOUSE, hasTouch: true }, "");
  await waitReady(page);
  firstTurn = await placed();
  await setHold(10);
  await holdForever();
  await page.click('label[title="red"]');
  for (const [i, cancel] of [() => page.click("#disarm"), () => page.tap("#disarm"), () => page.keyboard.press("Escape")].entries()) {
    await choose(100 + i);
    await Promise.all([waitText(page, "#toasts", "Not placed."), cancel()]);
    await nothingWaits();
    assert.doesNotMatch(await page.textContent("#spoken"), /will be placed/);
    await waitReady(page);
  }
  assert.equal(await placed(), 0);
});

check("the second tap of a double tap on Place does not press Cancel", async () => {
  await goTo(page, 103, 100);
  await page.mouse.click(640, 320, { button: "right" });
  // Both taps are made at once, so that their timestamps are close on a busy machine too.
  const taps = await page.evaluateHandle(() => [1, 2].map(() => new MouseEvent("click", { bubbles: true, detail: 1, clientX: 640, clientY: 700 })));
  await taps.evaluate(([first]) => document.getElementById("place").dispatchEvent(first));
  await page.waitForSelector("#disarm", WAIT);
  await page.evaluate(() => document.getElementById("toasts").replaceChildren());
  await taps.evaluate(([, second]) => document.getElementById("disarm").dispatchEvent(second));
  assert.doesNotMatch(await page.textContent("#toasts"), /Not placed/);
  await page.keyboard.press("Escape");
  await waitReady(page);
});

check("red on red is refused, and the step button offers another tile", async () => {
  await placeAs("earlier", 110, 100, 5);
  await goTo(page, 110, 100);
  await waitPixel(page, 640, 320, RED);
  await page.mouse.click(640, 320);
  await waitText(page, "#toasts", "That tile already has this colour.");
  await page.mouse.click(640, 320, { button: "right" });
  await waitText(page, "#place:disabled", "Already red");
  await page.waitForSelector("#tile-report", WAIT);
  await waitText(page, "#step", "the board");
  await page.click("#step");
  await waitText(page, "#place:enabled", "Place red");
  await page.keyboard.press("Escape");
  assert.equal(await placed(), 0);
});

check("a freeze cancels the held tile and says so", async () => {
  await choose(104);
  await settings({ frozen: true });
  await waitText(page, "#toasts", "not open");
  await nothingWaits();
  assert.doesNotMatch(await page.textContent("#spoken"), /will be placed/);
  await settings({ frozen: false });
  await waitReady(page);
  assert.equal(await placed(), 0);
});

check("closing the page sends nothing, and the next visit offers the tile again", async () => {
  await Promise.all([waitText(page, "#toasts", "Keep this page open"), choose(105)]);
  await page.reload(WAIT);
  await waitText(page, "#toasts", "The page closed before your tile at (105, 100) was placed.");
  await waitText(page, '#place[data-at="105,100"]', "Place red");
  await fromMenu(page, "#settings-open");
  assert.equal(await page.inputValue("#hold"), "10");
  await page.click("#settings-close");
  assert.equal(await placed(), 0);
  await page.keyboard.press("Escape");
});

check("a link to a spot wins over the tile that was not sent", async () => {
  await holdForever();
  await choose(105);
  await page.goto(new URL("?at=20,30,24", page.url()).href, WAIT);
  await waitText(page, "#toasts", "The page closed before your tile at (105, 100) was placed.");
  await waitAddress(page, /#/);
  assert.match(page.url(), /#20,30,24$/);
  await page.click('label[title="red"]');
});

check("a double click from afar only zooms in", async () => {
  await goTo(page, 106, 100, 4);
  await page.mouse.click(640, 320);
  await page.waitForFunction(() => /24×/.test(document.getElementById("coords").textContent), null, WAIT);
  await page.mouse.down({ clickCount: 2 });
  await page.mouse.up({ clickCount: 2 });
  await goTo(page, 107, 100);
  assert.ok(await page.isHidden("#disarm"));
  assert.equal(await placed(), 0);
});

check("a double click places one tile and queues none", async () => {
  await setHold(0);
  await goTo(page, 106, 100);
  await page.mouse.click(640, 320);
  await waitText(page, "#timer", "Next tile in");
  await page.mouse.down({ clickCount: 2 });
  await page.mouse.up({ clickCount: 2 });
  await goTo(page, 107, 100);
  assert.ok(await page.isHidden("#disarm"));
});

check("a tile can be queued minutes ahead, cancelled and replaced", async () => {
  await choose(108);
  await page.click("#disarm");
  await nothingWaits();
  assert.doesNotMatch(await page.textContent("#toasts"), /as soon as/);
  await choose(109);
  await goTo(page, 107, 100);
  await page.mouse.click(640, 320, { button: "right" });
  await waitText(page, '#place[data-at="107,100"]', "Replace queued tile");
  await Promise.all([waitText(page, "#toasts", "replaces your tile at (109, 100)"), page.click("#place")]);
  await waitText(page, "#timer", /Places in [45]:/);
  await goTo(page, 107, 101);
  await onEveryScreen(page, "queued");
  await assertOneLine(page, "queued", "#timer-text");
});

check("the queued tile outlasts a crash of the node and is placed once", async () => {
  suite.serverDown = true;
  await control("kill");
  await page.waitForSelector('#status[data-state="waiting"]', WAIT);
  await page.focus("#board");
  await page.keyboard.press("i");
  await waitText(page, "#place:disabled", "Not connected");
  await control("start");
  await page.evaluate(() => document.getElementById("retry").click());
  await waitLive(page);
  await settings({ cooldown_ms: 0 });
  await nothingWaits();
  await waitText(page, "#spoken", "Placed red at 107, 100");
  assert.equal((await api("/api/v1/tiles/107/100")).colour, 5);
  assert.equal(await placed(), 2);
});

check("with saved turns, the timer counts them, and as many tiles can wait", async () => {
  await settings({ saved_turns: 2 });
  await settings({ cooldown_ms: COOLDOWN_MS });
  await waitText(page, '#turns[title$="2 of 2"]', "2 tiles ready");
  await page.setViewportSize(MOUSE.viewport);
  await setHold(0);
  const click = async (x) => {
    await goTo(page, x, 120);
    await page.mouse.click(640, 320);
  };
  await click(100);
  await waitText(page, '#turns[title$="1 of 2"]', "1 tile ready");
  await onEveryScreen(page, "saved-turns");
  await assertOneLine(page, "saved-turns", "#timer-text");
  await page.setViewportSize(MOUSE.viewport);
  await click(101);
  await waitText(page, "#timer", "Next tile in");
  await assertOneLine(page, "cooldown", "#timer-text");
  await click(102);
  await waitText(page, "#timer", "Places in");
  await click(103);
  await waitText(page, "#timer", "2 queued");
  await settings({ cooldown_ms: 0 });
  await waitText(page, "#spoken", "Placed red at 103, 120");
  assert.equal(await placed(), 6);
});

check("the player's own tile offers no report", async () => {
  await page.mouse.click(640, 320, { button: "right" });
  await waitText(page, "#tile-who", "placed by anon");
  assert.ok(await page.isHidden("#tile-report"));
});

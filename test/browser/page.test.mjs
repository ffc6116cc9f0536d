// Viewing and placing, on a desktop and on a phone. Run by page_test.go.

import assert from "node:assert/strict";
import {
  adminApi, ANIMATED, api, assertNoOverlap, BLUE, check, control, COOLDOWN_MS, coords, DESKTOP, dismissEnding, goTo, open, PHONE, pickColour, pixel, placeAs, RED, settings, shot,
  suite, text, WAIT, waitCanvasSize, waitIdle, waitLive, waitPixel, waitReady, WHITE, zoomInAt, zoomOf,
} from "./harness.mjs";
import { injectScript, workerOf } from "./picture.mjs";
import { tapAndWait } from "./screens.mjs";

let desktop;
let phone;
const MIDDLE = { x: 640, y: 360 };

check("the page shows the whole board, the palette and a live connection", async () => {
  const picture = ["..rr.rr..", ".rrrrrrr.", ".rrrrrrr.", "..rrrrr..", "...rrr...", "....r...."];
  let n = 0;
  for (const [dy, row] of picture.entries()) {
    for (const [dx, c] of [...row].entries()) if (c === "r") await placeAs(`painter${n++}`, 496 + dx, 480 + dy, 5);
  }
  desktop = await open({ ...DESKTOP, ...ANIMATED }, "");
  suite.pages.desktop = desktop;
  assert.equal(await text(desktop, "#status-text"), "Live");
  assert.match(await text(desktop, "#account"), /^anon /);
  assert.equal(await desktop.locator("#palette input").count(), 17);
  await waitPixel(desktop, MIDDLE.x, 300, WHITE); // the page is live before the board is drawn
  assert.equal(await pixel(desktop, MIDDLE.x + 7, 307), WHITE);
  assert.notEqual(await pixel(desktop, 100, 300), WHITE);
  await waitIdle(desktop);
  await shot(desktop, "desktop-board");
});

check("a click places a tile: a pending mark, then the tile, and the cooldown counts down", async () => {
  const page = await open(DESKTOP, "ann", (p) =>
    // Let the test delay the node's messages, to inspect the page while a placement is pending.
    injectScript(p, () => {
      self.held_ = null;
      self.WebSocket = class extends WebSocket {
        set onmessage(fn) {
          super.onmessage = (e) => (self.held_ === null ? fn(e) : self.held_.push(() => fn(e)));
        }
      };
    }),
  );
  await page.click('label[title="red"]');
  await zoomInAt(page, 700, 300);
  await page.mouse.move(600, 330);
  const tile = await coords(page);
  await workerOf(page).evaluate(() => (self.held_ = []));
  await page.mouse.click(600, 330);
  await page.waitForFunction(() => document.getElementById("board").dataset.pending === "1", null, WAIT);
  assert.equal(await text(page, "#timer-text"), "Placing…");
  await page.mouse.move(900, 500);
  await waitPixel(page, 600, 330, RED);
  await shot(page, "desktop-pending");
  await workerOf(page).evaluate(() => {
    const held = self.held_;
    self.held_ = null;
    for (const deliver of held) deliver();
  });
  await page.waitForFunction(() => document.getElementById("board").dataset.pending === "0", null, WAIT);
  await waitPixel(page, 600, 330, RED);
  const before = await text(page, "#timer-text");
  assert.match(before, /^Next tile in \d:[0-5]\d$/);
  await page.waitForFunction((t) => document.getElementById("timer-text").textContent < t, before, WAIT);
  assert.match(await page.title(), /^\d:[0-5]\d · placed$/);
  // A click during the cooldown queues the next tile.
  await page.mouse.click(600, 360);
  await page.waitForFunction(() => /as soon as/.test(document.getElementById("toasts").textContent), null, WAIT);
  assert.match(await text(page, "#timer-text"), /^Places in \d:[0-5]\d$/);
  await page.mouse.move(900, 500);
  await settings({ cooldown_ms: 1000 }); // the queued tile is placed, and its cooldown runs out
  await waitPixel(page, 600, 360, RED);
  await page.waitForFunction(() => window.pending_.join().endsWith("1,0") && window.pending_.filter((n) => n === "0").length >= 2, null, WAIT);
  const details = await api(`/api/v1/tiles/${tile.x}/${tile.y}`);
  assert.equal(details.user, "ann");
  await waitReady(page);
  assert.match(await page.title(), /^Ready/);
  await settings({ cooldown_ms: COOLDOWN_MS });
  await page.context().close();
});

check("the address keeps a link that the page has not followed yet", async () => {
  const page = await open(DESKTOP, "", (p) => p.addInitScript(() => {
    // The test runs the timer that writes the address. 250 is SAVE_PAUSE_MS of view-address.ts.
    document.hasFocus = () => false; // otherwise the address stays as it is
    const { setInterval } = window;
    window.setInterval = (fn, ms) => (ms === 250 ? ((window.tick_ = fn), setInterval(fn, 1e9)) : setInterval(fn, ms));
  }));
  await goTo(page, 100, 100);
  const hash = await page.evaluate(() => {
    window.tick_(); // the view has stopped, so the next tick would write it
    location.hash = "#200,200,24";
    window.tick_();
    return location.hash;
  });
  assert.equal(hash, "#200,200,24");
  await page.context().close();
});

check("another page sees the tile, and who placed it", async () => {
  await desktop.bringToFront();
  await zoomInAt(desktop, MIDDLE.x, MIDDLE.y);
  await desktop.mouse.move(500, 300);
  const tile = await coords(desktop);
  assert.notEqual(await pixel(desktop, 500, 300), BLUE);
  await desktop.mouse.move(900, 500);
  await placeAs("zoe", tile.x, tile.y, 13);
  await waitPixel(desktop, 500, 300, BLUE);
  await desktop.mouse.click(500, 300);
  await desktop.waitForFunction(() => /placed by zoe, just now/.test(document.getElementById("tile").textContent), null, WAIT);
  await desktop.waitForFunction((t) => document.getElementById("tile-title").textContent === t, `(${tile.x}, ${tile.y}) blue`, WAIT);
  await shot(desktop, "desktop-details");
  await desktop.keyboard.press("Escape");
  assert.ok(await desktop.locator("#tile").isHidden());
});

check("a refusal takes the pending mark away and says why", async () => {
  const { user } = await desktop.evaluate(async () => (await fetch("api/v1/me")).json());
  await adminApi("bans", "POST", { user, until_ms: Date.now() + 3_600_000, by: "e2e", why: "test" });
  const before = await pixel(desktop, 700, 300);
  await desktop.evaluate(() => (window.pending_.length = 0));
  await desktop.click('label[title="green"]');
  await desktop.mouse.click(700, 300);
  await desktop.waitForFunction(() => window.pending_.join() === "1,0", null, WAIT);
  assert.match(await text(desktop, "#toasts"), /You may not place tiles/);
  await desktop.mouse.move(900, 500);
  await waitPixel(desktop, 700, 300, before);
  await adminApi(`bans/${user}`, "DELETE");
  await waitReady(desktop);
});

check("the phone: pinch, pan, choose a spot, confirm", async () => {
  phone = await open({ ...PHONE, ...ANIMATED, deviceScaleFactor: 2.625, colorScheme: "dark" }, "bob");
  suite.pages.phone = phone;
  await waitIdle(phone);
  await shot(phone, "phone-board");
  assert.deepEqual(await phone.evaluate(() => [document.documentElement.scrollWidth, document.documentElement.scrollHeight]), [412, 915]);
  await waitCanvasSize(phone);

  const touch = await phone.context().newCDPSession(phone);
  const fingers = (type, ...points) => touch.send("Input.dispatchTouchEvent", { type, touchPoints: points.map(([x, y], id) => ({ x, y, id })) });
  const far = await zoomOf(phone);
  await fingers("touchStart", [180, 400], [230, 400]);
  for (let i = 1; i <= 10; i++) await fingers("touchMove", [180 - 15 * i, 400], [230 + 15 * i, 400]);
  await fingers("touchEnd");
  await waitIdle(phone); // the text with the zoom follows the picture
  const near = await zoomOf(phone);
  assert.ok(near > far * 4, `pinch went from ${far} to ${near}`);

  await pickColour(phone, "blue");
  await zoomInAt(phone, 200, 400, true);
  await phone.keyboard.press("Escape"); // that tap has also chosen a tile
  const before = await coords(phone);
  // Send the first moves with the touch. A stall before them would make a long press.
  await Promise.all([fingers("touchStart", [200, 400]), fingers("touchMove", [188, 400]), fingers("touchMove", [176, 400])]);
  for (let i = 3; i <= 8; i++) await fingers("touchMove", [200 - 12 * i, 400]);
  await waitIdle(phone); // a finger that rests before it is lifted flings nothing
  await fingers("touchEnd");
  assert.equal((await coords(phone)).x - before.x, 4, "one finger pans: 96 px of 24 px tiles");
  assert.ok(await phone.locator("#place").isHidden(), "panning does not select a tile");

  await tapAndWait(phone, 210, 420, () => !document.getElementById("place").hidden);
  assert.deepEqual(await phone.evaluate(() => window.pending_), [], "a tap alone places nothing");
  await shot(phone, "phone-chosen");
  assert.equal(await text(phone, "#place"), "Place blue");
  for (const target of ["#place", "#zoom-fit", "#palette-fold"]) {
    const box = await phone.locator(target).first().boundingBox();
    assert.ok(box.height >= 44 && box.width >= 40, `${target} is ${box.width}x${box.height}: too small for a thumb`);
  }
  await phone.locator("#place").tap();
  await phone.waitForFunction(() => document.getElementById("timer").dataset.state === "waiting", null, WAIT);
  await phone.waitForFunction(() => /^(1,)+0$/.test(window.pending_.join()), null, WAIT);
  assert.equal(await pixel(phone, 210, 420), BLUE);
  await shot(phone, "phone-placed");
});

check("tiles are crisp at a fractional pixel ratio: only palette and grid colours appear", async () => {
  await pickColour(phone, "Look at tiles");
  await waitIdle(phone);
  const seen = await phone.evaluate(async () => {
    const { data } = await window.boardImage_();
    const colours = new Set();
    for (let i = 0; i < data.length; i += 4) colours.add(data.slice(i, i + 3).join());
    return [...colours];
  });
  const tiles = (await api("/api/v1/config")).settings.palette.map(({ rgb }) => [rgb >> 16, (rgb >> 8) & 255, rgb & 255]);
  const lined = (list) => list.map((t) => t.map((v, i) => v + ([110, 120, 135][i] - v) * 0.22));
  const known = [...tiles, ...lined(tiles), ...lined(lined(tiles))]; // where lines cross, too
  const unexpected = seen.filter((c) => !known.some((k) => c.split(",").every((v, i) => Math.abs(Number(v) - k[i]) <= 2)));
  assert.ok(seen.length >= 4, "too few colours on screen");
  assert.deepEqual(unexpected, []);
});

check("keys pan and zoom; nothing runs when nothing moves", async () => {
  await desktop.bringToFront();
  await desktop.keyboard.press("Escape");
  await desktop.mouse.move(900, 500);
  await desktop.evaluate(() => document.activeElement.blur());
  const before = await coords(desktop);
  await desktop.keyboard.down("ArrowRight");
  await desktop.waitForFunction((x) => Number(/\((\d+),/.exec(document.getElementById("coords").textContent)[1]) > x + 3, before.x, WAIT);
  await desktop.keyboard.up("ArrowRight");
  await desktop.keyboard.down("KeyW");
  await desktop.waitForFunction((y) => Number(/, (\d+)\)/.exec(document.getElementById("coords").textContent)[1]) < y - 3, before.y, WAIT);
  await desktop.keyboard.up("KeyW");
  const zoom = await zoomOf(desktop);
  await desktop.keyboard.press("-");
  await waitIdle(desktop);
  assert.ok((await zoomOf(desktop)) < zoom);
  await desktop.keyboard.press("+");
  await waitIdle(desktop);
  await desktop.mouse.wheel(0, -600);
  await desktop.waitForFunction((z) => parseFloat(/([\d.]+)×/.exec(document.getElementById("coords").textContent)[1]) > z, zoom, WAIT);
  for (let i = 0; i < 3; i++) await waitIdle(desktop).then(() => desktop.mouse.wheel(0, -600));
  await desktop.waitForFunction(() => document.getElementById("coords").textContent.endsWith(" 64×"), null, WAIT);
  await waitIdle(desktop);
  const requested = await desktop.evaluate(async () => {
    const before = window.frames_;
    for (let i = 0; i < 40; i++) await window.frame_();
    return window.frames_ - before;
  });
  assert.ok(requested <= 1, `the idle page asked for ${requested} of 40 animation frames`);
});

check("settings arrive without a reload: announcement, frozen, palette, size", async () => {
  await desktop.evaluate(() => (window.mark_ = "the same page"));
  await settings({ announcement: "Tonight <b>we</b> paint stars", frozen: true });
  await desktop.waitForSelector("#announcement:not([hidden])", WAIT);
  assert.equal(await text(desktop, "#announcement-text"), "Tonight <b>we</b> paint stars");
  assert.match(await text(desktop, "#frozen"), /closed/);
  await shot(phone, "phone-frozen");
  await dismissEnding(desktop);
  await desktop.waitForSelector("#ending", { state: "detached", ...WAIT });
  await desktop.press("#board", "6"); // red; the final picture has no palette
  await desktop.mouse.click(500, 300);
  await desktop.waitForFunction(() => /not open/.test(document.getElementById("toasts").textContent), null, WAIT);
  const palette = (await api("/api/v1/config")).settings.palette;
  palette[0].rgb = 0xfff4d6;
  palette.push({ name: "navy", rgb: 0x001f54 });
  await settings({ announcement: "", frozen: false, palette, width: 1200 });
  await desktop.waitForSelector('label[title="navy"]', WAIT);
  assert.equal(await desktop.locator('label[title="red"] input').isChecked(), true, "the selected colour stays");
  await desktop.click("#zoom-fit");
  await waitIdle(desktop);
  await waitPixel(desktop, MIDDLE.x, 250, "255,244,214");
  await placeAs("far", 1199, 500, 16);
  await settings({ width: 1000 });
  await placeAs("near", 0, 0, 16);
  assert.equal(await desktop.evaluate(() => window.mark_), "the same page");
  assert.equal(await text(desktop, "#status-text"), "Live");
});

/** Waits for a pause between attempts to connect. It reads the status and Retry's box in the same step, because the next attempt changes both. */
async function waitReconnecting(page) {
  const seen = await page.waitForFunction(() => {
    const [status, words, retry] = ["status", "status-text", "retry"].map((id) => document.getElementById(id));
    if (status.dataset.state !== "waiting" || !retry.checkVisibility()) return false;
    return { status: words.innerText, retryBox: retry.getBoundingClientRect().toJSON() };
  }, null, WAIT);
  return seen.jsonValue();
}

check("the page survives a graceful restart and a crash of the server without a reload", async () => {
  await desktop.bringToFront();
  await settings({ announcement: "Tonight at nine we all paint stars in the upper left corner: come and help!" });
  await phone.waitForSelector("#announcement:not([hidden])", WAIT);
  for (const end of ["stop", "kill"]) {
    suite.serverDown = true;
    await control(end);
    assert.match((await waitReconnecting(desktop)).status, /^Reconnecting in \d+ s · board as of /);
    if (end === "stop") {
      await phone.waitForSelector('#status[data-state="waiting"]', WAIT);
      await shot(desktop, "desktop-reconnecting");
      await shot(phone, "phone-reconnecting");
      for (const width of [320, 412]) {
        await phone.setViewportSize({ width, height: PHONE.viewport.height });
        await phone.waitForFunction((w) => innerWidth === w, width, WAIT);
        await assertNoOverlap(phone, `reconnecting, ${width} px wide`);
        const box = (await waitReconnecting(phone)).retryBox;
        assert.ok(box.x >= 0 && box.x + box.width <= width, "retry lies outside a phone's width");
        assert.equal((await phone.locator(".top").boundingBox()).height, 44, "the header has grown");
      }
    }
    await control("start");
    await placeAs(`missed-${end}`, 500, 500, end === "stop" ? 13 : 5);
    if (end === "kill") await desktop.evaluate(() => document.getElementById("retry").click());
    await waitLive(desktop);
    await waitLive(phone);
    suite.serverDown = false;
    await desktop.click("#zoom-fit");
    await waitIdle(desktop);
    await goTo(desktop, 500, 500);
    await waitPixel(desktop, 640, 400, end === "stop" ? BLUE : RED);
  }
  await settings({ announcement: "" });
  assert.equal(await desktop.evaluate(() => window.mark_), "the same page");
});

check("the pages never diverged from the node", async () => {
  await Promise.all([desktop, phone].map((page) => page.waitForFunction(() => document.documentElement.dataset.divergences !== undefined, null, WAIT)));
  for (const page of [desktop, phone]) assert.equal(await page.evaluate(() => document.documentElement.dataset.divergences), "0");
});

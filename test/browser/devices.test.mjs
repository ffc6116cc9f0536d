// Pens, resting hands, a Mac's keys, graphics resets, hidden pixels, and the browser's history. Run by page_test.go.

import assert from "node:assert/strict";
import { buffer } from "node:stream/consumers";
import {
  api, assertAccessible, BLUE, check, coords, followLink, goTo, ignoreFaults, open, placeAs, RED, settings, shot, suite,
  until, WAIT, waitAddress, waitIdle, waitLive, waitPixel, waitReady, WHITE,
} from "./harness.mjs";
import { fromMenu, pixelArt, waitExactText } from "./panels.mjs";
import { injectScript, pixel, workerOf } from "./picture.mjs";
import { quickTap } from "./screens.mjs";
import { bundled } from "./packages.mjs";

const { PNG } = bundled;
const TABLET = { viewport: { width: 700, height: 800 }, hasTouch: true };
/** The middle of the screen. It shows a red tile at (50, 50), which is TILE_PX wide. */
const [X, Y] = [350, 400];
const TILE_PX = 24;
const [RED_INDEX, BLACK_INDEX] = [5, 3];
let page, cdp, firstTurn;

const turn = () => page.evaluate(async () => (await (await fetch("api/v1/me")).json()).turn);
const waitBrush = (name) => page.waitForFunction((n) => document.getElementById("brush").textContent === n, name, WAIT);
const pickBlack = () => page.keyboard.press("4").then(() => waitBrush("black"));

// These events carry their own time in seconds, so that a busy machine cannot turn a tap into a long press.
const pen = (type, x, timestamp) => cdp.send("Input.dispatchMouseEvent", {
  type, x, y: Y, timestamp, button: "left", clickCount: 1, pointerType: "pen",
});
const touch = (type, timestamp, ...touchPoints) =>
  cdp.send("Input.dispatchTouchEvent", { type, timestamp, touchPoints });
const now = () => Date.now() / 1000;

/** For injectScript: wipe_() empties all canvases, and announces that as a browser does after a graphics reset. */
function installWiper() {
  const contexts = new Set();
  const { prototype } = self.HTMLCanvasElement ?? OffscreenCanvas;
  const { getContext } = prototype;
  prototype.getContext = function (...args) {
    const context = getContext.apply(this, args);
    contexts.add(context);
    return context;
  };
  self.wipe_ = () => {
    const wiped = [...contexts];
    for (const context of wiped) context.reset();
    for (const { canvas } of wiped) canvas.dispatchEvent(new Event("contextrestored"));
  };
}

/** Returns the number of a canvas's pixels that are not transparent. */
const paintedPixels = (selector) => page.locator(selector).evaluate(async (canvas) => {
  const picture = await createImageBitmap(canvas);
  const copy = new OffscreenCanvas(picture.width, picture.height).getContext("2d");
  copy.drawImage(picture, 0, 0);
  return new Uint32Array(copy.getImageData(0, 0, picture.width, picture.height).data.buffer).filter(Boolean).length;
});

async function saved(button) {
  const [download] = await Promise.all([page.waitForEvent("download", WAIT), page.click(button)]);
  return buffer(await download.createReadStream());
}

const colourAt = ({ data, width }, x, y) => data.subarray(4 * (y * width + x)).subarray(0, 3).join();

check("Control and a click opens the card, which fills in once the server answers again", async () => {
  await settings({ cooldown_ms: 0 });
  await placeAs("ann", 50, 50, RED_INDEX);
  page = suite.pages.page = await open(TABLET, "", (p) => injectScript(p, installWiper), "#50,50,24");
  cdp = await page.context().newCDPSession(page);
  await waitReady(page);
  firstTurn = await turn();
  await waitPixel(page, X, Y, RED);
  await pickBlack();
  await page.route("**/tile-story/index.js*", (route) => route.abort());
  for (const words of [/cannot be loaded/, /placed by ann/]) {
    await page.click("#board", { position: { x: X, y: Y }, modifiers: ["Control"] });
    await waitExactText(page, "#tile-who", words);
    await page.unroute("**/tile-story/index.js*");
  }
  ignoreFaults(/ERR_FAILED/);
  await shot(page, "pick-up");
  await assertAccessible(page, "the card");
});

check("the card, the mouse and K pick up a colour", async () => {
  const ways = [
    () => page.click("#tile-pick"),
    () => page.mouse.click(X, Y, { button: "middle" }),
    () => page.click("#board", { position: { x: X, y: Y }, modifiers: ["Alt"] }),
    () => page.keyboard.type("kk"), // the second must not drop the colour
  ];
  for (const pickUp of ways) {
    await pickUp();
    await waitBrush("red");
    await pickBlack();
  }
});

check("a held pen and a resting hand spend no turn, but a pen's tap does, even if it slides", async () => {
  await quickTap(page, X, Y);
  await page.waitForSelector('#place[data-at="50,50"]', WAIT);
  await waitIdle(page);
  const box = await page.locator("#place").boundingBox();
  const onPlace = { x: box.x + box.width / 2, y: box.y + box.height / 2 };
  let at = now();
  await Promise.all([touch("touchStart", at, { ...onPlace, radiusX: 80, radiusY: 80 }), touch("touchEnd", at + 0.01)]);

  at = now();
  await pen("mousePressed", X, at);
  await page.waitForSelector('#tile[data-at="50,50"]', WAIT);
  at = now();
  await pen("mouseReleased", X, at);
  await Promise.all([touch("touchStart", at, onPlace), touch("touchEnd", at + 0.01)]); // the hand that holds the pen

  at = now() + 1;
  await touch("touchStart", at, { x: X + 200, y: Y }); // this hand rests before the pen arrives
  const x = X + TILE_PX;
  await Promise.all([pen("mousePressed", x, at), pen("mouseMoved", x + 6, at), pen("mouseReleased", x + 6, at)]);
  await touch("touchEnd", at);
  await until(async () => (await api("/api/v1/tiles/51/50")).colour === BLACK_INDEX, "the pen's tile");
  assert.equal((await api("/api/v1/tiles/50/50")).colour, RED_INDEX);
  assert.equal(await turn(), firstTurn + 1);
});

check("a key whose release gets lost stops moving the view, and an input method's keys do nothing", async () => {
  const fire = (type, init) => page.dispatchEvent("#board", type, init);
  const losses = [["keydown", { key: "Meta", metaKey: true }], ["blur"], ["contextmenu"]];
  for (const loss of losses) {
    await fire("keydown", { key: "d", code: "KeyD" });
    await fire(...loss);
    await waitIdle(page); // a held key requests frames for ever
  }
  await fire("keydown", { key: "6", code: "Digit6", isComposing: true });
  await fire("keydown", { key: "Process", code: "Digit7", keyCode: 229 });
  assert.equal(await page.textContent("#brush"), "black");
});

check("panning leaves the address alone, but a reload and the address bar get the view", async () => {
  await goTo(page, 50, 50);
  await page.mouse.move(X + 5 * TILE_PX, Y);
  await page.mouse.down();
  await page.mouse.move(X, Y);
  await page.mouse.up();
  await page.waitForFunction(() => sessionStorage.getItem("placed.view")?.includes('{"x":55,'), null, WAIT);
  assert.match(page.url(), /#50,50,24$/);
  await page.reload(WAIT);
  await waitLive(page);
  await waitAddress(page, /^#55,50,24$/);

  await page.goto(new URL("?at=50,50,24", page.url()).href, WAIT);
  await waitPixel(page, X, Y, RED);
  assert.deepEqual(await coords(page), { x: 50, y: 50 }, "a link opens at its own spot");
});

check("the board, the minimap and a template come back after a graphics reset", async () => {
  await page.evaluate(() => localStorage.setItem("placed.templates", '{"dots":false,"opacity":100}'));
  await followLink(page, `#50,50,24&template=${encodeURIComponent(await pixelArt(page, "bbb"))}&tx=45&ty=50`);
  await waitPixel(page, X - 4 * TILE_PX, Y, BLUE);
  await until(async () => (await paintedPixels("#minimap-picture")) > 0);
  await waitIdle(page);
  await workerOf(page).evaluate(() => self.wipe_());
  await waitIdle(page);
  await waitPixel(page, X - 4 * TILE_PX, Y, BLUE);
  assert.equal(await pixel(page, X, Y), RED);
  await until(async () => (await paintedPixels("#minimap-picture")) > 0);

  await fromMenu(page, "#template-open");
  await page.waitForSelector(".template-preview canvas", WAIT);
  await page.evaluate(() => self.wipe_());
  assert.equal(await paintedPixels(".template-preview canvas"), 3);
  await page.keyboard.press("Escape");
});

check("pictures are right if the browser hides pixels", async () => {
  await page.evaluate(() => {
    CanvasRenderingContext2D.prototype.getImageData = (_x, _y, width, height) => new ImageData(width, height);
    HTMLCanvasElement.prototype.toBlob = (done) => done(new Blob(["noise"]));
  });
  await fromMenu(page, "#share-open");
  const spot = PNG.sync.read(await saved("#share-save"));
  assert.equal(colourAt(spot, spot.width >> 1, spot.height >> 1), RED);
  assert.equal(colourAt(spot, 0, spot.height - 1), WHITE, "there is no caption");
  await page.check("#share-film");
  const film = await saved("#share-save");
  assert.equal(film.readUInt16LE(6) / film.readUInt16LE(8), spot.width / spot.height, "the film has none either");
  const board = PNG.sync.read(await saved("#save-png"));
  assert.deepEqual([49, 50, 51].map((x) => colourAt(board, x, 50)), [WHITE, RED, "34,34,34"]);
});

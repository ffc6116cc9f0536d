// The atlas of 3000x2000 tiles with 9,999 works. full_size_test.go describes the board.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { check, faults, open, shot, suite, until } from "./harness.mjs";
import { printFigure, SLOW_PHONE, slowDown, timed } from "./slow-phone.mjs";

const { PLACED_URL, PLACED_FOLDER, PLACED_PLAYER_PREFIX, PLACED_LAST_WORK } = process.env;
const GESTURE_STEPS = 40;
const PLAY_TIMEOUT_MS = 120_000; // the steps have over 20 MB
const [GOLD, INK] = [0xffcf33, 0x1b2230]; // of outlines and names
let page, cdp;

async function waitDrawn() {
  await page.waitForFunction(() => document.querySelector('canvas[aria-busy="false"]'));
  for (let i = 0; i < 2; i++) await page.evaluate(() => new Promise(requestAnimationFrame));
}

/** Finds the outline around the canvas's middle. Returns a tile's size in pixels, and the colours of its 30x20 tiles. */
const readWork = () => page.evaluate((gold) => {
  const canvas = document.querySelector("canvas");
  const { width, height } = canvas;
  const pixels = new DataView(canvas.getContext("2d").getImageData(0, 0, width, height).data.buffer);
  const colourAt = (x, y) => pixels.getUint32(4 * (Math.floor(height / 2 + y) * width + Math.floor(width / 2 + x))) >>> 8;
  let edge = 0;
  while (edge < width / 2 && colourAt(edge, 0) !== gold) edge++;
  const tilePx = (edge - devicePixelRatio) / 15; // a dark line lies inside the golden one
  const tile = (_, i) => colourAt((i % 30 - 14.5) * tilePx, (Math.floor(i / 30) - 9.5) * tilePx);
  return { tilePx, colours: Array.from({ length: 30 * 20 }, tile).join() };
}, GOLD);

/** Returns the percentage of the canvas that outlines and names cover. */
const percentCovered = () => page.evaluate((colours) => {
  const canvas = document.querySelector("canvas");
  const pixels = new DataView(canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height).data.buffer);
  let covered = 0;
  for (let i = 0; i < pixels.byteLength; i += 4) if (colours.includes(pixels.getUint32(i) >>> 8)) covered++;
  return Math.round(100 * covered / (canvas.width * canvas.height));
}, [GOLD, INK]);

/** Moves fingers sideways, each [from, to] in pixels from the canvas's middle. Returns the mean cost of a frame. */
async function swipe(...fingers) {
  const { x, y, width, height } = await page.locator("#stage canvas").boundingBox();
  const touch = (type, share) => cdp.send("Input.dispatchTouchEvent", {
    type,
    touchPoints: fingers.map(([from, to]) => ({ x: x + width / 2 + from + (to - from) * share, y: y + height / 2 })),
  });
  const meter = await page.context().newCDPSession(page); // a new session counts from 0
  await meter.send("Performance.enable", { timeDomain: "threadTicks" });
  await touch("touchStart", 0);
  for (let step = 1; step <= GESTURE_STEPS; step++) await touch("touchMove", step / GESTURE_STEPS);
  await touch("touchEnd", 1);
  await waitDrawn();
  const { metrics } = await meter.send("Performance.getMetrics");
  await meter.detach();
  const ms = (name) => Math.round(1000 * metrics.find((metric) => metric.name === name).value / GESTURE_STEPS);
  return `${ms("TaskDuration")} ms, of which ${ms("ScriptDuration")} ms are JavaScript`;
}

/** Returns the peak memory of the tab's process. Unlike the JavaScript heap, that includes the decoded pictures. */
async function peakMiB() {
  const browser = await page.context().browser().newBrowserCDPSession();
  const { processInfo } = await browser.send("SystemInfo.getProcessInfo");
  const peakKiB = ({ id }) => /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${id}/status`, "utf8"))[1];
  return Math.max(...processInfo.filter(({ type }) => type === "renderer").map(peakKiB)) >> 10;
}

check("the atlas opens with a work of each group that has painted one", async () => {
  const board = await open(SLOW_PHONE, "");
  page = suite.pages.phone = await board.context().newPage();
  await board.close();
  page.on("pageerror", (e) => faults.push(String(e)));
  cdp = await slowDown(page);
  let bytes = 0;
  cdp.on("Network.loadingFinished", (e) => (bytes += e.encodedDataLength));
  const ms = await timed(() => page.goto(`${PLACED_URL}/archive/1/`).then(waitDrawn));
  printFigure("the atlas's sharp picture", `${ms} ms, ${(bytes / 1e6).toFixed(1)} MB`);
  await shot(page, "atlas");
  const { works } = JSON.parse(await page.textContent("#data"));
  assert.equal(works.find((work) => work.name === "Copycats"), undefined);
  assert.equal(new Set(works.map((work) => work.name)).size, 9999);
});

check("outlines and names leave most of a crowded picture visible", async () => {
  printFigure("a frame while panning the whole board", await swipe([-80, 80]));
  printFigure("a frame while pinching", await swipe([-15, -150], [15, 150]));
  printFigure("a frame while panning up close", await swipe([80, -80]));
  await shot(page, "atlas-close");
  const percent = await percentCovered();
  printFigure("the picture under outlines and names, up close", `${percent} %`);
  assert.ok(percent > 0 && percent < 25, `they cover ${percent} %`);
});

check("a work's link shows its tiles, and a pinch zooms around them", async () => {
  await page.fill("#search", "crew 9999");
  await page.getByRole("link", { name: "Crew 9999" }).tap();
  await page.waitForURL(/#/);
  await page.reload().then(waitDrawn);
  await shot(page, "atlas-work");
  const before = await readWork();
  assert.equal(before.colours, PLACED_LAST_WORK);
  await swipe([-100, -150], [100, 150]);
  const after = await readWork();
  assert.equal((after.tilePx / before.tilePx).toFixed(1), "1.5");
  assert.equal(after.colours, PLACED_LAST_WORK);
});

check("the slider goes back to before the work, and Play returns to it", async () => {
  await page.tap("#frame", { position: { x: 2, y: 14 } }).then(waitDrawn);
  assert.equal(await page.inputValue("#frame"), "0");
  assert.ok((await readWork()).colours.startsWith(`${0xffffff},`.repeat(20)), "the tiles are blank");
  const ms = await timed(async () => {
    await page.tap("#play");
    await page.waitForSelector('#play[aria-pressed="false"]', { timeout: PLAY_TIMEOUT_MS }).then(waitDrawn);
  });
  assert.equal((await readWork()).colours, PLACED_LAST_WORK);
  printFigure("playing all steps", `${ms} ms`);
  if (process.platform === "linux") printFigure("the tab's peak memory", `${await peakMiB()} MiB`);
});

check("the downloaded folder shows the same work from disk, and has no player's name", async () => {
  // Scripts cannot read a canvas that shows a local file.
  const middle = () => page.screenshot({ clip: { x: 60, y: 180, width: 270, height: 200 } });
  const { hash } = new URL(page.url());
  await page.goto(`${PLACED_URL}/archive/1/index.html${hash}`).then(waitDrawn);
  const served = await middle();
  await page.context().setOffline(true);
  await page.goto(pathToFileURL(join(PLACED_FOLDER, "index.html")) + hash);
  await until(async () => served.equals(await middle()), "the same picture from disk");
  const playerName = new RegExp(`${PLACED_PLAYER_PREFIX}\\d`);
  const hasName = (file) => playerName.test(readFileSync(join(PLACED_FOLDER, file), "latin1"));
  assert.deepEqual(readdirSync(PLACED_FOLDER).filter(hasName), []);
});

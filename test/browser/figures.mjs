// Measures the page and prints a table (`make web-figures`). Times are CPU time of the main thread, taken from Chromium's trace, so
// other load on the machine matters little. The CPU is throttled to a quarter of its speed.

import { test } from "node:test";
import { chromium } from "./packages.mjs";
import { launchOptions } from "./chromium.mjs";
import { startFakeNode } from "./fake-node.mjs";
import { ANIMATED, DESKTOP, goTo, open, placeAs } from "./harness.mjs";
import { waitPainted, workerOf } from "./picture.mjs";

const { PLACED_URL } = process.env;
const RATE = 5000; // placements a second
const THROTTLE = 4;
const SECONDS = 5;
const LOADS = 12;
const FRAME_US = 1e6 / 60;
const WARMUP_MS = 2000; // lets the JIT compiler warm up under load
const PHONE = { viewport: { width: 412, height: 915 }, deviceScaleFactor: 1, isMobile: true, hasTouch: true };
const printRow = (...cells) => console.log(`FIGURE | ${cells.join(" | ")} |`);
const percentile = (list, p) => (list.length === 0 ? 0 : [...list].sort((a, b) => a - b)[Math.min(list.length - 1, Math.floor(list.length * p))]);
const wait = (ms) => new Promise((resolve) => setTimeout(resolve, ms)); // waits outside the page, which is being measured

/** The trace events that count as JavaScript, including garbage collection. */
const JAVASCRIPT = ["FunctionCall", "EvaluateScript", "RunMicrotasks", "MinorGC", "MajorGC"];

/** Traces the browser during action. Returns the JavaScript time of each frame that ran any, and the longest such task, in ms of CPU. */
async function trace(browser, action) {
  const cdp = await browser.newBrowserCDPSession();
  const events = [];
  cdp.on("Tracing.dataCollected", ({ value }) => events.push(...value));
  const complete = new Promise((resolve) => cdp.once("Tracing.tracingComplete", resolve));
  await cdp.send("Tracing.start", { transferMode: "ReportEvents", traceConfig: { includedCategories: ["toplevel", "v8", "devtools.timeline", "disabled-by-default-devtools.timeline"] } });
  await action();
  await cdp.send("Tracing.end");
  await complete;
  await cdp.detach();
  const threads = events.filter((e) => e.name === "thread_name" && e.args.name === "CrRendererMain").map((e) => `${e.pid} ${e.tid}`);
  const busy = (thread) => events.reduce((sum, e) => sum + (`${e.pid} ${e.tid}` === thread && e.name === "FunctionCall" ? (e.tdur ?? 0) : 0), 0);
  const main = threads.sort((a, b) => busy(b) - busy(a))[0]; // browsers keep a spare process
  const own = events.filter((e) => `${e.pid} ${e.tid}` === main && e.ph === "X").sort((a, b) => a.ts - b.ts);
  const calls = outermost(own.filter((e) => JAVASCRIPT.includes(e.name)));
  const tasks = outermost(own.filter((e) => /RunTask/.test(e.name))).filter((t) => calls.some((c) => c.ts >= t.ts && c.ts <= t.ts + t.dur));
  const frames = new Map();
  for (const c of calls) frames.set(Math.floor(c.ts / FRAME_US), (frames.get(Math.floor(c.ts / FRAME_US)) ?? 0) + (c.tdur ?? 0) / 1000);
  const perFrame = [...frames.values()];
  return { perFrame, longest: Math.max(0, ...tasks.map((t) => (t.tdur ?? 0) / 1000)) };
}

function outermost(events) {
  const out = [];
  for (const e of events) if (out.length === 0 || e.ts >= out.at(-1).ts + out.at(-1).dur) out.push(e);
  return out;
}

/** For addInitScript: window.repainted_() waits until the middle of the board shows another colour. */
function watch() {
  const ctx = new OffscreenCanvas(1, 1).getContext("2d", { willReadFrequently: true });
  const middle = async () => {
    const board = document.getElementById("board");
    ctx.drawImage(await createImageBitmap(board, board.width >> 1, board.height >> 1, 1, 1), 0, 0);
    return ctx.getImageData(0, 0, 1, 1).data.join();
  };
  window.repainted_ = async () => {
    const before = await middle();
    while ((await middle()) === before) await new Promise(requestAnimationFrame);
  };
}

/** Runs in the worker. It records when the board was downloaded (self.bytesMs_) and first drawn (self.drawnMs_). */
function hook() {
  const read = Response.prototype.arrayBuffer;
  Response.prototype.arrayBuffer = async function () {
    const bytes = await read.call(this);
    self.bytesMs_ = performance.now();
    return bytes;
  };
  const requestFrame = self.requestAnimationFrame;
  const ctx = OffscreenCanvasRenderingContext2D.prototype;
  const { drawImage } = ctx;
  let tiles = false;
  ctx.drawImage = function (...args) {
    tiles = true;
    drawImage.apply(this, args);
  };
  self.requestAnimationFrame = (fn) => requestFrame((ms) => {
    fn(ms);
    if (tiles) self.drawnMs_ ??= performance.now();
  });
}

/** Opens the page on a fake node. close ends both. */
async function pageOn(browser, side, hash) {
  const context = await browser.newContext({ ...PHONE, bypassCSP: true }); // the websocket is at another port than the page
  const page = await context.newPage();
  const hooked = new Promise((resolve) => page.on("worker", (w) => resolve(w.evaluate(hook))));
  const node = await startFakeNode(page, side, hooked);
  await page.goto(`${PLACED_URL}/${hash}`);
  await page.waitForSelector('#status[data-state="live"]');
  return { page, node, close: () => context.close() };
}

/** Returns the time from downloading a board to drawing it, in ms. */
async function load(browser) {
  const { page, close } = await pageOn(browser, 1000, "");
  await waitPainted(page);
  const ms = await workerOf(page).evaluate(() => self.drawnMs_ - self.bytesMs_);
  await close();
  return ms;
}

async function measure(browser, side, hash, pans) {
  const { page, node, close } = await pageOn(browser, side, hash);
  const cdp = await page.context().newCDPSession(page);
  await wait(2500);
  await cdp.send("HeapProfiler.collectGarbage");
  const { usedSize, backingStorageSize = 0 } = await cdp.send("Runtime.getHeapUsage");
  await cdp.send("Emulation.setCPUThrottlingRate", { rate: THROTTLE });
  node.rate = RATE;
  const touch = (type, ...points) => cdp.send("Input.dispatchTouchEvent", { type, touchPoints: points.map(([x, y], id) => ({ x, y, id })) });
  await wait(WARMUP_MS);
  const result = await trace(browser, async () => {
    const end = Date.now() + SECONDS * 1000;
    if (!pans) return wait(SECONDS * 1000);
    while (Date.now() < end) {
      await touch("touchStart", [300, 500]);
      for (let i = 1; i <= 20; i++) {
        await touch("touchMove", [300 - 9 * i, 500 - 6 * i]);
        await wait(16);
      }
      await touch("touchEnd");
    }
  });
  await close();
  return { ...result, heapMB: (usedSize + backingStorageSize) / 1e6 };
}

/** Measures the baseline: an empty page that requests every animation frame. */
async function empty(browser) {
  const context = await browser.newContext(PHONE);
  const page = await context.newPage();
  await page.goto("about:blank");
  const cdp = await context.newCDPSession(page);
  await cdp.send("Emulation.setCPUThrottlingRate", { rate: THROTTLE });
  const result = await trace(browser, () => page.evaluate((ms) => new Promise((resolve) => {
    const end = performance.now() + ms;
    const frame = () => (performance.now() < end ? requestAnimationFrame(frame) : resolve());
    requestAnimationFrame(frame);
  }), SECONDS * 1000));
  await context.close();
  return result;
}

test("figures", { timeout: 170_000 }, async () => {
  const browser = await chromium.launch(launchOptions());
  const ms = (v) => `${v.toFixed(1)} ms`;
  const row = (what, { perFrame, longest }, heap) => {
    const all = [...perFrame, ...Array(Math.max(0, SECONDS * 60 - perFrame.length)).fill(0)];
    printRow(what, perFrame.length, ms(percentile(perFrame, 0.5)), ms(percentile(perFrame, 0.95)), ms(percentile(all, 0.95)), ms(longest), heap);
  };
  printRow("page", "frames with JS", "median", "p95", "p95 of all frames", "longest task", "heap");
  printRow("---", "---", "---", "---", "---", "---", "---");
  row("empty page", await empty(browser), "");
  for (const [what, side, hash, pans] of [
    ["1000x1000, whole", 1000, "", false], ["1000x1000, 8x", 1000, "#500,500,8", false], ["1000x1000, 8x, panning", 1000, "#500,500,8", true],
    ["1000x1000, 1x, panning", 1000, "#500,500,1", true], ["10,000x10,000, 1x", 10_000, "#5000,5000,1", false],
    ["10,000x10,000, 8x, panning", 10_000, "#5000,5000,8", true], ["10,000x10,000, 0.1x", 10_000, "#5000,5000,0.1", false],
  ]) {
    const r = await measure(browser, side, hash, pans);
    row(what, r, `${r.heapMB.toFixed(1)} MB`);
  }
  const loads = [];
  for (let i = 0; i < LOADS; i++) loads.push(await load(browser));
  await browser.close();
  const page = await open({ ...DESKTOP, ...ANIMATED }, "", (p) => p.addInitScript(watch));
  await goTo(page, 500, 500);
  const waits = [];
  for (let i = 0; i < 12; i++) {
    const repainted = page.evaluate(() => window.repainted_().then(() => Date.now()));
    await wait(60);
    await placeAs(`figure${i}`, 500, 500, 1 + (i % 2));
    const acknowledged = Date.now();
    waits.push((await repainted) - acknowledged);
  }
  console.log("FIGURE ");
  printRow("from", "times", "median", "p95");
  printRow("---", "---", "---", "---");
  printRow("the bytes of a board of 1000x1000 to its picture", loads.length, ms(percentile(loads, 0.5)), ms(percentile(loads, 0.95)));
  printRow("an acknowledgement to another page's paint", waits.length, ms(percentile(waits, 0.5)), ms(percentile(waits, 0.95)));
});

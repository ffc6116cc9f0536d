// Painting work per frame during a storm of 5,000 placements a second. These tests count canvas calls, so they hold on any machine.
// figures.mjs measures times. Run by page_test.go.

import assert from "node:assert/strict";
import { startFakeNode } from "./fake-node.mjs";
import { check, followLink, open, PHONE, WAIT, waitIdle } from "./harness.mjs";
import { chooseSetting } from "./panels.mjs";
import { workerOf } from "./picture.mjs";

const RATE = 5000;
const TICKS = 20;
/** FRAME_COST_MAX of backlog.ts. */
const FRAME_TILES_MAX = 128;

/** Runs in the worker. It counts single tiles and putImageData calls for each animation frame. */
function count() {
  self.painted_ = [];
  let now = { tiles: 0, puts: 0, ms: 0 };
  const requestFrame = self.requestAnimationFrame;
  self.requestAnimationFrame = (fn) => requestFrame((ms) => {
    self.painted_.push((now = { tiles: 0, puts: 0, ms }));
    fn(ms);
  });
  const ctx = OffscreenCanvasRenderingContext2D.prototype;
  const { fillRect, putImageData } = ctx;
  ctx.fillRect = function (x, y, width, height) {
    if (width === 1 && height === 1) now.tiles++;
    fillRect.call(this, x, y, width, height);
  };
  ctx.putImageData = function (...args) {
    now.puts++;
    putImageData.apply(this, args);
  };
}

/** Runs a storm against a new page, between the callbacks before and after. Returns the counts of its frames. */
async function storm(hash, before = async () => {}, after = async () => {}) {
  let node;
  const options = { ...PHONE, bypassCSP: true }; // the websocket is at another port than the page
  const page = await open(options, "", async (p) => (node = await startFakeNode(p, 1000)), hash);
  await waitIdle(page);
  const painter = workerOf(page);
  await painter.evaluate(count);
  await before(page);
  await painter.evaluate(() => (self.painted_.length = 0));
  await node.storm(RATE, TICKS);
  await waitIdle(page);
  const frames = await painter.evaluate(() => self.painted_);
  assert.ok(frames.length > 0, "nothing was drawn");
  await after(page);
  await page.context().close();
  return frames;
}

/** Fails if a frame exceeds the limit. After a busy frame that is allowed, because overdue work ignores the budget. */
function assertWithinBudget(frames, of, limit, isBusy = (f) => of(f) >= limit / 2) {
  frames.forEach((f, i) => {
    const before = frames[i - 1];
    const mayBeOverdue = before !== undefined && isBusy(before);
    assert.ok(of(f) <= limit || mayBeOverdue, `frame ${i}: ${JSON.stringify(f)}, after ${JSON.stringify(before)}`);
  });
}

check("a storm is painted a little in each frame, and every tile once", async () => {
  const frames = await storm("#500,500,1");
  const sum = (of) => frames.reduce((n, f) => n + of(f), 0);
  assert.ok(sum((f) => f.tiles) > 0, "nothing was painted");
  assert.ok(sum((f) => f.tiles) <= (RATE / 10) * TICKS, `${sum((f) => f.tiles)} tiles painted of ${(RATE / 10) * TICKS}`);
  const isBusy = (f) => f.tiles >= FRAME_TILES_MAX / 2 || f.puts > 0; // a slow machine spends some budgets on whole chunks
  assertWithinBudget(frames, (f) => f.tiles, FRAME_TILES_MAX, isBusy);
});

check("zoomed out, a storm costs only a few image copies per frame", async () => {
  const frames = await storm("#500,500,0.15");
  assert.equal(frames.reduce((n, f) => n + f.tiles, 0), 0, "no tile is painted by itself");
  assert.ok(frames.reduce((n, f) => n + f.puts, 0) > 0, "nothing was painted");
  const pages = 16;
  for (const f of frames) assert.ok(f.puts <= pages, `one frame: ${JSON.stringify(f)}`);
  assertWithinBudget(frames, (f) => f.puts, 6);
});

check("toggling the minimap during a storm does not stop the painter", async () => {
  const frames = await storm("#500,500,8", async (page) => {
    for (let i = 0; i < 12; i++) {
      await visit(page, i % 2 === 0 ? "#500,500,0.2" : "#500,500,8");
      await page.locator("#minimap").waitFor({ ...WAIT, state: i % 2 === 1 ? "visible" : "hidden" });
    }
  });
  assert.ok(frames.length > TICKS / 2, `${frames.length} frames for ${TICKS} ticks`);
});

/** Follows a link to a spot of the board, and waits for the redraw. */
async function visit(page, hash) {
  await followLink(page, hash);
  await waitIdle(page);
}

/** Sets the colour mode, and waits until everything in view is repainted. */
async function setColourMode(page, mode) {
  await chooseSetting(page, "#colour-mode", mode);
  await waitIdle(page);
}

/** Counts the board's pixels that have changed since the last call. */
const changedPixels = (page) => page.evaluate(async () => {
  const now = new Uint32Array((await window.boardImage_()).data.buffer);
  const before = window.pixels_;
  window.pixels_ = now;
  return before === undefined ? now.length : now.reduce((n, v, i) => n + (v === before[i] ? 0 : 1), 0);
});

check("what a storm changes out of view is shown when it comes into view", async () => {
  const frames = await storm("#700,700,8", async (page) => {
    await changedPixels(page);
    await visit(page, "#200,200,8");
  }, async (page) => {
    await visit(page, "#700,700,8");
    assert.ok((await changedPixels(page)) > 0, "the storm changed nothing here");
    await workerOf(page).evaluate(() => (self.painted_.length = 0));
    await setColourMode(page, "contrast");
    await setColourMode(page, "painted");
    assert.ok((await workerOf(page).evaluate(() => self.painted_.reduce((n, f) => n + f.puts, 0))) > 0, "nothing was repainted");
    assert.equal(await changedPixels(page), 0, "a full repaint changed pixels");
  });
  const tiles = frames.reduce((n, f) => n + f.tiles, 0);
  assert.ok(tiles < ((RATE / 10) * TICKS) / 10, `${tiles} tiles painted for a view of a hundredth of the board`);
});

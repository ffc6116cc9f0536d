// What a storm of 5,000 placements a second may cost a frame, in calls and not in time, so that it holds on any machine: how many
// tiles and pictures are painted, and that nothing is painted twice. The figures themselves: figures.mjs.

import assert from "node:assert/strict";
import { check, open, PHONE, still, WAIT } from "./harness.mjs";
import { nodeFor } from "./node.mjs";
import { painterOf } from "./picture.mjs";

const RATE = 5000;
const TICKS = 20;
/** FRAME_COST_MAX of backlog.ts. */
const FRAME_TILES_MAX = 128;

/** Has the painter count, per animation frame, tiles painted one by one and calls of putImageData. */
function count() {
  self.painted_ = [];
  let now = { tiles: 0, puts: 0, ms: 0 };
  const ask = self.requestAnimationFrame;
  self.requestAnimationFrame = (fn) => ask((ms) => {
    self.painted_.push((now = { tiles: 0, puts: 0, ms }));
    fn(ms);
  });
  const pen = OffscreenCanvasRenderingContext2D.prototype;
  const { fillRect, putImageData } = pen;
  pen.fillRect = function (x, y, width, height) {
    if (width === 1 && height === 1) now.tiles++;
    fillRect.call(this, x, y, width, height);
  };
  pen.putImageData = function (...args) {
    now.puts++;
    putImageData.apply(this, args);
  };
}

/** A page on a board of its own, whose storm ends after some ticks; returns its frames. Something may be done before and after it. */
async function storm(hash, before = async () => {}, after = async () => {}) {
  let own;
  const options = { ...PHONE, deviceScaleFactor: 1, reducedMotion: "reduce", bypassCSP: true }; // the websocket is at another port than the page
  const page = await open(options, "", async (p) => (own = await nodeFor(p, 1000)), hash);
  await still(page);
  const painter = painterOf(page);
  await painter.evaluate(count);
  await before(page);
  await painter.evaluate(() => (self.painted_.length = 0));
  await own.node.storm(RATE, TICKS);
  await still(page);
  const frames = await painter.evaluate(() => self.painted_);
  assert.ok(frames.length > 0, "nothing was drawn");
  await after(page);
  own.stop();
  await page.context().close();
  return frames;
}

/** Fails when a frame paints more than its share, unless the one before it had as much as it may and left the rest: that is late then. */
function shared(frames, of, most) {
  frames.forEach((f, i) => {
    const before = i === 0 ? 0 : of(frames[i - 1]);
    assert.ok(of(f) <= most || before >= most / 2, `frame ${i} after ${before}: ${JSON.stringify(f)}`);
  });
}

check("a storm is painted a little in each frame, and every tile once", async () => {
  const frames = await storm("#500,500,1");
  const sum = (of) => frames.reduce((n, f) => n + of(f), 0);
  assert.ok(sum((f) => f.tiles) > 0, "nothing was painted");
  assert.ok(sum((f) => f.tiles) <= (RATE / 10) * TICKS, `${sum((f) => f.tiles)} tiles painted of ${(RATE / 10) * TICKS}`);
  shared(frames, (f) => f.tiles, FRAME_TILES_MAX);
});

check("from afar a storm costs a frame a few pictures", async () => {
  const frames = await storm("#500,500,0.15");
  assert.equal(frames.reduce((n, f) => n + f.tiles, 0), 0, "no tile is painted by itself");
  assert.ok(frames.reduce((n, f) => n + f.puts, 0) > 0, "nothing was painted");
  const pages = 16;
  for (const f of frames) assert.ok(f.puts <= pages, `one frame: ${JSON.stringify(f)}`);
  shared(frames, (f) => f.puts, 6);
});

check("a small map that comes and goes during a storm does not stop the painter", async () => {
  const frames = await storm("#500,500,8", async (page) => {
    for (let i = 0; i < 12; i++) {
      await visit(page, i % 2 === 0 ? "#500,500,0.2" : "#500,500,8");
      await page.locator("#minimap").waitFor({ ...WAIT, state: i % 2 === 1 ? "visible" : "hidden" });
    }
  });
  assert.ok(frames.length > TICKS / 2, `${frames.length} pictures of a storm of ${TICKS} ticks`);
});

/** Does something that changes the picture, and waits until it has. */
async function changed(page, fn, value) {
  const before = await page.evaluate(() => window.frames_);
  await page.evaluate(fn, value);
  await page.waitForFunction((n) => window.frames_ > n, before, WAIT);
  await still(page);
}

/** Follows a link to a spot of the board. */
const visit = (page, hash) => changed(page, (h) => (location.hash = h), hash);

/** Shows colours in another way, for which all in view is painted anew. */
const colours = (page, mode) => changed(page, (value) => {
  const select = document.getElementById("colour-mode");
  select.value = value;
  select.dispatchEvent(new Event("change"));
}, mode);

/** Counts the pixels of the board that are others than when this was asked last. */
const others = (page) => page.evaluate(async () => {
  const now = new Uint32Array((await window.seen_()).data.buffer);
  const before = window.pixels_;
  window.pixels_ = now;
  return before === undefined ? now.length : now.reduce((n, v, i) => n + (v === before[i] ? 0 : 1), 0);
});

check("what a storm changes out of view is shown when it comes into view", async () => {
  const frames = await storm("#700,700,8", async (page) => {
    await others(page);
    await visit(page, "#200,200,8");
  }, async (page) => {
    await visit(page, "#700,700,8");
    assert.ok((await others(page)) > 0, "the storm has passed by this spot");
    await painterOf(page).evaluate(() => (self.painted_.length = 0));
    await colours(page, "contrast");
    await colours(page, "painted");
    assert.ok((await painterOf(page).evaluate(() => self.painted_.reduce((n, f) => n + f.puts, 0))) > 0, "nothing was painted anew");
    assert.equal(await others(page), 0, "pixels that are others when all is painted anew from the board");
  });
  const tiles = frames.reduce((n, f) => n + f.tiles, 0);
  assert.ok(tiles < ((RATE / 10) * TICKS) / 10, `${tiles} tiles painted for a view of a hundredth of the board`);
});

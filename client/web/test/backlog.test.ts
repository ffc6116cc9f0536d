// What a frame paints of what has changed: so much and no more, in order, and nothing waits for long.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Backlog, FRAME_COST_MAX, PAINT_MS_MAX, share, SINGLE_TILES_MAX } from "../src/engine/backlog.ts";
import { chunkID } from "../src/protocol/grid.ts";

const FRAME_MS = 16;
const TICK_MS = 100;

/** Backlogs painted at the cost of one a tile, as Pages does. */
function painter(count: number) {
  const all = Array.from({ length: count }, () => ({ backlog: new Backlog() }));
  const painted: string[] = [];
  const frame = (nowMs: number) => {
    const before = painted.length;
    const left = share(all.filter((p) => !p.backlog.empty), nowMs, FRAME_COST_MAX, null, (p, most) =>
      p.backlog.takeTiles(most, (chunk, index) => painted.push(`${all.indexOf(p)} ${chunk} ${index}`)));
    return { tiles: painted.length - before, done: left !== -Infinity };
  };
  return { all, painted, frame };
}

test("a storm of 5,000 tiles a second is spread over its frames, and each tick is painted before the next one is", () => {
  const { all, painted, frame } = painter(16);
  let most = 0;
  for (let tick = 0; tick < 20; tick++) {
    for (let i = 0; i < 500; i++) all[i % 16]!.backlog.note(chunkID(i % 5, tick % 5), [i << 8]);
    let done = false;
    for (let ms = 0; ms < TICK_MS && !done; ms += FRAME_MS) {
      const f = frame(tick * TICK_MS + ms);
      most = Math.max(most, f.tiles);
      done = f.done;
    }
    assert.ok(done, `tick ${tick} is left over`);
    assert.equal(painted.length, 500 * (tick + 1));
  }
  assert.ok(most <= FRAME_COST_MAX, `${most} tiles in one frame`);
});

test("what has waited for long is painted whatever it costs, the oldest first otherwise", () => {
  const { all, painted, frame } = painter(3);
  const tiles = Array.from({ length: FRAME_COST_MAX }, (_, i) => i << 8);
  all[2]!.backlog.note(7, tiles);
  assert.deepEqual(frame(0), { tiles: FRAME_COST_MAX, done: true });
  for (const p of all) p.backlog.note(7, [...tiles, ...tiles]);
  assert.deepEqual(frame(1000), { tiles: FRAME_COST_MAX, done: false });
  all[0]!.backlog.note(7, tiles);
  assert.deepEqual(frame(1016), { tiles: FRAME_COST_MAX, done: false });
  assert.ok(painted.slice(FRAME_COST_MAX).every((t) => t.startsWith("0 ")), "one after the other");
  const { tiles: rest, done } = frame(1000 + PAINT_MS_MAX);
  assert.ok(done && rest === 5 * FRAME_COST_MAX, `${rest} tiles late`);
});

test("more tiles than can be told apart become whole chunks, and a whole chunk takes in its tiles", () => {
  const b = new Backlog();
  b.note(chunkID(1, 2), null);
  b.note(chunkID(1, 2), [1 << 8, 2 << 8]);
  assert.equal(b.takeTiles(10, () => {}), 0);
  assert.equal(b.takeChunk({ col: 5, row: 5, cols: 9, rows: 9 }), -1);
  assert.equal(b.takeChunk({ col: 0, row: 0, cols: 5, rows: 5 }), chunkID(1, 2));
  assert.ok(b.empty);
  for (let i = 0; i <= SINGLE_TILES_MAX; i++) b.note(chunkID(i % 3, 199), [2499 << 8]);
  assert.equal(b.takeTiles(Infinity, () => {}), 0);
  assert.deepEqual([b.takeChunk(), b.takeChunk(), b.takeChunk(), b.takeChunk()], [0, 1, 2].map((c) => chunkID(c, 199)).concat(-1));
  assert.ok(b.empty);
});

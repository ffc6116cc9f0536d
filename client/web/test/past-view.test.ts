// Which area and scale the page asks for on a large board, and how it reads the answer.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Snapshot } from "../src/engine/snapshot.ts";
import { Viewport } from "../src/engine/viewport.ts";
import { viewOnScreen } from "../src/page/board/past-view.ts";
import { CHUNK_TILES, chunkID } from "../src/protocol/grid.ts";

const HUGE = { width: 10_000, height: 10_000 };
const viewAt = (x: number, y: number, zoom: number, board = HUGE, ratio = 1) => viewOnScreen(new Viewport({ x, y, zoom }, 1280, 800, ratio), board);

test("a close view asks for the area around it, and a distant one for a scaled-down board", () => {
  assert.equal(viewAt(5250, 5250, 24).query, "rect=5000,5000,500,500&shrink=1");
  assert.equal(viewAt(5000, 9999, 24).query, "rect=4500,9500,1000,500&shrink=1");
  assert.equal(viewAt(5000, 5000, 0.07).query, "rect=0,0,10000,10000&shrink=10");
  assert.equal(viewAt(1500, 1000, 0.33, { width: 3000, height: 2000 }).query, "rect=0,0,3000,2000&shrink=2");
  assert.equal(viewAt(-900, 12_000, 24, { width: 2101, height: 2101 }).query, "rect=0,2000,500,500&shrink=1", "a view beside the board");
});

test("the node accepts every view, and it covers the screen", () => {
  for (let zoom = 0.02; zoom < 50; zoom *= 1.3) {
    for (let x = 0; x <= 10_000; x += 370) {
      const { query, shrink } = viewAt(x, 4999, zoom, HUGE, 3);
      const [left = 0, top = 0, width = 0, height = 0] = query.match(/\d+/g)!.map(Number);
      assert.ok([left, top, width, height].every((n) => n % 500 === 0) && left + width <= 10_000 && width * height <= 4e6 * shrink ** 2, query);
      assert.ok(left <= Math.max(0, x - 640 / zoom) && left + width >= Math.min(10_000, x + 640 / zoom), `${query} at ${x}, zoom ${zoom}`);
    }
  }
});

test("a scaled-down snapshot answers in the board's coordinates", () => {
  const snapshot = new Snapshot();
  const image = new Uint8Array(CHUNK_TILES).fill(31, -1);
  snapshot.replace({ width: 2000, height: 2000, chunks: [{ chunk: chunkID(39, 39), sequence: 1, image }], ...viewAt(9999, 9999, 0.3) });
  assert.deepEqual([snapshot.colourAt(9995, 9999), snapshot.colourAt(9994, 9999)], [31, 0]);
  assert.deepEqual(snapshot.scope, { col: 30, row: 30, cols: 10, rows: 10 });
});

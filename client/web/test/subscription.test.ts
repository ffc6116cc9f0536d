// Every newcomer opens a huge board with all of it in view. That must not make the node send its middle to each of them.

import assert from "node:assert/strict";
import { test } from "node:test";
import { emptyScene } from "../src/engine/scene.ts";
import { chunksToFollow } from "../src/engine/subscription.ts";
import { Viewport } from "../src/engine/viewport.ts";
import { NO_CHUNKS } from "../src/protocol/grid.ts";

test("before the overview has arrived, only a view of a part of the board loads chunks", () => {
  const followed = (zoom: number) => chunksToFollow({ ...emptyScene(), board: { width: 5000, height: 5000 }, viewport: new Viewport({ x: 2500, y: 2500, zoom }, 400, 800, 1) });
  assert.deepEqual(followed(0.07), NO_CHUNKS);
  assert.deepEqual(followed(4), { col: 48, row: 47, cols: 4, rows: 6 });
});

test("a sharper screen replaces the overview by live tiles at a lower zoom", () => {
  const overview = { width: 1000, height: 1000, close() {} };
  const scene = { ...emptyScene(), board: { width: 5000, height: 5000 }, overview };
  const followsChunks = (zoom: number, ratio: number) =>
    chunksToFollow({ ...scene, viewport: new Viewport({ x: 2500, y: 2500, zoom }, 400, 800, ratio) }).cols > 0;
  assert.deepEqual([followsChunks(0.29, 1), followsChunks(0.31, 1)], [false, true]);
  assert.deepEqual([followsChunks(0.09, 3), followsChunks(0.11, 3)], [false, true]);
});

// Flashes show that other people paint. In a storm they must stay few, and afterwards the painter must come to rest.

import assert from "node:assert/strict";
import { test } from "node:test";
import { seeded } from "./seeded.mjs";
import { Flashes, FLASH_MS, FLASH_STEP_MS, STEP_FLASHES_MAX } from "../src/engine/flashes.ts";

test("on a quiet board every tile flashes, and then none", () => {
  const flashes = new Flashes(seeded(1));
  flashes.add(1, 2, 1000);
  flashes.add(3, 4, 1300);
  assert.deepEqual(flashes.at(1300).map(({ x, y }) => [x, y]), [[1, 2], [3, 4]]);
  assert.equal(flashes.at(1000 + FLASH_MS).length, 1);
  assert.deepEqual(flashes.at(1300 + FLASH_MS), []);
});

test("at 8,000 placements a second, a few tiles from all over each batch flash", () => {
  const flashes = new Flashes(seeded(1));
  for (let ms = 0; ms < 5000; ms += FLASH_STEP_MS) for (let x = 0; x < 800; x++) flashes.add(x, 0, ms);
  const shown = flashes.at(0); // an early time drops nothing, so this is all that a hidden page keeps
  assert.equal(shown.length, (STEP_FLASHES_MAX * FLASH_MS) / FLASH_STEP_MS);
  assert.equal(new Set(shown.map(({ x }) => Math.floor(x / 200))).size, 4);
});

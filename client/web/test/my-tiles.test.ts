// "My tiles" must not call a tile standing that the rankings credit to somebody else.

import assert from "node:assert/strict";
import { test } from "node:test";
import { markUncounted, type OwnTile } from "../src/features/my-tiles/tally.ts";
import type { OwnRanks } from "../src/protocol/api.gen.ts";

const tile = (x: number, atMs: number, state: OwnTile["state"]) => ({ x, y: 0, colour: 5, atMs, state }) as OwnTile;
const tiles = [tile(1, 0, "standing"), tile(2, 0, "standing"), tile(3, 0, "lost"), tile(4, 9999, "standing")];

function statesWith(standing: number): string[] {
  const scores = { standing: { tiles: standing, rank: 1 }, placed: { tiles: 9, rank: 1 } };
  const own: OwnRanks = { loading: false, at_ms: 10_000, event: scores, hour: scores, tiles: [[1, 0]] };
  return markUncounted(tiles, own).map(({ state }) => state);
}

test("a repeated colour is not counted, but a tile that was just placed may still be", () => {
  assert.deepEqual(statesWith(1), ["standing", "uncounted", "lost", "standing"]);
});

test("a sample of the standing tiles marks none", () => {
  assert.deepEqual(statesWith(2), ["standing", "standing", "lost", "standing"]);
});

// Encoding and decoding of the board that the browser saves for offline visits.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Snapshot } from "../src/engine/snapshot.ts";
import { loadBoard, packBoard, storeBoard, unpackBoard } from "../src/features/saved-board/index.ts";
import { parseSettings } from "../src/protocol/settings.ts";

const SETTINGS = parseSettings({
  version: 9, width: 120, height: 60, cooldown_ms: 7, frozen: true, announcement: "a\nb", state: "open",
  palette: [{ name: "grün", rgb: 5 }, { name: "b", rgb: 6, closed: true }],
  protected: [{ x: 1, y: 2, width: 3, height: 4 }],
});

function board(): Snapshot {
  const snapshot = new Snapshot();
  const image = new Uint8Array(2500);
  image[51] = 1;
  snapshot.replace({ width: 120, height: 60, chunks: [{ chunk: 1, sequence: 4, image }] });
  return snapshot;
}

test("a board survives a round trip", () => {
  const back = unpackBoard(packBoard(board(), SETTINGS, 12_345))!;
  assert.deepEqual(back.settings, SETTINGS);
  assert.equal(back.atMs, 12_345);
  assert.deepEqual([back.board.width, back.board.height, back.board.colourAt(51, 1), back.board.colourAt(50, 1), back.board.tilesOf(0)], [120, 60, 1, 0, null]);
});

test("truncated, damaged or newer data is rejected", () => {
  const bytes = packBoard(board(), SETTINGS, 1);
  const text = (s: string) => new TextEncoder().encode(s);
  const headers = ["null\n", '{"version":2,"atMs":1,"chunks":[]}\n', '{"version":1,"atMs":1,"chunks":[],"settings":{"width":0}}\n'];
  for (const wrong of [bytes.subarray(0, bytes.length - 1), bytes.subarray(1), new Uint8Array(0), ...headers.map(text)]) {
    assert.equal(unpackBoard(wrong), null);
  }
});

test("without Cache Storage, saving does nothing", async () => {
  await storeBoard(board(), SETTINGS, 1);
  assert.equal(await loadBoard(), null);
});

test("a private board is not saved, but a public one is", async (t) => {
  const put = t.mock.fn();
  Object.assign(globalThis, { caches: { open: async () => ({ put }) } });
  t.after(() => Reflect.deleteProperty(globalThis, "caches"));
  await storeBoard(board(), { ...SETTINGS, private: true }, 1);
  assert.equal(put.mock.callCount(), 0);
  await storeBoard(board(), SETTINGS, 1);
  assert.equal(put.mock.callCount(), 1);
});

// Checks the hashes against the vectors that the Go tests write.

import assert from "node:assert/strict";
import { test } from "node:test";
import { unpackImage } from "../src/protocol/bytes.ts";
import { sequenceHash, tilesHash, tileStepHigh, tileStepLow, wordText } from "../src/protocol/hash.ts";
import { bytesOf, testdata } from "./support.ts";

interface Vector {
  of: "tile" | "sequence" | "chunk";
  x: number; // of a tile
  y: number;
  colour: number;
  chunk: number; // of a sequence or chunk
  sequence: string;
  width: number; // of a chunk's image
  image: string;
  hi: number;
  lo: number;
}

const vectors = testdata<Vector[]>("hashes.json");

for (const kind of ["tile", "sequence", "chunk"] as const) {
  test(`${kind} hashes match Go's`, () => {
    const list = vectors.filter((v) => v.of === kind);
    assert.ok(list.length > 0);
    for (const v of list) {
      const got =
        kind === "tile" ? { hi: tileStepHigh(v.x, v.y, 0, v.colour) >>> 0, lo: tileStepLow(v.x, v.y, 0, v.colour) >>> 0 }
        : kind === "sequence" ? sequenceHash(v.chunk, Number(v.sequence))
        : tilesHash(v.chunk, unpackImage(bytesOf(v.image), v.width === 8));
      assert.equal(wordText(got), wordText(v), JSON.stringify(v));
    }
  });
}

// Which tiles of a picture are its background. test/browser/templates.test.mjs tries a real JPEG.

import assert from "node:assert/strict";
import { test } from "node:test";
import { findBackground } from "../src/features/templates/background.ts";
import { seeded } from "./support.ts";

/** White, light grey, red and blue. A dot is transparent. */
const RGB: Record<string, number> = { w: 0xffffff, g: 0xe4e4e4, r: 0xe50000, b: 0x0000ea };
const PALETTE = Object.entries(RGB).map(([name, rgb]) => ({ name, rgb, closed: false }));

/** Finds the background of rows of letters, each value darkened by up to `noise`. Returns what is left, and isBlank. */
function cutOut(picture: string, noise = 0): [string, boolean] | null {
  const rows = picture.split(" ");
  const random = seeded(1);
  const data = Uint8ClampedArray.from([...rows.join("")].flatMap((letter) => {
    const values = [16, 8, 0].map((shift) => (((RGB[letter] ?? 0) >> shift) & 255) - noise * random());
    return [...values, letter === "." ? 0 : 255];
  }));
  const before = data.slice();
  const found = findBackground({ width: rows[0]!.length, height: rows.length, data }, PALETTE);
  assert.deepEqual(data, before, "the player can switch back to the whole picture");
  let i = 0;
  return found && [picture.replace(/\S/g, (letter) => (found.subject.data[4 * i++ + 3] ? letter : ".")), found.isBlank];
}

test("the background goes, but not the same colour inside an outline", () => {
  assert.deepEqual(cutOut("wwwww wwrww wrwrw wwrww wwwww"), ["..... ..r.. .rwr. ..r.. .....", true]);
});

test("a background that may be meant is only offered", () => {
  assert.deepEqual(cutOut("bbb bwb bbb"), ["... .w. ...", false], "it has a colour");
  assert.deepEqual(cutOut("wwrww wwrww rrrrr wwrww wwrww"), ["..r.. ..r.. rrrrr ..r.. ..r..", false], "a flag");
});

test("stripes, a cut-out and a single colour have no background", () => {
  for (const picture of ["www rrr", "bwr bwr bwr", "... .w. ...", "ww ww", "w"]) {
    assert.equal(cutOut(picture), null, picture);
  }
});

test("a noisy picture loses its specks and keeps its pale areas; exact art keeps both", () => {
  const picture = "wwwwwwww wgggwwgw wgggrwww wgggwwrw wwwwwwww";
  assert.deepEqual(cutOut(picture, 12), ["........ .ggg.... .gggr... .ggg..r. ........", true]);
  assert.deepEqual(cutOut(picture), [picture.replaceAll("w", "."), true]);
});

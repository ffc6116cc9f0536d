// How a template's picture becomes tiles. If this breaks, a whole group paints the wrong picture.

import assert from "node:assert/strict";
import { test } from "node:test";
import golden from "../../../internal/imagefile/testdata/tiles.json";
import type { Pixels } from "../src/features/templates/pixels.ts";
import { PictureReader } from "../src/features/templates/reader.ts";
import { matchPixels, NO_COLOUR } from "../src/features/templates/template.ts";
import { word } from "../src/page/base/colours.ts";
import { seeded } from "./support.ts";

const PALETTE = [0xffffff, 0xe4e4e4, 0x888888, 0x222222, 0xe50000, 0xe59500, 0x02be01, 0x0000ea].map((rgb) => ({ name: "", rgb, closed: false }));
const COLOURS = PALETTE.map((e) => word(e.rgb));
const BLACK = word(0);

/** Draws a picture. A pixel is 0xAABBGGRR, so 0 is transparent. */
function draw(width: number, height: number, pixel: (x: number, y: number) => number): Pixels {
  const pixels = new Uint32Array(width * height).map((_, i) => pixel(i % width, Math.floor(i / width)));
  return { width, height, data: new Uint8ClampedArray(pixels.buffer) };
}

/** Returns the pixel at a point; outside the picture it is transparent. */
function at({ width, height, data }: Pixels, x: number, y: number): number {
  return x < 0 || y < 0 || x >= width || y >= height ? 0 : new Uint32Array(data.buffer)[Math.floor(y) * width + Math.floor(x)]!;
}

/** Random pixel art in the palette, with some transparent tiles. */
function art(width: number, height: number): Pixels {
  const random = seeded(width);
  return draw(width, height, () => COLOURS[Math.floor(random() * (COLOURS.length + 1))] ?? 0);
}

/** Enlarges without smoothing. Programs sample a pixel at its centre (0.5) or at its corner (0). */
function enlarged(p: Pixels, factor: number, offset = 0.5): Pixels {
  const [width, height] = [Math.round(p.width * factor), Math.round(p.height * factor)];
  return draw(width, height, (x, y) => at(p, ((x + offset) * p.width) / width, ((y + offset) * p.height) / height));
}

/** Enlarges, and draws a line before each tile. With `closed`, a line follows the last tile too. */
function lined(p: Pixels, side: number, line: number, closed: boolean): Pixels {
  const spare = closed ? line : 0;
  return draw(p.width * side + spare, p.height * side + spare, (x, y) => (x % side < line || y % side < line ? BLACK : at(p, x / side, y / side)));
}

/** Enlarges, and keeps the pixels of each tile from `from` to `to`. */
function dotted(p: Pixels, side: number, from: number, to = from): Pixels {
  const kept = (v: number) => v % side >= from && v % side <= to;
  return draw(p.width * side, p.height * side, (x, y) => (kept(x) && kept(y) ? at(p, x / side, y / side) : 0));
}

/** Changes each red, green and blue value. */
function recoloured(p: Pixels, change: (value: number) => number): Pixels {
  return { ...p, data: p.data.map((value, i) => (i % 4 === 3 ? value : change(value))) };
}

function noisy(p: Pixels, change: (value: number, random: number) => number): Pixels {
  const random = seeded(1);
  return recoloured(p, (value) => change(value, random()));
}

const padded = (p: Pixels, right: number, bottom: number) => draw(p.width + right, p.height + bottom, (x, y) => at(p, x, y));
const read = (stored: Pixels, converted = stored) => new PictureReader((values) => (values === "stored" ? stored : converted), PALETTE);
const matched = (p: Pixels) => ({ width: p.width, height: p.height, tiles: [...matchPixels(p.data, PALETTE)] });

const ART = art(12, 10);
const TALL = art(5, 60);
const ISLAND = draw(100, 80, (x, y) => at(ART, x - 40, y - 30));
const CASES: [name: string, picture: Pixels, want?: Pixels][] = [
  ["art with one pixel per tile", ART],
  ...[2, 2.2, 2.5, 3, 3.7, 8, 8.33, 40].map((factor): [string, Pixels] => [`art enlarged ${factor} times`, enlarged(ART, factor)]),
  ["art enlarged 2.5 times from the pixels' corners", enlarged(ART, 2.5, 0)],
  ["art whose enlarged height was rounded", enlarged(art(12, 11), 2.5), art(12, 11)],
  ["enlarged art with a spare row", padded(enlarged(ART, 8), 0, 1)],
  ["enlarged art with wide margins", enlarged(ISLAND, 8), ISLAND],
  ["art with grid lines", lined(ART, 8, 1, false)],
  ["art with grid lines on all sides", lined(ART, 4, 1, true)],
  ["art with thick grid lines", lined(ART, 10, 2, true)],
  ["tall art with grid lines", lined(TALL, 8, 1, true), TALL],
  ["enlarged art with noise against fingerprinting", noisy(enlarged(ART, 3), (value, random) => value ^ (4 * random))],
  ["enlarged art with compression artefacts", noisy(enlarged(ART, 8), (value, random) => value + 24 * (random - 0.5))],
  ["dots", dotted(ART, 3, 1)],
  ["dots in the tiles' corners", dotted(ART, 2, 0)],
  ["dots with a spare row", padded(dotted(ART, 3, 1), 0, 1)],
  ["dots in the tiles' corners, with a spare row and column", padded(dotted(ART, 3, 0), 1, 1)],
  ["large dots whose pixels differ by a shade", noisy(dotted(ART, 5, 1, 3), (value, random) => value + 10 * (random - 0.5))],
  ["symbols that fill most of their tiles", dotted(ART, 7, 1, 5)],
  ["dots that were enlarged by a fraction", enlarged(dotted(ART, 3, 1), 2.78)],
  ["a few dots on an overlay of the whole board", dotted(ISLAND, 3, 1), ISLAND],
  ["wide art in the board's colours", art(300, 6), art(300, 6)],
  ["wide art with noise against fingerprinting", noisy(art(300, 6), (value, random) => value ^ (4 * random)), art(300, 6)],
  ["small art on an overlay of the whole board", padded(ISLAND, 300, 0), padded(ISLAND, 300, 0)],
];

for (const [name, picture, want = ART] of CASES) {
  test(`the reader finds the tiles of ${name}`, () => {
    const reader = read(picture);
    assert.deepEqual(matched(reader.tiles(reader.proposeWidth())), matched(want));
  });
}

test("a given width reads pictures that are too plain to show their grid", () => {
  const [plain, row] = [art(2, 2), art(3, 1)];
  for (const picture of [enlarged(plain, 1.5), enlarged(plain, 8.5), dotted(plain, 3, 2), padded(dotted(plain, 3, 0), 0, 1)]) {
    assert.deepEqual(matched(read(picture).tiles(2)), matched(plain));
  }
  assert.deepEqual(read(enlarged(row, 2)).tiles(3), row);
  assert.deepEqual(read(row).tiles(9), enlarged(row, 3));
  const hollow = draw(3, 3, (x, y) => (x === 1 || y === 1 ? 0 : COLOURS[7]!));
  assert.deepEqual(matched(read(hollow).tiles(1)).tiles, [7]);
});

test("simple shapes with one pixel per tile are not taken for enlarged art", () => {
  const random = seeded(7);
  const int = (below: number) => Math.floor(random() * below);
  for (let i = 0; i < 300; i++) {
    const [width, height] = [8 + int(60), 8 + int(60)];
    const boxes = Array.from({ length: 1 + int(5) }, () => ({ x: int(width), y: int(height), w: 1 + int(20), h: 1 + int(20), colour: COLOURS[int(8)]! }));
    const picture = draw(width, height, (x, y) => boxes.find((b) => x >= b.x && x < b.x + b.w && y >= b.y && y < b.y + b.h)?.colour ?? 0);
    assert.equal(read(picture).proposeWidth(), width, JSON.stringify(boxes));
  }
  assert.equal(read(draw(30, 20, (x) => COLOURS[4 + Math.floor(x / 10)]!)).proposeWidth(), 30, "a tricolour");
  assert.equal(read(draw(43, 5, (x) => (x % 4 < 3 ? BLACK : 0))).proposeWidth(), 43, "a line of letters");
  assert.equal(read(draw(48, 48, (x, y) => (x % 6 < 4 && y % 6 < 4 ? at(art(48, 48), x, y) : 0))).proposeWidth(), 48, "a sheet of sprites");
});

test("a photo starts small, and its tiles are averages", () => {
  const reader = read(draw(480, 20, (x, y) => (x < 240 ? word((x + y) % 2 === 0 ? 0x204060 : 0x406080) : 0)));
  assert.equal(reader.proposeWidth(), 48);
  const tiles = reader.tiles(24);
  assert.deepEqual([tiles.height, at(tiles, 11, 0)], [1, word(0x305070)]);
  assert.equal(matched(tiles).tiles[12], NO_COLOUR);
  const disc = draw(400, 400, (x, y) => word(0x010101 * Math.round(Math.max(0x22, Math.min(255, 100 * (Math.hypot(x - 200, y - 200) - 90))))));
  assert.equal(read(disc).proposeWidth(), 48, "a smooth drawing is no pixel art, although most of it has the board's colours");
});

test("a colour profile applies unless the stored values are the board's colours", () => {
  const gamma = (p: Pixels, power: number) => recoloured(p, (value) => 255 * (value / 255) ** power);
  assert.deepEqual(read(ART, gamma(ART, 0.45)).tiles(12), ART, "exact values with a profile");
  assert.deepEqual(read(gamma(ART, 2.2), ART).tiles(12), ART, "values that were converted to the profile");
  const stray = draw(12, 10, (x, y) => (x + y === 0 ? word(0x336699) : at(ART, x, y)));
  assert.deepEqual(read(stray, gamma(stray, 0.45)).tiles(12), stray, "exact values but one");
  const photo = noisy(ART, (_, random) => 255 * random);
  assert.deepEqual(read(photo, gamma(photo, 0.45)).tiles(12), gamma(photo, 0.45), "a photo");
});

/** A yellow diamond on blue with a smooth, noisy border, and a transparent corner. imagefile_test.go draws the same. */
function diamond(side: number): Pixels {
  return draw(side, side, (x, y) => {
    if (x + y < side / 4) return 0;
    const inside = 2 * side - 5 * Math.abs(x - side / 2) - 4 * Math.abs(y - side / 2);
    const share = Math.max(0, Math.min(8, inside + 4));
    const noise = Math.abs(inside) < 12 ? (7 * x + 13 * y) % 16 : 0;
    const mix = (blue: number, yellow: number) => ((blue * (8 - share) + yellow * share) >> 3) + noise;
    return word((mix(0x00, 0xe5) << 16) | (mix(0x83, 0xd9) << 8) | mix(0xc7, 0x00));
  });
}

test("flat art of two colours gets two colours at every width", () => {
  const reader = read(diamond(200));
  const palette = [...[0x0083c7, 0xe5d900].map((rgb) => ({ name: "", rgb, closed: false })), ...PALETTE];
  for (let width = 8; width < 200; width += 7) {
    const colours = new Set(matchPixels(reader.tiles(width).data, palette));
    assert.deepEqual(colours, new Set([NO_COLOUR, 0, 1]), `${width} tiles`);
  }
});

test("the page and placed ctl stamp make the same tiles of a picture", () => {
  for (const { width, height, dotted, flat, tiles_wide, colours } of golden.cases) {
    const noise = (x: number, y: number) => Math.imul(y * width + x + 1, 0x9e3779b1) | (x < width / 2 ? 0x80000000 : 0);
    const picture = flat ? diamond(width) : draw(width, height, (x, y) => (dotted && (x % 3 > 0 || y % 3 > 0) ? 0 : noise(x, y)));
    const tiles = new PictureReader(() => picture, golden.palette).tiles(tiles_wide);
    assert.deepEqual([...matchPixels(tiles.data, golden.palette)], colours, `${width} pixels to ${tiles_wide} tiles`);
  }
});

// Reads the colours of a picture's tiles. It uses no DOM, so every browser gets the same tiles from the same pixels.

import type { Size } from "../../engine/scene.ts";
import { word } from "../../page/base/colours.ts";
import type { PaletteEntry } from "../../protocol/settings.ts";

/** Pixels with less alpha are transparent. */
export const ALPHA_MIN = 128;
/** Browsers that resist fingerprinting change the two lowest bits of some values. Colours that are this close count as equal. */
export const NOISE_MAX = 3;
/** A larger tile is sampled at this many points along each side. */
const SAMPLES_MAX = 16;
/** A picture is dotted if less than this share of its painted tiles is opaque all over. */
const SOLID_SHARE_MIN = 0.1;
/** offPalette stops after this many runs, so that a photo takes little time. */
const RUNS_MAX = 100_000;

/** RGBA values, row by row. */
export interface Pixels extends Size {
  readonly data: Uint8ClampedArray<ArrayBuffer>;
}

/** Divides a picture into width x height tiles, from its top left corner. */
export interface Grid extends Size {
  /** The size of a tile in pixels. It may be fractional. */
  readonly tile: Size;
}

/** Reports whether a pixel, as 0xAABBGGRR, is opaque. */
export function isOpaque(pixel: number): boolean {
  return pixel >>> 24 >= ALPHA_MIN;
}

/** Returns the largest difference in red, green or blue between two pixels. */
export function difference(a: number, b: number): number {
  return Math.max(Math.abs((a & 255) - (b & 255)), Math.abs(((a >> 8) & 255) - ((b >> 8) & 255)), Math.abs(((a >> 16) & 255) - ((b >> 16) & 255)));
}

/** Returns the share of a picture's colours that the palette lacks. A run of equal pixels counts once, so a background weighs little. */
export function offPalette({ data }: Pixels, palette: readonly PaletteEntry[]): number {
  const pixels = new Uint32Array(data.buffer);
  const words = palette.map((e) => word(e.rgb));
  let [runs, off] = [0, 0];
  for (let i = 0; i < pixels.length && runs < RUNS_MAX; i++) {
    const pixel = pixels[i]!;
    if (!isOpaque(pixel) || (i > 0 && pixel === pixels[i - 1])) continue;
    runs++;
    if (!words.some((colour) => difference(colour, pixel) <= NOISE_MAX)) off++;
  }
  return off / Math.max(1, runs);
}

/** Returns the grid of a given width that keeps the picture's proportions. */
export function gridAt(picture: Size, width: number): Grid {
  const side = picture.width / width;
  const height = Math.max(1, Math.round(picture.height / side));
  // A whole number of pixels suggests exact squares, which a spare row must not stretch.
  return { width, height, tile: { width: side, height: Number.isInteger(side) ? side : picture.height / height } };
}

/**
 * Returns a picture with one pixel per tile. In a dotted picture, a tile is the average of all its opaque pixels, as in Pxls.
 * Otherwise only its middle counts, because its border may hold a grid line or a neighbour's colour.
 * `part` is the share of each side of a tile that has counted.
 */
export function sampleTiles(picture: Pixels, grid: Grid): { tiles: Pixels; part: number } {
  const whole = average(picture, grid, 1, 0);
  const isDotted = whole.solid < SOLID_SHARE_MIN * whole.painted;
  const part = isDotted ? 1 : 0.5;
  const { tiles } = isDotted ? whole : average(picture, grid, part, 0.5);
  return { tiles: { width: grid.width, height: grid.height, data: new Uint8ClampedArray(tiles.buffer) }, part };
}

/**
 * Averages the opaque pixels in the middle of each tile. `part` is the share of each side that it looks at. A tile stays transparent if
 * less than `opaqueMin` of those pixels is opaque. It also counts the tiles that it painted, and those without a transparent pixel.
 */
function average(picture: Pixels, grid: Grid, part: number, opaqueMin: number): { tiles: Uint32Array<ArrayBuffer>; painted: number; solid: number } {
  const pixels = new Uint32Array(picture.data.buffer);
  const columns = samplePoints(grid.width, grid.tile.width, part, picture.width);
  const rows = samplePoints(grid.height, grid.tile.height, part, picture.height);
  const tiles = new Uint32Array(grid.width * grid.height);
  let [painted, solid] = [0, 0];
  for (let i = 0; i < tiles.length; i++) {
    const xs = columns[i % grid.width]!;
    const ys = rows[Math.floor(i / grid.width)]!;
    let r = 0, g = 0, b = 0, opaque = 0;
    for (const y of ys) {
      for (const x of xs) {
        const pixel = pixels[y * picture.width + x]!;
        if (!isOpaque(pixel)) continue;
        r += pixel & 255;
        g += (pixel >> 8) & 255;
        b += (pixel >> 16) & 255;
        opaque++;
      }
    }
    if (opaque === 0 || opaque < opaqueMin * xs.length * ys.length) continue;
    tiles[i] = 0xff000000 | (Math.round(b / opaque) << 16) | (Math.round(g / opaque) << 8) | Math.round(r / opaque);
    painted++;
    if (opaque === xs.length * ys.length) solid++;
  }
  return { tiles, painted, solid };
}

/** Returns, for each of `count` tiles along one side, the pixels whose centres lie in its middle `part`. Each tile gets at least one. */
export function samplePoints(count: number, side: number, part: number, size: number): number[][] {
  return Array.from({ length: count }, (_, i) => {
    const centre = (i + 0.5) * side;
    const from = Math.max(0, Math.round(centre - (side * part) / 2));
    const length = Math.min(size, Math.round(centre + (side * part) / 2)) - from;
    if (length <= 1) return [Math.min(size - 1, Math.floor(centre))];
    const samples = Math.min(length, SAMPLES_MAX);
    return Array.from({ length: samples }, (_, n) => from + Math.floor(((n + 0.5) * length) / samples));
  });
}

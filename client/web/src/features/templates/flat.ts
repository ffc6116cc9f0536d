// Keeps the colours of flat art, such as a logo, when it shrinks. It uses no DOM.
// The node does the same in internal/imagefile/flat.go, which explains the constants.

import { difference, isOpaque, NOISE_MAX, samplePoints, type Grid, type Pixels } from "./pixels.ts";

const PROBES_PER_SIDE = 128;
const MAIN_COLOURS_MAX = 32;
const MAIN_SHARE_MIN = 0.001;
const FLAT_SHARE_MIN = 0.4;
const SAME_MAX = 1;
const SHADE_MAX = 16;
const ARTEFACT_MAX = 40;
const MARGIN_PX = 4;

/** The pixels in some columns and rows. */
interface Patch {
  readonly xs: readonly number[];
  readonly ys: readonly number[];
}

/** Replaces the tiles whose averages mix the colours of flat art. `tiles` and `part` come from sampleTiles. */
export function unmixTiles(picture: Pixels, grid: Grid, tiles: Pixels, part: number): void {
  const art = new FlatArt(picture);
  if (art.colours.length === 0) return;
  const pointsWith = (margin: number) => ({
    columns: samplePoints(grid.width, grid.tile.width, part + (2 * margin) / grid.tile.width, picture.width),
    rows: samplePoints(grid.height, grid.tile.height, part + (2 * margin) / grid.tile.height, picture.height),
  });
  const [own, around] = [pointsWith(0), pointsWith(MARGIN_PX)];
  const means = new Uint32Array(tiles.data.buffer);
  means.forEach((mean, i) => {
    if (!isOpaque(mean)) return;
    const [x, y] = [i % grid.width, Math.floor(i / grid.width)];
    const tile = { xs: own.columns[x]!, ys: own.rows[y]! };
    means[i] = art.unmix(mean, tile, { xs: around.columns[x]!, ys: around.rows[y]! });
  });
}

/** A picture with its main colours. Pixels and colours are 0xAABBGGRR. */
class FlatArt {
  /** The most common first. A photo has none. */
  readonly colours: readonly number[];
  readonly #picture: Pixels;
  readonly #pixels: Uint32Array;

  constructor(picture: Pixels) {
    this.#picture = picture;
    this.#pixels = new Uint32Array(picture.data.buffer);
    this.colours = this.#findColours();
  }

  /**
   * Returns the main colour that most of a tile's pixels have, if their mean is a mixture of main colours.
   * Otherwise it returns the mean. `around` reaches MARGIN_PX beyond the tile's pixels.
   */
  unmix(mean: number, tile: Patch, around: Patch): number {
    if (this.#isPlain(mean, tile)) return mean;
    const nearby = this.#coloursAt(around);
    if (!isBetween(mean, nearby)) return mean;
    const votes = nearby.map(() => 0);
    this.#eachOpaque(tile, (_x, _y, pixel) => votes[nearestOf(nearby, pixel).index]!++);
    return nearby[votes.indexOf(Math.max(...votes))]!;
  }

  #findColours(): number[] {
    const probes = (size: number) => {
      const count = Math.min(size, PROBES_PER_SIDE);
      return samplePoints(count, size / count, 0, size).flat();
    };
    const counts = new Map<number, number>();
    let opaque = 0;
    this.#eachOpaque({ xs: probes(this.#picture.width), ys: probes(this.#picture.height) }, (x, y, pixel) => {
      opaque++;
      if (this.#inArea(x, y, NOISE_MAX)) counts.set(pixel, (counts.get(pixel) ?? 0) + 1);
    });
    const byCount = [...counts];
    byCount.sort(([a, countA], [b, countB]) => countB - countA || a - b);
    const colours: number[] = [];
    let flat = 0;
    for (const [colour, count] of byCount) {
      const { away } = nearestOf(colours, colour);
      const isMain = away > SHADE_MAX && count >= MAIN_SHARE_MIN * opaque && colours.length < MAIN_COLOURS_MAX;
      if (isMain) colours.push(colour);
      if (isMain || away <= SAME_MAX) flat += count;
    }
    return flat < FLAT_SHARE_MIN * opaque ? [] : colours;
  }

  /** Reports whether a tile lies in an area of one colour. It keeps that colour, however rare. */
  #isPlain(mean: number, tile: Patch): boolean {
    let same = true;
    let inArea = false;
    this.#eachOpaque(tile, (x, y, pixel) => {
      same &&= difference(pixel, mean) <= NOISE_MAX;
      inArea ||= same && this.#inArea(x, y, NOISE_MAX);
    });
    return same && inArea;
  }

  /**
   * Returns the main colours that have an area in a patch.
   * It returns none if most of the pixels have other colours, as in a photo on a plain background.
   */
  #coloursAt(patch: Patch): number[] {
    const colours: number[] = [];
    let [opaque, matching] = [0, 0];
    this.#eachOpaque(patch, (x, y, pixel) => {
      opaque++;
      const { index, away } = nearestOf(this.colours, pixel);
      if (away > ARTEFACT_MAX) return;
      matching++;
      const colour = this.colours[index]!;
      if (!colours.includes(colour) && this.#inArea(x, y, ARTEFACT_MAX)) colours.push(colour);
    });
    return 2 * matching < opaque ? [] : colours;
  }

  /**
   * Reports whether a pixel has a similar neighbour both in its row and in its column.
   * The pixels that smooth a border have not.
   */
  #inArea(x: number, y: number, differenceMax: number): boolean {
    const { width, height } = this.#picture;
    const pixel = this.#pixels[y * width + x]!;
    const similar = (otherX: number, otherY: number) => {
      if (otherX < 0 || otherY < 0 || otherX >= width || otherY >= height) return false;
      const other = this.#pixels[otherY * width + otherX]!;
      return isOpaque(other) && difference(pixel, other) <= differenceMax;
    };
    return (similar(x - 1, y) || similar(x + 1, y)) && (similar(x, y - 1) || similar(x, y + 1));
  }

  /** Visits the opaque pixels of a patch, with full alpha. */
  #eachOpaque({ xs, ys }: Patch, visit: (x: number, y: number, pixel: number) => void): void {
    for (const y of ys) {
      for (const x of xs) {
        const pixel = this.#pixels[y * this.#picture.width + x]!;
        if (isOpaque(pixel)) visit(x, y, (pixel | 0xff000000) >>> 0);
      }
    }
  }
}

/** Reports whether red, green and blue each lie within the range of some colours, apart from artefacts. */
function isBetween(mean: number, colours: readonly number[]): boolean {
  return [0, 8, 16].every((shift) => {
    const value = (mean >> shift) & 255;
    const values = colours.map((colour) => (colour >> shift) & 255);
    return value >= Math.min(...values) - ARTEFACT_MAX && value <= Math.max(...values) + ARTEFACT_MAX;
  });
}

/** Returns the index of the first colour that is nearest to a pixel, and their difference: 256 if there is none. */
function nearestOf(colours: readonly number[], pixel: number): { index: number; away: number } {
  let [index, away] = [0, 256];
  for (let i = 0; i < colours.length; i++) {
    const d = difference(colours[i]!, pixel);
    if (d < away) [index, away] = [i, d];
  }
  return { index, away };
}

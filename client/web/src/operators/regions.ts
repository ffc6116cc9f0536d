// Reads the table of regions. A region is known by its index, which counts row by row.

import type { MapRegions, Rect } from "../protocol/api.gen.ts";

/** The sizes that the page offers. placed ctl region size takes any multiple of 100. */
const SIZES = [100, 200, 300, 400, 500, 1000, 2000, 5000, 10_000];

export const columnsOf = (regions: MapRegions) => Math.ceil(regions.width / regions.size);

/** Returns the address of a region's owner, or "" if it has none. */
export const ownerOf = (regions: MapRegions, index: number) => regions.addresses[regions.owner[index]];

/** Returns a region's tiles. Regions at the right and bottom edges may be smaller than the others. */
export function rectOf(regions: MapRegions, index: number): Rect {
  const { size, width, height } = regions;
  const x = (index % columnsOf(regions)) * size;
  const y = Math.floor(index / columnsOf(regions)) * size;
  return { x, y, width: Math.min(size, width - x), height: Math.min(size, height - y) };
}

/** Returns the region that has a tile, or the nearest region if the tile is outside the board. */
export function regionAt(regions: MapRegions, x: number, y: number): number {
  const step = (tile: number, side: number) => Math.floor(Math.max(0, Math.min(tile, side - 1)) / regions.size);
  return step(y, regions.height) * columnsOf(regions) + step(x, regions.width);
}

/** Reports whether an index means the same region in both tables. */
export function sameGrid(a: MapRegions, b: MapRegions): boolean {
  return a.size === b.size && columnsOf(a) === columnsOf(b) && a.owner.length === b.owner.length;
}

/** Returns the regions that have another owner now. After a resize, that is all of them. */
export function movedRegions(before: MapRegions, now: MapRegions): number[] {
  const all = [...now.owner.keys()];
  return sameGrid(before, now) ? all.filter((index) => ownerOf(before, index) !== ownerOf(now, index)) : all;
}

/** Returns the current size, and the usual ones up to the first that covers the whole board. */
export function sizeChoices({ size, width, height }: MapRegions): number[] {
  const covering = SIZES.findIndex((choice) => choice >= Math.max(width, height));
  return [...new Set([...SIZES.slice(0, covering + 1), size])].sort((a, b) => a - b);
}

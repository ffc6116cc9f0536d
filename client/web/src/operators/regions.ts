// Reads the table of regions, and answers questions about their shapes. All lengths are in tiles.

import type { MapRegions, Rect } from "../protocol/api.gen.ts";

/** The side of a block, which is the smallest region. */
export const BLOCK_SIZE = 100;
/** The sizes that the page offers. placed ctl region size takes any multiple of 100. */
const SIZES = [100, 200, 300, 400, 500, 1000, 2000, 5000, 10_000];

export type Tile = { readonly x: number; readonly y: number };

/** A region, without the part that lies beyond the board's edges. */
export interface Region extends Rect {
  /** The address of its node, or "" if it has none. */
  readonly owner: string;
  /** The address to which an operator has moved it. It is undefined if the hash chooses the node. */
  readonly movedTo: string | undefined;
  readonly perSecond: number;
  readonly busyPerSecond: number;
  readonly waitMs: number;
  readonly isSlow: boolean;
}

/** The regions of the board at one moment. */
export class Layout {
  readonly width: number;
  readonly height: number;
  /** The side of the regions that nobody has split or merged. */
  readonly size: number;
  readonly regions: readonly Region[];
  /** The region of each block, row by row. */
  private readonly byBlock: Region[] = [];

  constructor(table: MapRegions) {
    this.width = table.width;
    this.height = table.height;
    this.size = table.size;
    const slow = new Set(table.slow);
    this.regions = table.rect.map(([x, y, width, height], index) => ({
      ...this.clip({ x, y, width, height }),
      owner: table.addresses[table.owner[index]],
      movedTo: table.moved?.[index],
      perSecond: table.per_second[index],
      busyPerSecond: table.refused_per_second[index],
      waitMs: table.wait_ms[index],
      isSlow: slow.has(index),
    }));
    for (const region of this.regions) {
      for (let y = region.y; y < region.y + region.height; y += BLOCK_SIZE) {
        for (let x = region.x; x < region.x + region.width; x += BLOCK_SIZE) this.byBlock[this.blockAt(x, y)] = region;
      }
    }
  }

  /** Returns the tile of the board that is nearest to a point. */
  clamp({ x, y }: Tile): Tile {
    const within = (value: number, side: number) => Math.max(0, Math.min(Math.floor(value), side - 1));
    return { x: within(x, this.width), y: within(y, this.height) };
  }

  /** Returns the region that has a tile, or the nearest region if the tile is outside the board. */
  regionAt(tile: Tile): Region {
    const { x, y } = this.clamp(tile);
    return this.byBlock[this.blockAt(x, y)];
  }

  /** Returns the regions that overlap an area. */
  regionsIn(area: Rect): Region[] {
    return this.regions.filter((region) => overlaps(region, area));
  }

  /** Returns the smallest rectangle of whole regions that covers an area of the board. A merge needs that. */
  wholeRegionsAround(area: Rect): Rect {
    const grown = this.regionsIn(area).reduce(union, area);
    return sameRect(grown, area) ? area : this.wholeRegionsAround(grown);
  }

  /** Reports whether all regions are the squares that the size gives. */
  isGrid(): boolean {
    const { size } = this;
    const squareAt = ({ x, y }: Tile) => this.clip({ x: x - (x % size), y: y - (y % size), width: size, height: size });
    return this.regions.every((region) => sameRect(region, squareAt(region)));
  }

  /** Returns the current size, and the usual ones up to the first that covers the whole board. */
  sizeChoices(): number[] {
    const covering = SIZES.findIndex((choice) => choice >= Math.max(this.width, this.height));
    return [...new Set([...SIZES.slice(0, covering + 1), this.size])].sort((a, b) => a - b);
  }

  private blockAt(x: number, y: number): number {
    return Math.floor(y / BLOCK_SIZE) * Math.ceil(this.width / BLOCK_SIZE) + Math.floor(x / BLOCK_SIZE);
  }

  private clip({ x, y, width, height }: Rect): Rect {
    return { x, y, width: Math.min(width, this.width - x), height: Math.min(height, this.height - y) };
  }
}

/** Returns the regions that have another shape or another owner now. */
export function changedRegions(before: Layout, now: Layout): Region[] {
  return now.regions.filter((region) => {
    const old = before.regionAt(region);
    return !sameRect(old, region) || old.owner !== region.owner;
  });
}

export const isOneBlock = ({ width, height }: Rect) => width <= BLOCK_SIZE && height <= BLOCK_SIZE;
export const isMoved = ({ movedTo }: Region) => movedTo !== undefined;
export const covers = (outer: Rect, inner: Rect) => sameRect(union(outer, inner), outer);

export function sameRect(a: Rect, b: Rect): boolean {
  return a.x === b.x && a.y === b.y && a.width === b.width && a.height === b.height;
}

export function overlaps(a: Rect, b: Rect): boolean {
  return a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;
}

/** Returns the smallest rectangle that covers both. */
export function union(a: Rect, b: Rect): Rect {
  const [x, y] = [Math.min(a.x, b.x), Math.min(a.y, b.y)];
  const [right, bottom] = [Math.max(a.x + a.width, b.x + b.width), Math.max(a.y + a.height, b.y + b.height)];
  return { x, y, width: right - x, height: bottom - y };
}

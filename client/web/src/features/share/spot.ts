// Cuts the spot in view out of a board, and makes a time-lapse from several such cuts. Uses no DOM.

import type { Size } from "../../engine/scene.ts";
import type { BoardView } from "../../engine/snapshot.ts";
import type { Viewport } from "../../engine/viewport.ts";
import { CHUNK_SIZE, clamp, type ChunkRect, type Point } from "../../protocol/grid.ts";

/** A view that is longer than this is cropped. */
const ASPECT_MAX = 4 / 3;

/** A rectangle of tiles. */
export type Spot = Point & Size;

/** Returns the middle of the view, as far as it is on the board and in the followed chunks. Returns null if nothing is. */
export function spotInView({ view, width, height }: Viewport, board: Size, scope: ChunkRect): Spot | null {
  const span = (middle: number, px: number, side: number, chunk: number, chunks: number) => {
    const reach = Math.min(px, ASPECT_MAX * Math.min(width, height)) / 2 / view.zoom;
    const from = Math.max(chunk * CHUNK_SIZE, Math.round(middle - reach));
    return [from, Math.min(side, (chunk + chunks) * CHUNK_SIZE, Math.round(middle + reach)) - from] as const;
  };
  const [x, across] = span(view.x, width, board.width, scope.col, scope.cols);
  const [y, down] = span(view.y, height, board.height, scope.row, scope.rows);
  return across > 0 && down > 0 ? { x, y, width: across, height: down } : null;
}

/** Returns the spot's colours, row by row. A smaller size skips tiles. */
export function cut(board: BoardView, spot: Spot, { width, height }: Size = spot): Uint8Array {
  const column = (i: number) => spot.x + Math.floor(((i % width) * spot.width) / width);
  const row = (i: number) => spot.y + Math.floor((Math.floor(i / width) * spot.height) / height);
  return new Uint8Array(width * height).map((_, i) => board.colourAt(column(i), row(i)));
}

/** Returns the size of a picture with sides of at most `px`. Tiles get whole pixels if they fit. */
export function sizeWithin({ width, height }: Size, px: number): Size {
  const fit = px / Math.max(width, height);
  const scale = Math.floor(fit) || fit;
  return { width: Math.max(1, Math.round(width * scale)), height: Math.max(1, Math.round(height * scale)) };
}

/** Scales colours without blending them. */
export function resize(tiles: Uint8Array, from: Size, to: Size): Uint8Array {
  const pixels = new Uint8Array(to.width * to.height);
  for (let y = 0, i = 0; y < to.height; y++) {
    const row = Math.floor((y * from.height) / to.height) * from.width;
    for (let x = 0; x < to.width; x++) pixels[i++] = tiles[row + Math.floor((x * from.width) / to.width)]!;
  }
  return pixels;
}

/**
 * Yields `count` frames that lead from the first snapshot to the last, or none if all are equal. Times without a change are left out.
 * The order of tiles between two snapshots is unknown, so they appear scattered.
 */
export function* timeLapse(snapshots: readonly Uint8Array[], count: number): Generator<Uint8Array> {
  const keys = snapshots.filter((tiles, k) => k === 0 || tiles.some((colour, i) => colour !== snapshots[k - 1]![i]));
  if (keys.length < 2) return;
  const thresholds = Float64Array.from(keys[0]!, Math.random);
  for (let frame = 0; frame < count; frame++) {
    const at = (frame * (keys.length - 1)) / (count - 1);
    const [before, after, progress] = [keys[Math.floor(at)]!, keys[Math.ceil(at)]!, at % 1];
    yield before.map((colour, i) => (thresholds[i]! < progress ? after[i]! : colour));
  }
}

/** Returns a spot that holds a square, given by its centre and side. It has the shape's proportions, as far as the board is large enough. */
export function spotAround(square: Point & { side: number }, shape: Size, board: Size & Partial<Point>): Spot {
  const span = (middle: number, stretch: number, limit: number, first = 0) => {
    const length = Math.min(limit, Math.ceil(square.side * Math.max(1, stretch)));
    return [clamp(Math.round(middle - length / 2), first, first + limit - length), length] as const;
  };
  const [x, width] = span(square.x, shape.width / shape.height, board.width, board.x);
  const [y, height] = span(square.y, shape.height / shape.width, board.height, board.y);
  return { x, y, width, height };
}

// Searches the overview of a board for changes. Uses no DOM.

import type { Point } from "../../protocol/grid.ts";
import { difference, NOISE_MAX, type Pixels } from "../templates/pixels.ts";

/** Changes of an overview are counted in squares whose side has this many pixels. */
const CELL_PIXELS = 8;

/** Returns a changed pixel from where two pictures differ most. Returns null if they are equal, or differ in size. */
export function busiestPixel(before: Pixels, after: Pixels): Point | null {
  const { width, height } = after;
  if (before.width !== width || before.height !== height) return null;
  const old = new Uint32Array(before.data.buffer);
  const now = new Uint32Array(after.data.buffer);
  const changesByCell = new Map<number, number>();
  let busiest: Point | null = null;
  let most = 0;
  for (let i = 0; i < now.length; i++) {
    if (old[i] === now[i] || difference(old[i]!, now[i]!) <= NOISE_MAX) continue;
    const pixel = { x: i % width, y: Math.floor(i / width) };
    const cell = Math.floor(pixel.y / CELL_PIXELS) * width + Math.floor(pixel.x / CELL_PIXELS);
    const changes = (changesByCell.get(cell) ?? 0) + 1;
    changesByCell.set(cell, changes);
    if (changes <= most) continue;
    most = changes;
    busiest = pixel;
  }
  return busiest;
}

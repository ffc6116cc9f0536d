// Tracks where people paint, for the heat map and for the camera that follows the action. Each live placement adds heat to a cell of
// a grid, and heat decays exponentially.

import { CHUNK_SIZE, chunkCol, chunkRow } from "../protocol/grid.ts";
import type { Tiles } from "../protocol/wire.ts";

/** The side of a cell in tiles. It divides CHUNK_SIZE. */
export const HEAT_CELL = 10;
const CELLS_CHUNK = CHUNK_SIZE / HEAT_CELL;
/** Heat falls to half in this time. */
const HALF_MS = 15_000;
/** A cell with less heat counts as cold. */
const GONE = 0.02;

/** After this many half-lives, the values are rescaled to a new base time so that they cannot overflow. */
const HALVINGS_MAX = 64;

/** The most tiles in one batch. */
const NOTED_MAX = 4096;
/** The longest time that one batch covers. Its tiles share a timestamp. */
const NOTED_MS_MAX = 1000;

export class Heat {
  // The current batch, as chunk * 256 + cell. Tiles arrive far more often than the heat is read, so they are counted in batches.
  readonly #noted = new Uint32Array(NOTED_MAX);
  #notes = 0;
  #notedMs = 0; // the time of the batch's first tile
  // The heat of each chunk's cells, scaled to the time #baseMs. Later tiles get a higher weight, so decay needs no update of each cell.
  readonly #chunks = new Map<number, Float64Array>();
  #baseMs = 0;

  /** Records tiles of a chunk that were placed just now. */
  add(chunk: number, tiles: Tiles, nowMs: number): void {
    for (let i = 0; i < tiles.length; i++) {
      if (this.#notes === NOTED_MAX || (this.#notes > 0 && nowMs - this.#notedMs > NOTED_MS_MAX)) this.#count();
      if (this.#notes === 0) this.#notedMs = nowMs;
      const index = tiles[i]! >> 8;
      const row = Math.floor(index / (CHUNK_SIZE * HEAT_CELL));
      const col = Math.floor((index % CHUNK_SIZE) / HEAT_CELL);
      this.#noted[this.#notes++] = (chunk << 8) | (row * CELLS_CHUNK + col);
    }
  }

  #count(): void {
    if (this.#chunks.size === 0) this.#baseMs = this.#notedMs;
    if (this.#notedMs - this.#baseMs > HALVINGS_MAX * HALF_MS) {
      const left = faded(this.#notedMs - this.#baseMs);
      for (const cells of this.#chunks.values()) for (let i = 0; i < cells.length; i++) cells[i]! *= left;
      this.#baseMs = this.#notedMs;
    }
    const one = 1 / faded(this.#notedMs - this.#baseMs);
    for (let i = 0; i < this.#notes; i++) {
      const chunk = this.#noted[i]! >>> 8;
      let cells = this.#chunks.get(chunk);
      if (cells === undefined) {
        cells = new Float64Array(CELLS_CHUNK * CELLS_CHUNK);
        this.#chunks.set(chunk, cells);
      }
      cells[this.#noted[i]! & 0xff]! += one;
    }
    this.#notes = 0;
  }

  /** Calls fn for every warm cell, and drops chunks that are cold. */
  each(nowMs: number, fn: (col: number, row: number, heat: number) => void): void {
    this.#count();
    const left = faded(nowMs - this.#baseMs);
    for (const [chunk, cells] of this.#chunks) {
      let warm = false;
      for (let i = 0; i < cells.length; i++) {
        const heat = cells[i]! * left;
        if (heat < GONE) continue;
        warm = true;
        fn(chunkCol(chunk) * CELLS_CHUNK + (i % CELLS_CHUNK), chunkRow(chunk) * CELLS_CHUNK + Math.floor(i / CELLS_CHUNK), heat);
      }
      if (!warm) this.#chunks.delete(chunk);
    }
  }

  /** Returns the centre of the hottest cell, favouring cells near `from`, or null if all are cold. */
  hottest(from: { readonly x: number; readonly y: number }, nowMs: number): { x: number; y: number } | null {
    let best: { x: number; y: number } | null = null;
    let most = 0;
    this.each(nowMs, (col, row, heat) => {
      const x = (col + 0.5) * HEAT_CELL;
      const y = (row + 0.5) * HEAT_CELL;
      const worth = heat / (1 + Math.hypot(x - from.x, y - from.y) / 500);
      if (worth <= most) return;
      most = worth;
      best = { x, y };
    });
    return best;
  }
}

/** The fraction of heat that remains after ms. */
function faded(ms: number): number {
  return 2 ** (-ms / HALF_MS);
}

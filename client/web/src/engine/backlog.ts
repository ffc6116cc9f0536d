// What of a picture is still to be painted, and how much of it a frame takes. A storm changes tiles all over the board ten times a
// second: what is in view is painted over several frames, the oldest changes first, and never later than PAINT_MS_MAX. What a tile is
// painted in is looked up when its turn comes, so a turn that comes late never shows an older colour. It knows no DOM.

import { rectHas, type ChunkRect } from "../protocol/grid.ts";
import type { Tiles } from "../protocol/wire.ts";

/** What a frame may paint, in tiles painted one by one. */
export const FRAME_COST_MAX = 128;
/** A change in view waits for its turn no longer than this: less than a tick. */
export const PAINT_MS_MAX = 80;
/** More changed tiles of a picture than this are not told apart any more: their chunks are painted whole. */
export const SINGLE_TILES_MAX = 1600;

export class Backlog {
  readonly #chunks = new Set<number>(); // to be painted whole
  #tiles: number[] = []; // to be painted one by one: chunk * 4096 + index
  #next = 0; // the first of them that is not painted yet
  /** When a frame has seen the oldest change first; Infinity: there is none, or no frame has seen it. */
  seenMs = Infinity;

  get empty(): boolean {
    return !this.has(null);
  }

  /** Whether something is to be painted: single tiles, or a chunk of those in a rectangle or of all. */
  has(within: ChunkRect | null): boolean {
    if (this.#next < this.#tiles.length) return true;
    if (within === null) return this.#chunks.size > 0;
    for (const chunk of this.#chunks) if (rectHas(within, chunk)) return true;
    return false;
  }

  /** Notes that some tiles of a chunk, or with null all of them, have changed. */
  note(chunk: number, tiles: Tiles | null): void {
    if (tiles === null) this.#chunks.add(chunk);
    if (tiles === null || (this.#chunks.size > 0 && this.#chunks.has(chunk))) return;
    for (let i = 0; i < tiles.length; i++) this.#tiles.push((chunk << 12) | (tiles[i]! >> 8));
    if (this.#tiles.length - this.#next <= SINGLE_TILES_MAX) return;
    for (let i = this.#next; i < this.#tiles.length; i++) this.#chunks.add(this.#tiles[i]! >> 12);
    this.#forget();
  }

  /** Takes the next chunk that is to be painted whole, of those in a rectangle or of all; -1 for none. */
  takeChunk(within: ChunkRect | null = null): number {
    for (const chunk of this.#chunks) {
      if (within !== null && !rectHas(within, chunk)) continue;
      this.#chunks.delete(chunk);
      return chunk;
    }
    return -1;
  }

  /** Takes up to `most` tiles in the order in which they changed; returns how many. */
  takeTiles(most: number, paint: (chunk: number, index: number) => void): number {
    const from = this.#next;
    this.#next = Math.min(this.#tiles.length, from + Math.ceil(most));
    for (let i = from; i < this.#next; i++) paint(this.#tiles[i]! >> 12, this.#tiles[i]! & 0xfff);
    const taken = this.#next - from;
    if (this.#next === this.#tiles.length) this.#forget();
    return taken;
  }

  #forget(): void {
    this.#tiles.length = 0;
    this.#next = 0;
  }
}

/**
 * Shares a frame among backlogs: calls paint with each that has something, the one that waits longest first, and with what it may
 * cost; paint returns what it did cost. Chunks outside a rectangle wait for nothing. Returns what is left of the frame, less than 0 when late ones took more; -Infinity: somebody still waits.
 */
export function share<T extends { readonly backlog: Backlog }>(waiting: T[], nowMs: number, left: number, within: ChunkRect | null, paint: (one: T, most: number) => number): number {
  for (const { backlog } of waiting) backlog.seenMs = Math.min(backlog.seenMs, nowMs);
  waiting.sort((a, b) => a.backlog.seenMs - b.backlog.seenMs);
  let done = true;
  for (const one of waiting) {
    const late = nowMs - one.backlog.seenMs >= PAINT_MS_MAX;
    if (late || left > 0) left -= paint(one, late ? Infinity : left);
    if (!one.backlog.has(within)) one.backlog.seenMs = Infinity;
    else done = false;
  }
  return done ? left : -Infinity;
}

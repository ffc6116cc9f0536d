// The hashes that verify a board, with the formulas of board/hash.go. A 64-bit value is two unsigned 32-bit halves, which avoids BigInt
// and keeps a tile at a few multiplications.

import { CHUNK_SIZE, tileOrigin } from "./grid.ts";

/** A 64-bit word as two unsigned 32-bit halves: hashes, epochs, incarnations and nonces. */
export interface Word {
  readonly hi: number;
  readonly lo: number;
}

export const ZERO_WORD: Word = { hi: 0, lo: 0 };

export function sameWord(a: Word, b: Word): boolean {
  return a.hi === b.hi && a.lo === b.lo;
}

export function xorWord(a: Word, b: Word): Word {
  return { hi: (a.hi ^ b.hi) >>> 0, lo: (a.lo ^ b.lo) >>> 0 };
}

/** The reverse of wordText. */
export function parseWord(text: string): Word {
  return { hi: parseInt(text.slice(0, 8), 16), lo: parseInt(text.slice(8), 16) };
}

/** Sixteen hexadecimal digits, as the server prints such values. */
export function wordText(w: Word): string {
  return w.hi.toString(16).padStart(8, "0") + w.lo.toString(16).padStart(8, "0");
}

const SEED_LOW = 0x9e3779b9;
const SEED_HIGH = 0x7f4a7c15;
const STEP = 0x9e3779b1;

function mix32(h: number): number {
  h ^= h >>> 16;
  h = Math.imul(h, 0x85ebca6b);
  h ^= h >>> 13;
  h = Math.imul(h, 0xc2b2ae35);
  return (h ^ (h >>> 16)) >>> 0;
}

function half(seed: number, a: number, b: number): number {
  return mix32((mix32(seed ^ a) + STEP) ^ b);
}

/** Returns the value to XOR into the upper half of a chunk's hash when a tile changes colour. Colour 0 hashes to 0. */
export function tileStepHigh(x: number, y: number, before: number, after: number): number {
  return step(SEED_HIGH, (y << 16) | x, before, after);
}

/** Like tileStepHigh, for the lower half. */
export function tileStepLow(x: number, y: number, before: number, after: number): number {
  return step(SEED_LOW, (y << 16) | x, before, after);
}

function step(seed: number, at: number, before: number, after: number): number {
  const h = mix32(seed ^ at) + STEP;
  return (before === 0 ? 0 : mix32(h ^ before)) ^ (after === 0 ? 0 : mix32(h ^ after));
}

/** The hash of a chunk's sequence number; zero for sequence 0. */
export function sequenceHash(chunk: number, sequence: number): Word {
  if (sequence === 0) return ZERO_WORD;
  const a = 0x80000000 | chunk;
  const b = (sequence % 2 ** 32 >>> 0) ^ mix32(Math.floor(sequence / 2 ** 32));
  return { hi: half(SEED_HIGH, a, b), lo: half(SEED_LOW, a, b) };
}

/** The XOR of the hashes of a chunk's tiles (2,500 colours, row by row). */
export function tilesHash(chunk: number, tiles: Uint8Array): Word {
  const origin = tileOrigin(chunk);
  let hi = 0;
  let lo = 0;
  for (let i = 0; i < tiles.length; i++) {
    const colour = tiles[i]!;
    if (colour === 0) continue;
    const a = ((origin.y + Math.floor(i / CHUNK_SIZE)) << 16) | (origin.x + (i % CHUNK_SIZE));
    hi ^= half(SEED_HIGH, a, colour);
    lo ^= half(SEED_LOW, a, colour);
  }
  return { hi: hi >>> 0, lo: lo >>> 0 };
}

// The proof that this page shows what the node holds: heartbeats carry the hashes of all tiles and sequences. Where they differ, the
// hashes of chunks are asked for, a rectangle at a time, and the chunks that differ count as behind: repairs heal them.

import type { Board } from "./board.ts";
import type { ChunkRect } from "../protocol/grid.ts";
import { sameWord } from "../protocol/hash.ts";
import type { Timers } from "./timers.ts";
import { HASHES_CHUNKS_MAX, type ChunkHashes, type Heartbeat } from "../protocol/wire.ts";

const HASH_PAUSE_MS = 30;
const HASH_CHUNKS = 40; // hashed per pause: a few milliseconds
/** For so many heartbeats in a row chunks may be ahead of their frames. */
const AHEAD_BEATS_MAX = 2;

export class Audit {
  /** How often a heartbeat showed other tiles than this page held. */
  divergences = 0;
  readonly #board: Board;
  readonly #timers: Timers;
  readonly #ask: (chunks: ChunkRect) => void;
  #hashing = false;
  #aheadBeats = 0;
  #rects: ChunkRect[] = []; // whose hashes are still to be compared; the first is asked for

  /** ask asks the node for the hashes of the chunks of a rectangle. */
  constructor(board: Board, timers: Timers, ask: (chunks: ChunkRect) => void) {
    this.#board = board;
    this.#timers = timers;
    this.#ask = ask;
  }

  /** A new board is here: it is hashed a few chunks at a time, so that the first heartbeat does not cost one long task. */
  begin(): void {
    this.#hashing = true;
    this.#timers.after("hash", HASH_PAUSE_MS, () => {
      this.#hashing = this.#board.hashSome(HASH_CHUNKS);
      if (this.#hashing) this.begin();
    });
  }

  /** The board has gone. */
  forget(): void {
    this.#hashing = false;
  }

  /** What was asked for will not be answered. */
  stop(): void {
    this.#rects = [];
  }

  /** Compares with a heartbeat of a link that is live. */
  heartbeat(m: Heartbeat): void {
    if (this.#hashing || this.#rects.length > 0) return;
    if (!this.#board.level()) {
      // Chunks that stay ahead of their frames hold placements that the node does not know.
      if (++this.#aheadBeats >= AHEAD_BEATS_MAX) this.#start();
      return;
    }
    this.#aheadBeats = 0;
    const mine = this.#board.hashes();
    if (!sameWord(mine.tiles, m.tiles) || !sameWord(mine.sequences, m.sequences)) this.#start();
  }

  #start(): void {
    this.divergences++;
    this.#aheadBeats = 0;
    const { col, row, cols, rows } = this.#board.scope;
    const step = Math.max(1, Math.floor(HASHES_CHUNKS_MAX / Math.max(1, cols)));
    for (let r = 0; r < rows; r += step) this.#rects.push({ col, row: row + r, cols, rows: Math.min(step, rows - r) });
    this.#next();
  }

  #next(): void {
    const chunks = this.#rects[0];
    if (chunks !== undefined) this.#ask(chunks);
  }

  /** Takes the hashes asked for; false: nobody has asked. */
  take(m: ChunkHashes): boolean {
    const rect = this.#rects.shift();
    if (rect === undefined) return false;
    this.#board.compare(rect, m.tick, m.chunks);
    this.#next();
    return true;
  }
}

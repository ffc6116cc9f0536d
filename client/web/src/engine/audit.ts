// Verifies the engine's board against the hashes in the node's heartbeats. A mismatch starts an audit, which requests
// the hash of each chunk, one rectangle at a time. Chunks that differ are marked as behind, so that the session repairs
// them. board.ts defines "behind" and "ahead".

import { NO_CHUNKS, type ChunkRect } from "../protocol/grid.ts";
import { sameWord } from "../protocol/hash.ts";
import { HASHES_CHUNKS_MAX, type ChunkHashes, type Heartbeat } from "../protocol/wire.ts";
import type { Board } from "./board.ts";
import type { Timers } from "./timers.ts";

const HASH_START_MS = 200; // the wait before the first batch, in which the painter draws the first picture
const HASH_PAUSE_MS = 30; // between two batches
const HASH_CHUNKS = 40; // chunks in a batch, which takes a few milliseconds
/** An audit starts when chunks are ahead of their frames for this many heartbeats in a row. */
const AHEAD_HEARTBEATS_MAX = 2;

export class Audit {
  /** How often a heartbeat showed that the engine's board differed from the node's. */
  divergences = 0;
  readonly #board: Board;
  readonly #timers: Timers;
  readonly #requestHashes: (chunks: ChunkRect) => void;
  #hashing = false; // a newly loaded board is still being hashed, so heartbeats are ignored
  #aheadHeartbeats = 0; // heartbeats in a row at which some chunk was ahead
  #rects: ChunkRect[] = []; // the rectangles still to compare; the hashes of the first have been requested

  constructor(board: Board, timers: Timers, requestHashes: (chunks: ChunkRect) => void) {
    this.#board = board;
    this.#timers = timers;
    this.#requestHashes = requestHashes;
  }

  /** Hashes a newly loaded board in small batches, so that the first heartbeat does not cause a long task. */
  startHashing(afterMs = HASH_START_MS): void {
    this.#hashing = true;
    this.#timers.after("hash", afterMs, () => {
      this.#hashing = this.#board.hashSome(HASH_CHUNKS); // true while chunks remain
      if (this.#hashing) this.startHashing(HASH_PAUSE_MS);
    });
  }

  /** Call this when the board is discarded. */
  reset(): void {
    this.#hashing = false;
  }

  /** Abandons the outstanding hash requests. */
  stop(): void {
    this.#rects = [];
  }

  /** Compares the board with a heartbeat. Call this only while the session is live. */
  heartbeat(m: Heartbeat): void {
    if (this.#hashing || this.#rects.length > 0) return;
    if (!this.#board.inSync()) {
      // Chunks that stay ahead of their frames hold placements that the node does not know.
      this.#aheadHeartbeats++;
      if (this.#aheadHeartbeats >= AHEAD_HEARTBEATS_MAX) this.#start();
      return;
    }
    this.#aheadHeartbeats = 0;
    const local = this.#board.hashes();
    if (!sameWord(local.tiles, m.tiles) || !sameWord(local.sequences, m.sequences)) this.#start();
  }

  /** Starts an audit. It cuts the scope into strips of rows, each small enough for one request. */
  #start(): void {
    this.divergences++;
    this.#aheadHeartbeats = 0;
    const { col, row, cols, rows } = this.#board.scope;
    const step = Math.max(1, Math.floor(HASHES_CHUNKS_MAX / Math.max(1, cols)));
    for (let r = 0; r < rows; r += step) this.#rects.push({ col, row: row + r, cols, rows: Math.min(step, rows - r) });
    this.#requestNext();
  }

  /** Makes the node send an answer, by requesting the hashes of no chunks. An outstanding request serves as well. */
  probe(): void {
    if (this.#rects.length > 0) return;
    this.#rects.push(NO_CHUNKS);
    this.#requestNext();
  }

  #requestNext(): void {
    const chunks = this.#rects[0];
    if (chunks !== undefined) this.#requestHashes(chunks);
  }

  /** Compares the requested hashes. Returns false if no request was outstanding. */
  receiveHashes(m: ChunkHashes): boolean {
    const rect = this.#rects.shift();
    if (rect === undefined) return false;
    this.#board.compare(rect, m.tick, m.chunks);
    this.#requestNext();
    return true;
  }
}

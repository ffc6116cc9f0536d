// A copy of a board elsewhere, and what of the board is still to be told to it.

import { CHUNK_TILES, chunkOf, rectChunks, sameRect, tileIndex, type ChunkRect } from "../protocol/grid.ts";
import type { Chunks, Runs } from "./worker-messages.ts";
import type { Picture } from "./past.ts";
import type { Tiles } from "../protocol/wire.ts";

const NOWHERE: ChunkRect = { col: 0, row: 0, cols: 0, rows: 0 };

/** A board as it was told. */
export class Mirror implements Picture {
  scope = NOWHERE;
  readonly #chunks = new Map<number, Uint8Array>();

  colourAt(x: number, y: number): number {
    return this.#chunks.get(chunkOf(x, y))?.[tileIndex(x, y)] ?? 0;
  }

  tilesOf(chunk: number): Uint8Array | null {
    return this.#chunks.get(chunk) ?? null;
  }

  #chunk(id: number): Uint8Array {
    let tiles = this.#chunks.get(id);
    if (tiles === undefined) this.#chunks.set(id, (tiles = new Uint8Array(CHUNK_TILES)));
    return tiles;
  }

  /** Takes tiles of a chunk that were placed, each as index * 256 + colour. */
  place(chunk: number, placed: Uint32Array): void {
    const tiles = this.#chunk(chunk);
    for (let i = 0; i < placed.length; i++) tiles[placed[i]! >> 8] = placed[i]!;
  }

  /** Takes whole chunks. */
  replace({ scope, ids, tiles, blank }: Chunks): void {
    this.scope = scope;
    ids.forEach((id, i) => this.#chunk(id).set(tiles.subarray(i * CHUNK_TILES, (i + 1) * CHUNK_TILES)));
    for (const id of blank) this.#chunks.delete(id);
  }
}

/** The chunks of runs, and what was placed in each. */
export function* runsOf(runs: Uint32Array): Generator<readonly [chunk: number, placed: Uint32Array]> {
  for (let i = 0; i < runs.length; i += 2 + runs[i + 1]!) yield [runs[i]!, runs.subarray(i + 2, i + 2 + runs[i + 1]!)];
}

/** Some chunks of a board as they are. */
export function chunksOf(board: Picture, chunks: readonly number[], anew = chunks): Chunks {
  const ids = chunks.filter((c) => board.tilesOf(c) !== null);
  const tiles = new Uint8Array(ids.length * CHUNK_TILES);
  ids.forEach((c, i) => tiles.set(board.tilesOf(c)!, i * CHUNK_TILES));
  return { kind: "chunks", scope: board.scope, ids, tiles, blank: chunks.filter((c) => board.tilesOf(c) === null), anew };
}

/** All of a board. */
export function allOf(board: Picture): Chunks {
  return chunksOf(board, [...rectChunks(board.scope)]);
}

/** Gathers what has changed of a board until its copy is told. */
export class News {
  readonly #board: Picture;
  #scope = NOWHERE; // as it was told last
  readonly #placed: number[] = []; // runs, for what the copy has to have at once
  readonly #chunks = new Set<number>(); // those that are others by now
  readonly #anew = new Set<number>(); // those of them that did not get there by placements

  constructor(board: Picture) {
    this.#board = board;
  }

  /** Whether there is something to tell of what can wait. */
  get waits(): boolean {
    return this.#chunks.size > 0 || !sameRect(this.#board.scope, this.#scope);
  }

  /** The chunks of which the copy knows nothing, or nothing that still counts. */
  get lacking(): readonly number[] {
    return [...this.#anew];
  }

  /** Notes that a chunk is another now; anew: not by placements. */
  note(chunk: number, anew: boolean): void {
    this.#chunks.add(chunk);
    if (anew) this.#anew.add(chunk);
  }

  /** Notes tiles of a chunk that were placed and are to be told next. */
  place(chunk: number, tiles: Tiles): void {
    this.#placed.push(chunk, tiles.length, ...tiles);
  }

  /** What was placed; with all also the chunks that are others, after it, since they hold what was placed there. */
  take(all: boolean): (Chunks | Runs)[] {
    const news: (Chunks | Runs)[] = [];
    if (this.#placed.length > 0) news.push({ kind: "runs", runs: Uint32Array.from(this.#placed) });
    this.#placed.length = 0;
    if (!all || !this.waits) return news;
    news.push(chunksOf(this.#board, [...this.#chunks], [...this.#anew]));
    this.#scope = this.#board.scope;
    this.#chunks.clear();
    this.#anew.clear();
    return news;
  }
}

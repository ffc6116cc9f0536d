// The engine's copy of the board. Each chunk has its colours and two sequence numbers:
//
//   applied  the last placement that the colours include
//   sent     the last placement that this session's frames have covered
//
// A frame has one section for each changed chunk. A section is a "run" (every placement), a "patch" (the last colour of
// each changed tile) or a "set" (the chunk's whole image).
//
// A run or a patch does not say at which sequence number it starts: it continues from `sent`. The first value of `sent`
// comes from Base, the node's answer to a subscription. A repair is a frame whose sections do say where they start
// (docs/protocol.md, sections 6 and 8). A chunk is in one of three states:
//
//   in sync  applied = sent
//   behind   applied < sent, after a gap. Frames only advance `sent` until a repair fills the gap
//   ahead    applied > sent, when the downloaded board is newer than the frames. Those older frames are skipped
//
// Placed tiles have the type Tiles: each number is the tile's index in its chunk << 8 | its colour.

import {
  CHUNK_SIZE, CHUNK_TILES, chunkOf, intersect, NO_CHUNKS, rectChunks, rectHas, tileIndex, tileOrigin, type ChunkRect,
} from "../protocol/grid.ts";
import {
  sameWord, sequenceHash, tilesHash, tileStepHigh, tileStepLow, xorWord, ZERO_WORD, type Word,
} from "../protocol/hash.ts";
import type { BoardBody, ChunkAt, ChunkHash, Frame, Section, Tiles } from "../protocol/wire.ts";

/** The value of a cached count that has to be computed again. */
const STALE = -1;

/**
 * The most tiles buffered while the board downloads. Beyond this limit, frames only advance `sent`, and repairs fill
 * the gap.
 */
export const BUFFERED_TILES_MAX = 250_000;

interface Chunk {
  readonly id: number;
  tiles: Uint8Array; // 2,500 colours
  applied: number;
  sent: number;
  tick: number; // the number of the last frame that advanced `sent`; frames up to this tick are duplicates
  repairFrom: number; // the start sequence of the pending repair request; -1 if there is none
  suspect: boolean; // the tiles may be wrong, so the repair starts from sequence 0
  hashed: boolean; // whether hi and lo are valid
  hi: number; // the high and the low 32 bits of the hash of the tiles
  lo: number;
}

interface Buffered {
  readonly section: Section;
  readonly start: number; // the chunk's sequence before the section
}

/** Receives placed tiles, including those whose colour did not change. Null means the whole chunk. */
export type ChunkListener = (chunk: number, tiles: Tiles | null) => void;

export class Board {
  /** Called after tiles are placed, or a chunk is replaced or dropped. */
  onChange: ChunkListener = () => {};
  /** Whether there is a board to show, though it may need repairs. */
  loaded = false;

  readonly #chunks = new Map<number, Chunk>();
  readonly #unloaded = new Set<number>(); // while polling: the chunks whose image has not arrived yet
  #scope: ChunkRect = NO_CHUNKS;
  #buffer: Buffered[] | null = null; // sections that wait for the board's download; null without a download
  #bufferedTiles = 0;
  #baseTick = 0; // the tick of the last Base message
  #baseRect: ChunkRect = NO_CHUNKS; // the part of the scope to which frames apply, because `sent` is known
  #behindCount = STALE; // caches the result of behindCount()

  /** The subscribed chunks. Setting the scope drops the chunks outside it. */
  get scope(): ChunkRect {
    return this.#scope;
  }

  set scope(scope: ChunkRect) {
    this.#scope = scope;
    this.#behindCount = STALE;
    this.#baseRect = intersect(this.#baseRect, scope);
    for (const id of this.#unloaded) if (!rectHas(scope, id)) this.#unloaded.delete(id);
    for (const id of this.#chunks.keys()) {
      if (rectHas(scope, id)) continue;
      this.#chunks.delete(id);
      this.onChange(id, null);
    }
  }

  /** Changes the scope without a Base message: after a resize, or while polling. New chunks start at sequence 0. */
  setScopeWithoutBase(scope: ChunkRect): void {
    this.scope = scope;
    this.#baseRect = scope;
  }

  /**
   * Changes the scope while polling, which has no Base message. Chunks that enter the scope count as unloaded until
   * markLoaded is called. If `all` is set, every chunk of the scope counts as unloaded.
   */
  expectImages(scope: ChunkRect, all: boolean): void {
    for (const id of rectChunks(scope)) if (all || !rectHas(this.#baseRect, id)) this.#unloaded.add(id);
    this.setScopeWithoutBase(scope);
  }

  /** Records that a chunk's image has arrived, or that the chunk is blank. Returns true if the chunk was unloaded. */
  markLoaded(chunk: number): boolean {
    this.#behindCount = STALE;
    return this.#unloaded.delete(chunk);
  }

  /** Discards all chunks and buffered frames. */
  clear(): void {
    const ids = [...this.#chunks.keys()];
    this.#chunks.clear();
    this.loaded = false;
    this.#behindCount = STALE;
    this.#baseRect = NO_CHUNKS;
    this.#buffer = null;
    this.#bufferedTiles = 0;
    for (const id of ids) this.onChange(id, null);
  }

  /** The colour of a tile; 0 where nobody has placed one. */
  colourAt(x: number, y: number): number {
    return this.#chunks.get(chunkOf(x, y))?.tiles[tileIndex(x, y)] ?? 0;
  }

  /** The colours of a chunk, or null for a chunk without placements. The caller must not write to them. */
  tilesOf(chunk: number): Uint8Array | null {
    return this.#chunks.get(chunk)?.tiles ?? null;
  }

  /** Reports whether a chunk is subscribed and fully loaded. */
  knows(chunk: number): boolean {
    const downloading = this.#buffer !== null;
    if (downloading || !rectHas(this.#baseRect, chunk) || this.#unloaded.has(chunk)) return false;
    const c = this.#chunks.get(chunk);
    return c === undefined || !isBehind(c);
  }

  /** The sequence number of the last placement applied to a chunk. */
  sequenceOf(chunk: number): number {
    return this.#chunks.get(chunk)?.applied ?? 0;
  }

  /** Buffers frames until load is called with the downloaded board. */
  expectBoard(): void {
    this.#buffer = [];
    this.#bufferedTiles = 0;
  }

  /** Loads a downloaded board, then applies the buffered frames. Chunks that are already newer are kept. */
  load(body: Pick<BoardBody, "chunks">): void {
    this.loaded = true;
    this.#behindCount = STALE;
    for (const c of body.chunks) {
      if (!rectHas(this.#scope, c.chunk)) continue;
      const chunk = this.#ensureChunk(c.chunk);
      if (c.sequence <= chunk.applied && !chunk.suspect) continue;
      this.#setImage(chunk, c.image, c.sequence);
    }
    const buffer = this.#buffer ?? [];
    this.#buffer = null;
    this.#bufferedTiles = 0;
    for (const b of buffer) {
      const chunk = this.#chunks.get(b.section.chunk);
      if (chunk !== undefined) this.#applySection(chunk, b.section, b.start);
    }
  }

  /** Applies a Base message: the sequences from which frames after tick continue. Unlisted chunks are at 0. */
  applyBase(tick: number, chunks: readonly ChunkAt[]): void {
    this.#unloaded.clear();
    this.#baseTick = tick;
    this.#baseRect = this.#scope;
    for (const c of this.#chunks.values()) {
      c.sent = 0;
      c.tick = tick;
      c.repairFrom = -1;
    }
    this.expect(chunks); // raises `sent` to the listed sequences
  }

  /** Raises `sent` to these sequences, which the node has reached. A chunk with a lower `applied` is then behind. */
  expect(chunks: readonly ChunkAt[]): void {
    this.#behindCount = STALE;
    for (const { chunk, sequence } of chunks) {
      if (!rectHas(this.#scope, chunk)) continue;
      const c = this.#ensureChunk(chunk);
      c.sent = Math.max(c.sent, sequence);
    }
  }

  /**
   * Applies a frame. Chunks that have no base sequence yet are skipped, since the next Base message covers them.
   * `recent` says that the tiles of a repair were placed just now, as in the live feed. Such tiles flash, and count for
   * the heat map.
   */
  apply(frame: Frame, recent = false): void {
    if (frame.repair) this.#behindCount = STALE;
    for (const section of frame.sections) {
      if (!rectHas(this.#baseRect, section.chunk)) continue;
      const chunk = this.#ensureChunk(section.chunk);
      if (frame.repair) {
        this.#applyRepair(chunk, section, recent);
        // A resumed subscription may repeat frames that this repair covers.
        chunk.tick = Math.max(chunk.tick, frame.tick);
      } else if (frame.tick > chunk.tick) {
        chunk.tick = frame.tick;
        this.#applyOrBuffer(chunk, section);
      }
    }
  }

  /** Returns up to `limit` chunks that need a repair request, in ascending order, and marks them as requested. */
  takeRepairs(limit: number): ChunkAt[] {
    const behind: Chunk[] = [];
    for (const c of this.#chunks.values()) {
      if (c.repairFrom < 0 && isBehind(c)) behind.push(c);
    }
    behind.sort((a, b) => a.id - b.id);
    return behind.slice(0, limit).map((c) => {
      c.repairFrom = c.suspect ? 0 : c.applied;
      return { chunk: c.id, sequence: c.repairFrom };
    });
  }

  /** Forgets the outstanding repair requests, so that they are sent again. */
  forgetRepairs(): void {
    for (const c of this.#chunks.values()) c.repairFrom = -1;
  }

  /** Gives up on the outstanding repairs. Their chunks are requested again from sequence 0. */
  expireRepairs(): void {
    this.#behindCount = STALE;
    for (const c of this.#chunks.values()) {
      if (c.repairFrom < 0) continue;
      c.repairFrom = -1;
      c.suspect = true;
    }
  }

  /** The chunks that are behind or not loaded. */
  behindChunks(): number[] {
    const chunks = [...this.#unloaded];
    for (const c of this.#chunks.values()) if (isBehind(c) && !this.#unloaded.has(c.id)) chunks.push(c.id);
    return chunks;
  }

  /** How many chunks are behind or not loaded. */
  behindCount(): number {
    if (this.#behindCount === STALE) this.#behindCount = this.behindChunks().length;
    return this.#behindCount;
  }

  /** Whether every chunk is in sync, so that hashes can be compared. */
  inSync(): boolean {
    if (this.#buffer !== null) return false;
    for (const c of this.#chunks.values()) if (isBehind(c) || c.applied !== c.sent) return false;
    return true;
  }

  /** Hashes up to `limit` chunks that have no hash yet. Returns true if more remain. */
  hashSome(limit: number): boolean {
    for (const c of this.#chunks.values()) {
      if (c.hashed) continue;
      if (limit <= 0) return true;
      limit--;
      hashOf(c); // stores the hash in the chunk
    }
    return false;
  }

  /** The XOR over all chunks of the hashes of tiles and of sequences, as heartbeats carry them. */
  hashes(): { tiles: Word; sequences: Word } {
    let tiles = ZERO_WORD;
    let sequences = ZERO_WORD;
    for (const c of this.#chunks.values()) {
      tiles = xorWord(tiles, hashOf(c));
      sequences = xorWord(sequences, sequenceHash(c.id, c.applied));
    }
    return { tiles, sequences };
  }

  /**
   * Compares the chunks of a rectangle with the node's hashes at tick, and updates `sent`. Unlisted chunks are at
   * sequence 0. Chunks that differ are marked for a full repair, unless they are already behind. Returns how many were
   * marked.
   */
  compare(rect: ChunkRect, tick: number, hashes: readonly ChunkHash[]): number {
    const remoteHashes = new Map(hashes.map((h) => [h.chunk, h]));
    let marked = 0;
    this.#behindCount = STALE;
    // Create the chunks that only the node has, so that the next loop compares them too.
    for (const h of hashes) if (rectHas(this.#scope, h.chunk)) this.#ensureChunk(h.chunk);
    for (const c of this.#chunks.values()) {
      if (!rectHas(rect, c.id)) continue;
      const remote = remoteHashes.get(c.id);
      if (tick >= c.tick) {
        c.sent = remote?.sequence ?? 0;
        c.tick = tick;
      }
      if (isBehind(c)) continue;
      if (c.applied === (remote?.sequence ?? 0) && sameWord(hashOf(c), remote?.tiles ?? ZERO_WORD)) continue;
      c.suspect = true;
      c.repairFrom = -1;
      marked++;
    }
    return marked;
  }

  /** Returns a chunk, which it creates blank if necessary. The hash of a blank chunk is 0. */
  #ensureChunk(id: number): Chunk {
    let c = this.#chunks.get(id);
    if (c === undefined) {
      c = {
        id, tiles: new Uint8Array(CHUNK_TILES), applied: 0, sent: 0, tick: this.#baseTick,
        repairFrom: -1, suspect: false, hashed: true, hi: 0, lo: 0,
      };
      this.#chunks.set(id, c);
    }
    return c;
  }

  /** Advances `sent` past a section of an ordinary frame. It applies the section, or buffers it during a download. */
  #applyOrBuffer(chunk: Chunk, section: Section): void {
    const start = chunk.sent;
    const inSync = chunk.applied === start && !chunk.suspect;
    chunk.sent = endOf(section, start);
    if (this.#buffer === null) {
      this.#applySection(chunk, section, start);
      if (!inSync || chunk.applied !== chunk.sent) this.#behindCount = STALE;
      return;
    }
    this.#behindCount = STALE;
    this.#bufferedTiles += section.kind === "set" ? CHUNK_TILES : section.tiles.length;
    if (this.#bufferedTiles <= BUFFERED_TILES_MAX) this.#buffer.push({ section, start });
  }

  /** Applies a section of a repair, requested or not. The chunk's next frame continues where this section ends. */
  #applyRepair(chunk: Chunk, section: Section, recent: boolean): void {
    const start = section.kind === "set" ? 0 : (section.start ?? 0);
    // A repair from sequence 0 rebuilds a suspect chunk, so start from blank tiles. That also clears `suspect`.
    if (chunk.suspect && start === 0) this.#setImage(chunk, new Uint8Array(CHUNK_TILES), 0);
    const loadsChunk = start === 0 && !recent; // a repair from sequence 0 has tiles that may be days old
    this.#applySection(chunk, section, start, loadsChunk);
    chunk.sent = Math.max(chunk.sent, endOf(section, start));
    if (!isBehind(chunk)) chunk.repairFrom = -1;
  }

  /**
   * Applies a section, unless the chunk already includes it or there is a gap before it. If `loadsChunk` is set,
   * onChange reports a replaced chunk instead of placed tiles, so that old tiles do not flash.
   */
  #applySection(chunk: Chunk, section: Section, start: number, loadsChunk = false): void {
    const end = endOf(section, start);
    if (section.kind === "set") {
      // The image is copied, because the chunk writes to its tiles and polling may apply the same section again.
      if (chunk.suspect || end > chunk.applied) this.#setImage(chunk, section.image.slice(), end);
      return;
    }
    if (end <= chunk.applied) return;
    if (start > chunk.applied) return; // a gap: the chunk stays behind until it is repaired
    // Reapplying placements that the chunk already includes is harmless: the last write to each tile wins.
    this.#setTiles(chunk, section.tiles);
    chunk.applied = end;
    if (section.tiles.length > 0) this.onChange(chunk.id, loadsChunk ? null : section.tiles);
  }

  #setImage(chunk: Chunk, image: Uint8Array, sequence: number): void {
    chunk.tiles = image;
    chunk.applied = sequence;
    chunk.hashed = false;
    chunk.suspect = false;
    this.onChange(chunk.id, null);
  }

  /** Writes placed tiles, and updates the chunk's hash by XOR with the difference that each tile makes. */
  #setTiles(chunk: Chunk, tiles: Tiles): void {
    const colours = chunk.tiles;
    const origin = tileOrigin(chunk.id);
    let hi = 0;
    let lo = 0;
    for (let i = 0; i < tiles.length; i++) {
      const index = tiles[i]! >> 8;
      const colour = tiles[i]! & 0xff;
      const before = colours[index]!;
      if (before === colour) continue;
      if (chunk.hashed) {
        const x = origin.x + (index % CHUNK_SIZE);
        const y = origin.y + Math.floor(index / CHUNK_SIZE);
        hi ^= tileStepHigh(x, y, before, colour);
        lo ^= tileStepLow(x, y, before, colour);
      }
      colours[index] = colour;
    }
    chunk.hi ^= hi;
    chunk.lo ^= lo;
  }
}

/** Reports whether a chunk needs a repair. A suspect chunk counts as behind too. */
function isBehind(c: Chunk): boolean {
  return c.applied < c.sent || c.suspect;
}

/** Returns the hash of a chunk's tiles, computing it on first use. */
function hashOf(c: Chunk): Word {
  if (!c.hashed) {
    const { hi, lo } = tilesHash(c.id, c.tiles);
    c.hi = hi;
    c.lo = lo;
    c.hashed = true;
  }
  return { hi: c.hi >>> 0, lo: c.lo >>> 0 };
}

/** Returns the chunk's sequence number after a section that begins at `start`. */
function endOf(section: Section, start: number): number {
  switch (section.kind) {
    case "run":
      return start + section.tiles.length;
    case "patch":
      return start + section.advance;
    case "set":
      return section.sequence;
  }
}

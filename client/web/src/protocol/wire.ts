// Encodes client messages, and decodes server messages and board bodies. docs/protocol.md describes every byte, and wire/testdata
// holds golden messages shared with the Go tests.
//
// Decoders throw Malformed on invalid input, so a caller never gets a partial message. Values that may use all 64 bits are Words.
// Counters (ticks, turns, sequences, milliseconds) are numbers. A counter above 2^53 is rejected, because it would lose precision.

import { Malformed, Reader, Writer } from "./bytes.ts";
import { CHUNK_SIZE, CHUNK_TILES, chunkCol, chunkRow, SIDE_MAX, type ChunkRect } from "./grid.ts";
import type { Word } from "./hash.ts";
import type { Settings } from "./settings.ts";

/** The websocket subprotocol. */
export const SUBPROTOCOL = "placed.v1";
/** The version of the protocol that this client speaks. */
export const PROTOCOL = 1;
/** The most chunks of one Repair, of one Subscribe by rectangle, and of one GetHashes. */
export const REPAIR_CHUNKS_MAX = 100;
export const SUBSCRIBE_CHUNKS_MAX = 1600;
export const HASHES_CHUNKS_MAX = 400;

const USER_BYTES_MAX = 48;
const DETAIL_BYTES_MAX = 200;
const GROUP_ID_CHARS = 8;
const SECOND_VERSION = 1;
const SECOND_GROUPS_MAX = 64;
const SECOND_CHUNKS_MAX = 400;

/** A chunk at a sequence number. */
export interface ChunkAt {
  readonly chunk: number;
  readonly sequence: number;
}

/** The last frame that a client has applied. */
export interface Resume {
  readonly epoch: Word;
  readonly incarnation: Word;
  readonly tick: number;
}

export type ClientMessage =
  | { readonly type: "subscribe"; readonly chunks: ChunkRect | null; readonly resume: Resume | null } // chunks null: the whole board
  | { readonly type: "place"; readonly turn: number; readonly nonce: Word; readonly x: number; readonly y: number; readonly colour: number }
  | { readonly type: "repair"; readonly chunks: readonly ChunkAt[] }
  | { readonly type: "getHashes"; readonly chunks: ChunkRect };

/**
 * Placed tiles of a chunk, each as index * 256 + colour. The decoder returns plain arrays: under load a frame has hundreds of tiny
 * sections, and allocating a typed array for each would dominate decoding.
 */
export type Tiles = readonly number[] | Uint32Array;

/**
 * A frame's change to one chunk. In a repair, start is the chunk's sequence before the change. In other frames it is null, and the
 * section continues from the previous frame. An image is already unpacked to 2,500 colours.
 */
export type Section =
  /** Every placement in order. It advances the sequence by the number of tiles. */
  | { readonly kind: "run"; readonly chunk: number; readonly start: number | null; readonly tiles: Tiles }
  /** Only the last colour of each changed tile. */
  | { readonly kind: "patch"; readonly chunk: number; readonly start: number | null; readonly advance: number; readonly tiles: Tiles }
  /** The whole chunk. */
  | { readonly kind: "set"; readonly chunk: number; readonly sequence: number; readonly image: Uint8Array };

/** The answer to a placement. "charged" means that it is recorded and the cooldown runs, but it is not on the board yet. */
export type Verdict = "accepted" | "charged" | "unknown" | "refused";
const VERDICTS: readonly Verdict[] = ["accepted", "charged", "unknown", "refused"];

export interface Hello {
  readonly type: "hello";
  readonly epoch: Word;
  readonly incarnation: Word;
  readonly tick: number;
  readonly serverTimeMs: number;
  readonly heartbeatMs: number;
  readonly user: string; // "" when not signed in
  readonly me: { readonly turn: number; readonly waitMs: number } | null; // null: a Me follows
  readonly settings: Settings;
}

/** The reply to a subscription: the sequence numbers from which later frames continue. */
export interface Base {
  readonly type: "base";
  readonly tick: number;
  readonly resumed: boolean;
  readonly chunks: readonly ChunkAt[];
}

export interface Frame {
  readonly type: "frame";
  readonly tick: number;
  readonly repair: boolean;
  readonly sections: readonly Section[];
}

export interface Heartbeat {
  readonly type: "heartbeat";
  readonly tick: number;
  readonly serverTimeMs: number;
  readonly online: number;
  readonly tiles: Word;
  readonly sequences: Word;
}

/** The signed-in user's next turn, remaining cooldown and ban. */
export interface Me {
  readonly type: "me";
  readonly turn: number;
  readonly waitMs: number;
  readonly bannedUntilMs: number; // 0: not banned
}

export interface Placed {
  readonly type: "placed";
  readonly verdict: Verdict;
  readonly code: number; // of a refusal
  readonly turn: number;
  readonly nonce: Word;
  readonly x: number;
  readonly y: number;
  readonly colour: number;
  readonly trueColour: boolean; // colour is what the board shows at (x, y)
  readonly chunk: number; // set if accepted
  readonly sequence: number; // set if accepted
  readonly waitMs: number;
  readonly nextTurn: number; // 0 when not known
}

export interface SettingsChanged {
  readonly type: "settingsChanged";
  readonly tick: number;
  readonly settings: Settings;
}

export interface ChunkHash extends ChunkAt {
  readonly tiles: Word;
}

export interface ChunkHashes {
  readonly type: "chunkHashes";
  readonly tick: number;
  readonly chunks: readonly ChunkHash[];
}

export interface Notice {
  readonly type: "notice";
  readonly code: number;
  readonly retryMs: number;
  readonly detail: string;
}

export interface Move {
  readonly type: "move";
  readonly withinMs: number;
}

/** The newest versions of the group that the user follows, and of the pinned group. An empty ID stands for no group. */
export interface Groups {
  readonly type: "groups";
  readonly followed: string;
  readonly followedVersion: number;
  readonly pinned: string;
  readonly pinnedVersion: number;
}

/** Painting is interrupted, because the board cannot save placements, or that is over. */
export interface Outage {
  readonly type: "outage";
  readonly active: boolean;
}

export type ServerMessage =
  Hello | Base | Frame | Heartbeat | Me | Placed | SettingsChanged | ChunkHashes | Notice | Move | Groups | Outage;

/** A whole board at a tick: the body of GET api/v1/board. */
export interface BoardBody {
  readonly epoch: Word;
  readonly incarnation: Word;
  readonly tick: number;
  readonly width: number;
  readonly height: number;
  readonly chunks: readonly { readonly chunk: number; readonly sequence: number; readonly image: Uint8Array }[];
}

export interface GroupVersion {
  readonly id: string;
  readonly version: number;
}

/** One second of the live feed: the body of GET api/v1/live/{epoch}/{second}. */
export interface Second {
  readonly poll: boolean; // the node asks pages to poll
  readonly second: number; // Unix seconds
  readonly settingsVersion: number;
  readonly online: number; // people with a websocket
  readonly watchers: number; // an estimate of the pages that poll
  readonly report: number; // once a minute, one in this many pages reports that it polls
  readonly groups: readonly GroupVersion[]; // recently edited or removed
  readonly chunks: readonly ChunkAt[]; // the sequences of some chunks after the frame; the choice rotates
  readonly frame: Frame | null; // a repair frame
}

/** Thrown for the hello of a node that speaks another version: this page is out of date. */
export class VersionMismatch extends Malformed {
  override name = "OtherVersion";
}

// ---- writing ----

/** Encodes a message to a node. Chunks of a repair must ascend. */
export function encodeClient(m: ClientMessage): Uint8Array<ArrayBuffer> {
  const w = new Writer();
  switch (m.type) {
    case "subscribe":
      w.byte(0x01).byte((m.chunks === null ? 1 : 0) | (m.resume === null ? 0 : 2));
      if (m.chunks !== null) w.rect(m.chunks);
      if (m.resume !== null) w.word(m.resume.epoch).word(m.resume.incarnation).varint(m.resume.tick);
      return w.done();
    case "place":
      return w.byte(0x02).varint(m.turn).word(m.nonce).zigzag(m.x).zigzag(m.y).varint(m.colour).done();
    case "repair": {
      w.byte(0x03).varint(m.chunks.length);
      let previous = 0;
      for (const c of m.chunks) {
        w.varint(c.chunk - previous).varint(c.sequence);
        previous = c.chunk;
      }
      return w.done();
    }
    case "getHashes":
      return w.byte(0x04).rect(m.chunks).done();
  }
}

// ---- reading ----

/** Decodes one message of a node. */
export function decodeServer(b: Uint8Array): ServerMessage {
  const r = new Reader(b);
  const m = decodeMessage(r);
  if (r.remaining > 0) throw new Malformed("trailing bytes");
  return m;
}

function decodeMessage(r: Reader): ServerMessage {
  const type = r.byte();
  switch (type) {
    case 0x80:
      return decodeHello(r);
    case 0x81:
      return { type: "base", tick: r.varint(), resumed: r.flags(1) !== 0, chunks: decodeChunksAt(r) };
    case 0x82:
    case 0x83:
      return { type: "frame", repair: type === 0x83, tick: r.varint(), sections: decodeSections(r, type === 0x83) };
    case 0x84:
      return {
        type: "heartbeat", tick: r.varint(), serverTimeMs: r.varint(), online: r.varint(), tiles: r.word(), sequences: r.word(),
      };
    case 0x85:
      return { type: "me", turn: r.varint(), waitMs: r.varint(), bannedUntilMs: r.varint() };
    case 0x86:
      return decodePlaced(r);
    case 0x87:
      return { type: "settingsChanged", tick: r.varint(), settings: r.settings() };
    case 0x88:
      return { type: "chunkHashes", tick: r.varint(), chunks: decodeChunkHashes(r) };
    case 0x89:
      return { type: "notice", code: r.byte(), retryMs: r.varint(), detail: r.text(DETAIL_BYTES_MAX) };
    case 0x8a:
      return { type: "move", withinMs: r.varint() };
    case 0x8b:
      return { type: "groups", followed: r.text(GROUP_ID_CHARS), followedVersion: r.varint(), pinned: r.text(GROUP_ID_CHARS), pinnedVersion: r.varint() };
    case 0x8c:
      return { type: "outage", active: r.flags(1) !== 0 };
    default:
      throw new Malformed("unknown message type");
  }
}

function decodeHello(r: Reader): Hello {
  if (r.varint() !== PROTOCOL) throw new VersionMismatch("unsupported protocol version");
  const epoch = r.word();
  const incarnation = r.word();
  const tick = r.varint();
  const serverTimeMs = r.varint();
  const heartbeatMs = r.varint();
  const me = r.flags(1) !== 0 ? { turn: r.varint(), waitMs: r.varint() } : null;
  const user = r.text(USER_BYTES_MAX);
  return { type: "hello", epoch, incarnation, tick, serverTimeMs, heartbeatMs, user, me, settings: r.settings() };
}

function decodePlaced(r: Reader): Placed {
  const flags = r.flags(7);
  const verdict = VERDICTS[flags & 3]!;
  const code = verdict === "refused" ? r.byte() : 0;
  const turn = r.varint();
  const nonce = r.word();
  const x = r.zigzag();
  const y = r.zigzag();
  const colour = r.byte();
  const accepted = verdict === "accepted";
  const chunk = accepted ? r.chunkAfter(-1, r.varint()) : 0;
  const sequence = accepted ? r.varint() : 0;
  return {
    type: "placed", verdict, code, turn, nonce, x, y, colour, trueColour: (flags & 4) !== 0, chunk, sequence,
    waitMs: r.varint(), nextTurn: r.varint(),
  };
}

function decodeChunksAt(r: Reader): ChunkAt[] {
  const list: ChunkAt[] = new Array(r.count(2));
  let chunk = -1;
  for (let i = 0; i < list.length; i++) {
    chunk = r.chunkAfter(chunk, r.varint());
    list[i] = { chunk, sequence: r.varint() };
  }
  return list;
}

function decodeChunkHashes(r: Reader): ChunkHash[] {
  const list: ChunkHash[] = new Array(r.count(10));
  let chunk = -1;
  for (let i = 0; i < list.length; i++) {
    chunk = r.chunkAfter(chunk, r.varint());
    list[i] = { chunk, sequence: r.varint(), tiles: r.word() };
  }
  return list;
}

function decodeSections(r: Reader, repair: boolean): Section[] {
  const sections: Section[] = [];
  let chunk = -1;
  while (r.remaining > 0) {
    const head = r.varint();
    chunk = r.chunkAfter(chunk, Math.floor(head / 2));
    if (head % 2 === 1) sections.push(decodeExtended(r, chunk, repair));
    else if (repair) throw new Malformed("repair without a start sequence");
    else sections.push({ kind: "run", chunk, start: null, tiles: decodeTiles(r, 1, false) });
  }
  return sections;
}

/** Reads a section with a descriptor byte: kind in bits 0-1, width 8 in bit 2, number of tiles in bits 3-7 (0: a varint follows). */
function decodeExtended(r: Reader, chunk: number, repair: boolean): Section {
  const descriptor = r.byte();
  const kind = descriptor & 3;
  const wide = (descriptor & 4) !== 0;
  let n = descriptor >> 3;
  if (kind === 2) {
    if (n !== 0) throw new Malformed("image with a tile count");
    return { kind: "set", chunk, sequence: r.varint(), image: r.image(wide) };
  }
  if (kind === 3) throw new Malformed("unknown section kind");
  if (n === 0) {
    n = r.varint();
    if (n <= 31) throw new Malformed("small tile count outside the descriptor");
  }
  if (kind === 0) {
    if (n === 1 && !wide && !repair) throw new Malformed("single tile with a descriptor");
    const start = repair ? r.varint() : null;
    return { kind: "run", chunk, start, tiles: decodeTiles(r, n, wide) };
  }
  const advance = r.varint();
  if (advance < n) throw new Malformed("patch advances by less than its tile count");
  const start = repair ? r.varint() : null;
  return { kind: "patch", chunk, start, advance, tiles: decodeTiles(r, n, wide) };
}

function decodeTiles(r: Reader, n: number, wide: boolean): number[] {
  const size = wide ? 3 : 2;
  if (n > r.remaining / size) throw new Malformed("unexpected end of message");
  const tiles: number[] = new Array(n); // exact size, to limit garbage under load
  for (let i = 0; i < n; i++) {
    const v = r.u16();
    const index = wide ? v : v >> 4;
    if (index >= CHUNK_TILES) throw new Malformed("tile index out of range");
    tiles[i] = (index << 8) | (wide ? r.byte() : v & 0x0f);
  }
  return tiles;
}

/** Decodes one second of the live feed. */
export function decodeSecond(b: Uint8Array): Second {
  const r = new Reader(b);
  if (r.byte() !== SECOND_VERSION) throw new Malformed("unknown version of a second");
  const head = { poll: r.flags(1) !== 0, second: r.varint(), settingsVersion: r.varint(), online: r.varint(), watchers: r.varint(), report: r.varint() };
  const groups = Array.from({ length: r.count(2) }, () => ({ id: r.text(GROUP_ID_CHARS), version: r.varint() }));
  const [first, last] = [r.chunkAfter(-1, r.varint()), r.chunkAfter(-1, r.varint())];
  const chunks = decodeChunksAt(r);
  const frame = r.remaining > 0 ? decodeMessage(r) : null;
  const inRange = first <= last && chunks.every((c) => c.chunk >= first && c.chunk <= last);
  if (head.report === 0 || groups.length > SECOND_GROUPS_MAX || chunks.length > SECOND_CHUNKS_MAX || !inRange) throw new Malformed("invalid second");
  if (frame !== null && (frame.type !== "frame" || !frame.repair)) throw new Malformed("not a repair frame");
  return { ...head, groups, chunks, frame };
}

const BODY_MAGIC = 0x44434c50; // "PLCD", little-endian
const BODY_VERSION = 1;

/** Decodes the body of GET api/v1/board. */
export function decodeBoard(b: Uint8Array): BoardBody {
  const r = new Reader(b);
  if (r.u32() !== BODY_MAGIC) throw new Malformed("not a board");
  if (r.byte() !== BODY_VERSION) throw new Malformed("unknown board version");
  const width = r.byte();
  if (width !== 4 && width !== 8) throw new Malformed("unknown colour width");
  if (r.u16() !== 0) throw new Malformed("unknown board flag");
  const wide = width === 8;
  const body = { epoch: r.word(), incarnation: r.word(), tick: r.counter(), width: r.u32(), height: r.u32() };
  if (body.width < 1 || body.width > SIDE_MAX || body.height < 1 || body.height > SIDE_MAX) {
    throw new Malformed("invalid board size");
  }
  const n = r.u32();
  if (r.remaining !== n * (10 + (wide ? CHUNK_TILES : CHUNK_TILES / 2))) {
    throw new Malformed("board length does not match its chunk count");
  }
  const chunks = [];
  for (let i = 0, chunk = -1; i < n; i++) {
    chunk = r.chunkAfter(chunk, r.u16() - Math.max(chunk, 0));
    if (chunkCol(chunk) * CHUNK_SIZE >= body.width || chunkRow(chunk) * CHUNK_SIZE >= body.height) {
      throw new Malformed("chunk outside the board");
    }
    const sequence = r.counter();
    if (sequence === 0) throw new Malformed("chunk without placements");
    chunks.push({ chunk, sequence, image: r.image(wide) });
  }
  return { ...body, chunks };
}

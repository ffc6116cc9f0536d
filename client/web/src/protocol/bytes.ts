// Reads and writes the values that messages consist of (wire.ts): integers, texts, chunk IDs and images.

import { CHUNK_TILES, chunkCol, chunkRow, CHUNKS_SIDE_MAX, type ChunkRect } from "./grid.ts";
import type { Word } from "./hash.ts";
import { parseSettings, type Settings } from "./settings.ts";

/** Thrown for bytes that are not a message of this protocol. */
export class Malformed extends Error {
  override name = "Malformed";
}

export class Writer {
  readonly #bytes: number[] = [];

  byte(v: number): this {
    this.#bytes.push(v & 0xff);
    return this;
  }

  u32(v: number): this {
    return this.byte(v).byte(v >>> 8).byte(v >>> 16).byte(v >>> 24);
  }

  word(w: Word): this {
    return this.u32(w.lo).u32(w.hi);
  }

  varint(v: number): this {
    while (v >= 0x80) {
      this.#bytes.push((v % 0x80) | 0x80);
      v = Math.floor(v / 0x80);
    }
    this.#bytes.push(v);
    return this;
  }

  zigzag(v: number): this {
    return this.varint(v < 0 ? -2 * v - 1 : 2 * v);
  }

  rect(r: ChunkRect): this {
    return this.varint(r.col).varint(r.row).varint(r.cols).varint(r.rows);
  }

  done(): Uint8Array<ArrayBuffer> {
    return Uint8Array.from(this.#bytes);
  }
}

const utf8 = new TextDecoder("utf-8", { fatal: true });

export class Reader {
  readonly #b: Uint8Array;
  #offset = 0;

  constructor(b: Uint8Array) {
    this.#b = b;
  }

  get remaining(): number {
    return this.#b.length - this.#offset;
  }

  byte(): number {
    const v = this.#b[this.#offset];
    if (v === undefined) throw new Malformed("unexpected end of message");
    this.#offset++;
    return v;
  }

  u16(): number {
    return this.byte() | (this.byte() << 8);
  }

  u32(): number {
    return (this.u16() | (this.u16() << 16)) >>> 0;
  }

  word(): Word {
    const lo = this.u32();
    return { hi: this.u32(), lo };
  }

  /** A 64-bit little-endian counter. */
  counter(): number {
    const w = this.word();
    return exact(w.hi * 2 ** 32 + w.lo);
  }

  varint(): number {
    let b = this.byte();
    if (b < 0x80) return b;
    let v = b & 0x7f;
    let scale = 0x80;
    for (;;) {
      b = this.byte();
      v += (b & 0x7f) * scale;
      if (b < 0x80) break;
      scale *= 0x80;
      if (scale > 2 ** 56) throw new Malformed("number exceeds 53 bits");
    }
    if (b === 0) throw new Malformed("padded varint");
    return exact(v);
  }

  zigzag(): number {
    const v = this.varint();
    return v % 2 === 0 ? v / 2 : -(v + 1) / 2;
  }

  /** How many entries follow, each of at least bytesMin bytes. */
  count(bytesMin: number): number {
    const n = this.varint();
    if (n > this.remaining / bytesMin) throw new Malformed("count exceeds the message length");
    return n;
  }

  take(n: number): Uint8Array {
    if (n > this.remaining) throw new Malformed("unexpected end of message");
    this.#offset += n;
    return this.#b.subarray(this.#offset - n, this.#offset);
  }

  text(bytesMax = Infinity): string {
    const b = this.take(this.count(1));
    if (b.length > bytesMax) throw new Malformed("text too long");
    try {
      return utf8.decode(b);
    } catch {
      throw new Malformed("invalid UTF-8");
    }
  }

  flags(known: number): number {
    const v = this.byte();
    if ((v & ~known) !== 0) throw new Malformed("unknown flag");
    return v;
  }

  /** Decodes a delta-encoded chunk ID. previous is -1 for the first one. IDs must be strictly ascending. */
  chunkAfter(previous: number, delta: number): number {
    if (previous >= 0 && delta <= 0) throw new Malformed("chunks not in ascending order");
    const chunk = Math.max(previous, 0) + delta;
    if (chunkCol(chunk) >= CHUNKS_SIDE_MAX || chunkRow(chunk) >= CHUNKS_SIDE_MAX || chunk > 0xffff) {
      throw new Malformed("chunk out of range");
    }
    return chunk;
  }

  settings(): Settings {
    const text = this.text();
    try {
      return parseSettings(JSON.parse(text));
    } catch (err) {
      throw new Malformed(`settings: ${String(err)}`);
    }
  }

  image(wide: boolean): Uint8Array {
    return unpackImage(this.take(wide ? CHUNK_TILES : CHUNK_TILES / 2), wide);
  }
}

function exact(v: number): number {
  if (v > Number.MAX_SAFE_INTEGER) throw new Malformed("number exceeds 53 bits");
  return v;
}

/** Unpacks a chunk image to 2,500 colours; the result is a copy. At 4 bits a colour the left tile is in the high bits. */
export function unpackImage(image: Uint8Array, wide: boolean): Uint8Array {
  if (wide) return image.slice();
  const tiles = new Uint8Array(CHUNK_TILES);
  for (let i = 0; i < image.length; i++) {
    tiles[2 * i] = image[i]! >> 4;
    tiles[2 * i + 1] = image[i]! & 0x0f;
  }
  return tiles;
}

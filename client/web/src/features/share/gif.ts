// Encodes looping GIFs (GIF89a). A GIF keeps the palette's exact colours, plays in every messenger, and needs no video codec.

import type { Size } from "../../engine/scene.ts";

const COLOURS = 256;
const CLEAR = COLOURS;
const END = COLOURS + 1;
const CODES_MAX = 4096;
const BLOCK_BYTES_MAX = 255;
/** The disposal method that leaves a frame under the next one. */
const KEEP_FRAME = 1 << 2;
/** The flag that says that a frame has a transparent index. */
const HAS_TRANSPARENT = 1;

const ascii = (text: string) => new TextEncoder().encode(text);
const u16 = (v: number) => [v & 255, v >> 8];

export class Gif {
  readonly #width: number;
  readonly #parts: BlobPart[] = [];
  /** What the frames so far show. */
  #screen: Uint8Array | undefined;

  /** The palette has up to 256 colours, as 0xRRGGBB. */
  constructor({ width, height }: Size, palette: readonly number[]) {
    this.#width = width;
    const table = new Uint8Array(3 * COLOURS);
    palette.forEach((rgb, i) => table.set([rgb >> 16, rgb >> 8, rgb], 3 * i));
    const loopForever = Uint8Array.of(0x21, 0xff, 11, ...ascii("NETSCAPE2.0"), 3, 1, 0, 0, 0);
    this.#parts.push("GIF89a", Uint8Array.of(...u16(width), ...u16(height), 0xf7, 0, 0), table, loopForever);
  }

  /** Adds a frame of palette indices, row by row. Its duration is a multiple of 10 ms. Rows that it lacks keep the frame before. */
  add(pixels: Uint8Array, ms: number): void {
    const { changes, transparent } = changesOf(pixels, this.#screen);
    this.#screen ??= new Uint8Array(pixels.length);
    this.#screen.set(pixels);
    const flags = transparent === undefined ? KEEP_FRAME : KEEP_FRAME | HAS_TRANSPARENT;
    const timing = [0x21, 0xf9, 4, flags, ...u16(ms / 10), transparent ?? 0, 0];
    const size = [...u16(this.#width), ...u16(pixels.length / this.#width)];
    const bytes = [...timing, 0x2c, 0, 0, 0, 0, ...size, 0, Math.log2(COLOURS)];
    const data = compress(changes);
    for (let i = 0; i < data.length; i += BLOCK_BYTES_MAX) {
      const block = data.slice(i, i + BLOCK_BYTES_MAX);
      bytes.push(block.length, ...block);
    }
    bytes.push(0);
    this.#parts.push(Uint8Array.from(bytes));
  }

  finish(): Blob {
    return new Blob([...this.#parts, ";"], { type: "image/gif" });
  }
}

/**
 * Gives the pixels that the screen already shows a transparent index, because long runs compress to almost nothing.
 * The first frame stays opaque, and so does one whose changes need every index.
 */
function changesOf(pixels: Uint8Array, screen: Uint8Array | undefined): { changes: Uint8Array; transparent?: number } {
  if (screen === undefined) return { changes: pixels };
  const needed = new Uint8Array(COLOURS);
  for (let i = 0; i < pixels.length; i++) {
    if (pixels[i] !== screen[i]) needed[pixels[i]!] = 1;
  }
  const transparent = needed.lastIndexOf(0);
  if (transparent < 0) return { changes: pixels };
  return { changes: pixels.map((index, i) => (index === screen[i] ? transparent : index)), transparent };
}

/** A caption's colours are rounded to multiples of this, so that soft edges do not use up the palette. */
const COLOUR_STEP = 5;

/** Converts RGBA pixels to indices. It returns them with the palette, to which it adds their most frequent colours while there is room. */
export function indexColours(rgba: Uint8ClampedArray, palette: readonly number[]): { pixels: Uint8Array; colours: number[] } {
  const channel = (i: number) => Math.round(rgba[i]! / COLOUR_STEP) * COLOUR_STEP;
  const wanted = Array.from({ length: rgba.length / 4 }, (_, i) => (channel(4 * i) << 16) | (channel(4 * i + 1) << 8) | channel(4 * i + 2));
  const counts = new Map<number, number>();
  for (const rgb of wanted) counts.set(rgb, (counts.get(rgb) ?? 0) + 1);
  const byFrequency = [...counts.keys()].sort((a, b) => counts.get(b)! - counts.get(a)!);
  const colours = [...palette, ...byFrequency].slice(0, COLOURS);
  const indices = new Map(byFrequency.map((rgb) => [rgb, nearest(rgb, colours)]));
  return { pixels: Uint8Array.from(wanted, (rgb) => indices.get(rgb)!), colours };
}

function nearest(rgb: number, colours: readonly number[]): number {
  const difference = (other: number, shift: number) => ((rgb >> shift) & 255) - ((other >> shift) & 255);
  const distances = colours.map((other) => Math.hypot(difference(other, 16), difference(other, 8), difference(other, 0)));
  return distances.indexOf(Math.min(...distances));
}

/** LZW with codes of 9 to 12 bits, least significant bit first. */
function compress(pixels: Uint8Array): number[] {
  const out: number[] = [];
  const codes = new Uint16Array(CODES_MAX * COLOURS); // by last colour and prefix; 0 for none
  let highest = END;
  let [buffer, bits] = [0, 0];
  const write = (code: number) => {
    buffer |= code << bits;
    for (bits += 32 - Math.clz32(highest); bits >= 8; bits -= 8, buffer >>= 8) out.push(buffer & 255);
  };
  write(CLEAR);
  let prefix = pixels[0]!;
  for (let i = 1; i < pixels.length; i++) {
    const key = pixels[i]! * CODES_MAX + prefix;
    if (codes[key] !== 0) {
      prefix = codes[key]!;
      continue;
    }
    write(prefix);
    prefix = pixels[i]!;
    codes[key] = ++highest;
    if (highest < CODES_MAX - 1) continue;
    write(CLEAR);
    codes.fill(0);
    highest = END;
  }
  write(prefix);
  highest++; // the decoder adds a code after the last one too
  write(END);
  if (bits > 0) out.push(buffer);
  return out;
}

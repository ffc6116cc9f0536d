// A template: a picture to paint after, as tiles of the palette at a place of the board. Pure: it knows no canvas.

import type { PaletteEntry } from "../protocol/settings.ts";

/** A tile that the template says nothing of. */
export const NO_COLOUR = -1;
/** Below this alpha a pixel says nothing. */
const ALPHA_MIN = 128;

/** The board that a template is compared with. */
export interface Painted {
  readonly width: number;
  readonly height: number;
  /** The colour of a tile; null where it is not known, since that part is not followed. */
  colourAt(x: number, y: number): number | null;
}

/** The palette colour next to each pixel (RGBA), or NO_COLOUR where the picture is transparent. Closed colours count only if they are asked for. */
export function matchPixels(pixels: Uint8ClampedArray, palette: readonly PaletteEntry[], closed = false): Int16Array {
  const out = new Int16Array(pixels.length / 4).fill(NO_COLOUR);
  const known = new Map<number, number>();
  for (let i = 0; i < out.length; i++) {
    if (pixels[4 * i + 3]! < ALPHA_MIN) continue;
    const rgb = (pixels[4 * i]! << 16) | (pixels[4 * i + 1]! << 8) | pixels[4 * i + 2]!;
    let colour = known.get(rgb);
    if (colour === undefined) known.set(rgb, (colour = nearest(rgb, palette, closed)));
    out[i] = colour;
  }
  return out;
}

function nearest(rgb: number, palette: readonly PaletteEntry[], closed: boolean): number {
  let best = NO_COLOUR;
  let least = Infinity;
  palette.forEach((e, i) => {
    if (e.closed && !closed) return;
    // Eyes weigh green most and blue least.
    const d = 2 * ((rgb >> 16) - (e.rgb >> 16)) ** 2 + 4 * (((rgb >> 8) & 255) - ((e.rgb >> 8) & 255)) ** 2 + 3 * ((rgb & 255) - (e.rgb & 255)) ** 2;
    if (d >= least) return;
    least = d;
    best = i;
  });
  return best;
}

/** How far a template is painted, of its tiles that lie on the board. What is not followed any more counts as it was seen last. */
export interface Progress {
  readonly right: number;
  readonly wrong: number;
  readonly unseen: number; // never seen since the template lies here
}

// What is known of a tile.
const UNSEEN = 0;
const RIGHT = 1;
const WRONG = 2;

export class Template {
  readonly width: number;
  readonly height: number;
  readonly tiles: Int16Array;
  readonly #exact: Int16Array;
  readonly #seen: Uint8Array;
  #x: number;
  #y: number;
  #next = 0; // where the next count goes on
  readonly #counts = [0, 0, 0]; // of tiles that are unseen, right and wrong

  /** tiles are the colours to place; exact are those of the picture, of which some may be closed: tiles that have them are right too. */
  constructor(width: number, height: number, tiles: Int16Array, x: number, y: number, exact = tiles) {
    this.width = width;
    this.height = height;
    this.tiles = tiles;
    this.#exact = exact;
    this.#seen = new Uint8Array(tiles.length);
    this.#x = x;
    this.#y = y;
  }

  get x(): number {
    return this.#x;
  }

  get y(): number {
    return this.#y;
  }

  /** Lays it to another place. */
  moveTo(x: number, y: number): void {
    if (x === this.#x && y === this.#y) return;
    this.#x = x;
    this.#y = y;
    this.#seen.fill(UNSEEN);
    this.#restart();
  }

  #restart(): void {
    this.#next = 0;
    this.#counts.fill(0);
  }

  /** Looks at a tile by its index and returns what is known of it; null where the template wants nothing of the board. */
  #look(board: Painted, i: number): number | null {
    const wanted = this.tiles[i]!;
    const [x, y] = [this.#x + (i % this.width), this.#y + Math.floor(i / this.width)];
    if (wanted === NO_COLOUR || x >= board.width || y >= board.height) return null;
    const colour = board.colourAt(x, y);
    if (colour !== null) this.#seen[i] = colour === wanted || colour === this.#exact[i] ? RIGHT : WRONG;
    return this.#seen[i]!;
  }

  /** Counts on by up to `most` tiles; the result when a count is complete, and null while it is not. */
  count(board: Painted, most: number): Progress | null {
    const end = Math.min(this.tiles.length, this.#next + most);
    for (; this.#next < end; this.#next++) {
      const known = this.#look(board, this.#next);
      if (known !== null) this.#counts[known]!++;
    }
    if (this.#next < this.tiles.length) return null;
    const progress = { right: this.#counts[RIGHT]!, wrong: this.#counts[WRONG]!, unseen: this.#counts[UNSEEN]! };
    this.#restart();
    return progress;
  }

  /**
   * The next tile that is not as the template wants it, beginning behind the one named last. When none is known to be, the next
   * one that has never been seen, without a colour; null when all are right.
   */
  nextWrong(board: Painted, after: { readonly x: number; readonly y: number } | null): { x: number; y: number; colour: number | null } | null {
    let unseen: { x: number; y: number; colour: null } | null = null;
    const from = after === null ? -1 : (after.y - this.y) * this.width + (after.x - this.x);
    for (let n = 1; n <= this.tiles.length; n++) {
      const i = (((from + n) % this.tiles.length) + this.tiles.length) % this.tiles.length;
      const known = this.#look(board, i);
      const [x, y] = [this.#x + (i % this.width), this.#y + Math.floor(i / this.width)];
      if (known === WRONG) return { x, y, colour: this.tiles[i]! };
      if (known === UNSEEN) unseen ??= { x, y, colour: null };
    }
    return unseen;
  }
}

/** What a link says of a template. */
export interface TemplateLink {
  readonly src: string;
  readonly x: number;
  readonly y: number;
}

/** Reads the template of a hash; null without one. */
export function parseTemplate(rest: string): TemplateLink | null {
  const q = new URLSearchParams(rest.replace(/^&/, ""));
  const [src, x, y] = [q.get("template"), Number(q.get("tx")), Number(q.get("ty"))];
  if (src === null || src === "" || !Number.isInteger(x) || !Number.isInteger(y) || x < 0 || y < 0 || x > 9999 || y > 9999) return null;
  return { src, x, y };
}

/** What follows the view in a hash that has a template. */
export function formatTemplate(t: TemplateLink): string {
  return `&template=${encodeURIComponent(t.src)}&tx=${t.x}&ty=${t.y}`;
}

/** Whether a page may show a picture from there: its own host's, or one that the link itself holds. */
export function mayLoad(src: string, base: string): boolean {
  if (/^data:image\/(png|gif|webp|jpeg|bmp);base64,/.test(src)) return true;
  try {
    return new URL(src, base).origin === new URL(base).origin && !/^(data|blob|javascript):/i.test(src);
  } catch {
    return false;
  }
}

// Turns a decoded picture into tiles: it chooses the true colours, proposes a width, and reads the tiles at any width. It uses no DOM.

import type { PaletteEntry } from "../../protocol/settings.ts";
import { findGrid } from "./find-grid.ts";
import { unmixTiles } from "./flat.ts";
import { gridAt, offPalette, sampleTiles, type Grid, type Pixels } from "./pixels.ts";

/** Any picture up to this width starts at one tile per pixel. A wider photo starts at PHOTO_WIDTH tiles. */
export const SMALL_WIDTH_MAX = 256;
const PHOTO_WIDTH = 48;
/** Art in the board's colours may have this share of other colours. */
const OFF_PALETTE_MAX = 0.05;

/** Decodes a picture: either the values that its file stores, or their conversion to sRGB by its colour profile or gamma. */
export type Decode = (values: "stored" | "converted") => Pixels;

export class PictureReader {
  readonly #pixels: Pixels;
  readonly #palette: readonly PaletteEntry[];
  #found: Grid | null | undefined; // undefined until it is needed

  /** `decode` may reuse its buffer, so that a large picture is in memory only once. */
  constructor(decode: Decode, palette: readonly PaletteEntry[]) {
    this.#palette = palette;
    // Editors attach a profile to art that was drawn with the palette's exact values. A photo needs its profile.
    this.#pixels = decode("stored");
    const storedOff = offPalette(this.#pixels, palette);
    if (storedOff === 0) return;
    this.#pixels = decode("converted");
    if (storedOff < offPalette(this.#pixels, palette) / 2) this.#pixels = decode("stored");
  }

  /** Returns the width in tiles that the picture was probably made for. */
  proposeWidth(): number {
    const { width } = this.#pixels;
    return this.#grid?.width ?? (width <= SMALL_WIDTH_MAX || offPalette(this.#pixels, this.#palette) <= OFF_PALETTE_MAX ? width : PHOTO_WIDTH);
  }

  /** Returns the picture with one pixel per tile. */
  tiles(width: number): Pixels {
    if (width === this.#pixels.width) return this.#pixels;
    const grid = this.#grid?.width === width ? this.#grid : gridAt(this.#pixels, width);
    const { tiles, part } = sampleTiles(this.#pixels, grid);
    if (width < this.#pixels.width) unmixTiles(this.#pixels, grid, tiles, part);
    return tiles;
  }

  get #grid(): Grid | null {
    if (this.#found === undefined) this.#found = findGrid(this.#pixels);
    return this.#found;
  }
}

// From afar, a page gets no tiles of a huge board, but only its overview. This file reads those pictures.

import { h } from "../../app.js";
import type { Point } from "../../protocol/grid.ts";
import type { Settings } from "../../protocol/settings.ts";
import { hidesPixels } from "../templates/picture.ts";
import type { Pixels } from "../templates/pixels.ts";
import { busiestPixel } from "./search.ts";

/** A change counts as action for this long, which is about as long as the engine's heat lasts. */
const RECENT_MS = 90_000;

export class Overviews {
  #picture: ImageBitmap | null = null; // the last one that was read
  #pixels: Pixels | null = null; // null if the browser hides them
  #busiest: Point | null = null;
  #changedMs = 0; // by performance.now

  /** Takes the current overview, and compares it with the last one. */
  read(picture: ImageBitmap | null, settings: Settings): void {
    if (picture === null || picture === this.#picture) return;
    const before = this.#pixels;
    this.#picture = picture;
    this.#pixels = pixelsOf(picture);
    const pixel = before && this.#pixels && busiestPixel(before, this.#pixels);
    if (pixel === null) return;
    const step = Math.max(1, Math.round(settings.width / picture.width)); // the side of a pixel, in tiles
    this.#busiest = { x: pixel.x * step, y: pixel.y * step };
    this.#changedMs = performance.now();
  }

  /** The tile around which the overview has changed most, or null if it has not changed recently. */
  get busiest(): Point | null {
    return performance.now() - this.#changedMs < RECENT_MS ? this.#busiest : null;
  }
}

function pixelsOf(picture: ImageBitmap): Pixels | null {
  const { width, height } = picture;
  const ctx = h("canvas", { width, height }).getContext("2d", { willReadFrequently: true });
  if (ctx === null || hidesPixels(ctx)) return null;
  ctx.drawImage(picture, 0, 0);
  return ctx.getImageData(0, 0, width, height);
}

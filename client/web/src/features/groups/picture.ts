// Converts between pixels and the pictures that the node stores for groups (board/template.go). It uses no DOM.

import type { Size } from "../../engine/scene.ts";
import type { Picture } from "../../protocol/api.gen.ts";
import type { PaletteEntry } from "../../protocol/settings.ts";
import type { Pixels } from "../templates/pixels.ts";
import { matchPixels } from "../templates/template.ts";

/** Width times height of a group's template. The node refuses a larger one. */
export const GROUP_TILES_MAX = 256 * 256;
/** The index of a transparent tile. So a picture cannot use the 256th colour of a palette. */
export const TRANSPARENT = 255;

export function encodePicture({ width, height, data }: Pixels, palette: readonly PaletteEntry[]): Picture {
  const indices = matchPixels(data, palette.slice(0, TRANSPARENT), true);
  const bytes = Array.from(indices, (index) => String.fromCharCode(index < 0 ? TRANSPARENT : index));
  return { width, height, tiles: btoa(bytes.join("")), palette: palette.map((e) => e.rgb) };
}

export interface Decoded {
  /** The picture in the colours that its editor saw. */
  readonly original: Pixels;
  /** The same without the tiles whose colour the board no longer has at that index. */
  readonly paintable: Pixels;
  /** Whether the two differ. */
  readonly outdated: boolean;
}

/** Decodes a picture: one index for each tile, then red, green and blue of each colour that the editor saw. */
export function decodePicture(bytes: Uint8Array, { width, height }: Size, palette: readonly PaletteEntry[]): Decoded {
  const tiles = width * height;
  const [original, paintable] = [new Uint8ClampedArray(4 * tiles), new Uint8ClampedArray(4 * tiles)];
  let outdated = false;
  bytes.subarray(0, tiles).forEach((index, i) => {
    if (index === TRANSPARENT) return;
    const [r = 0, g = 0, b = 0] = bytes.subarray(tiles + 3 * index, tiles + 3 * index + 3);
    original.set([r, g, b, 255], 4 * i);
    if (palette[index]?.rgb === ((r << 16) | (g << 8) | b)) paintable.set([r, g, b, 255], 4 * i);
    else outdated = true;
  });
  return { original: { width, height, data: original }, paintable: { width, height, data: paintable }, outdated };
}

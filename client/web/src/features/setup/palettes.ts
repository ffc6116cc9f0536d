// Ready-made palettes, and how a chosen one joins the board's. Tiles store an index into the palette, so entries are closed, never removed.

import type { PaletteEntry } from "../../protocol/api.gen.ts";
import { TRANSPARENT } from "../groups/picture.ts";

export type Palette = readonly PaletteEntry[];

const entries = (colours: Readonly<Record<string, number>>): Palette => Object.entries(colours).map(([name, rgb]) => ({ name, rgb }));

/** The first colour of each is the background. The names are keys of colour.* in lang/. */
export const PRESETS: Readonly<Record<string, Palette>> = {
  // r/place in 2017
  classic: entries({
    white: 0xffffff, "light grey": 0xe4e4e4, grey: 0x888888, black: 0x222222, pink: 0xffa7d1, red: 0xe50000, orange: 0xe59500, brown: 0xa06a42,
    yellow: 0xe5d900, "light green": 0x94e044, green: 0x02be01, cyan: 0x00d3dd, "light blue": 0x0083c7, blue: 0x0000ea, magenta: 0xcf6ee4, purple: 0x820080,
  }),
  // r/place in 2022
  rich: entries({
    white: 0xffffff, "light grey": 0xd4d7d9, grey: 0x898d90, "dark grey": 0x515252, black: 0x000000, burgundy: 0x6d001a, "dark red": 0xbe0039, red: 0xff4500,
    orange: 0xffa800, yellow: 0xffd635, "pale yellow": 0xfff8b8, "dark green": 0x00a368, green: 0x00cc78, "light green": 0x7eed56, "dark teal": 0x00756f,
    teal: 0x009eaa, "light teal": 0x00ccc0, "dark blue": 0x2450a4, blue: 0x3690ea, "light blue": 0x51e9f4, indigo: 0x493ac1, violet: 0x6a5cff,
    lavender: 0x94b3ff, "dark purple": 0x811e9f, purple: 0xb44ac0, lilac: 0xe4abff, magenta: 0xde107f, pink: 0xff3881, "light pink": 0xff99aa,
    "dark brown": 0x6d482f, brown: 0x9c6926, beige: 0xffb470,
  }),
  simple: entries({ white: 0xffffff, black: 0x222222, red: 0xe50000, orange: 0xe59500, yellow: 0xe5d900, green: 0x02be01, blue: 0x0000ea, brown: 0xa06a42 }),
  // The palette of Okabe and Ito, on white
  distinct: entries({
    white: 0xffffff, black: 0x000000, orange: 0xe69f00, "light blue": 0x56b4e9, green: 0x009e73, yellow: 0xf0e442, blue: 0x0072b2, red: 0xd55e00, pink: 0xcc79a7,
  }),
  greys: entries({ white: 0xffffff, "light grey": 0xc8c8c8, grey: 0x888888, "dark grey": 0x4a4a4a, black: 0x000000 }),
};

export const usable = (palette: Palette) => palette.filter((e) => !e.closed);
export const closed = (palette: Palette) => palette.map((e) => ({ ...e, closed: true }));

/** Returns the usable colours of `wanted` that cannot be chosen in `current`. */
export const missing = (current: Palette, wanted: Palette) => usable(wanted).filter((w) => !usable(current).some((e) => e.rgb === w.rgb));

/** Overwrites the palette with the chosen colours, in their order. That recolours tiles, so it is only for an empty board. */
export function replaced(current: Palette, chosen: Palette): Palette {
  return [...chosen, ...closed(current.slice(chosen.length))];
}

/** Makes the chosen colours usable without changing any tile. It reopens those that the palette has, and appends the others. */
export function extended(current: Palette, chosen: Palette): Palette {
  const next = [...current];
  for (const { name, rgb } of usable(chosen)) {
    if (usable(next).some((e) => e.rgb === rgb)) continue;
    const at = next.findIndex((e) => e.rgb === rgb);
    next[at < 0 ? next.length : at] = { name, rgb };
  }
  return next;
}

/** Returns the usable colours that `next` closes or recolours: the RGB value of each, by its index. */
export function lostColours(current: Palette, next: Palette): Map<number, number> {
  return new Map(current.flatMap((e, i) => (!e.closed && (next[i]?.rgb !== e.rgb || next[i].closed) ? [[i, e.rgb]] : [])));
}

/** Counts the tiles of a group's picture that have a lost colour. The picture has an index for each tile, then the colours that its editor saw. */
export function spoiledTiles(picture: Uint8Array, tiles: number, lost: ReadonlyMap<number, number>): number {
  const rgbAt = (at: number) => (picture[at]! << 16) | (picture[at + 1]! << 8) | picture[at + 2]!;
  return picture.subarray(0, tiles).filter((index) => index !== TRANSPARENT && lost.get(index) === rgbAt(tiles + 3 * index)).length;
}
